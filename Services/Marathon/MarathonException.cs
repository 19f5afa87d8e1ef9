using MesosOrleans.Api;
using MesosOrleans.Http;

namespace MesosOrleans.Services.Marathon;

/// <summary>Ends a request with one of Marathon's error responses.</summary>
internal sealed class MarathonException(int status, string message) : ApiException(status, message)
{
    public ErrorDetail[]? Details { get; private init; }

    public IdAnswer[]? Deployments { get; private init; }

    public ErrorAnswer Body => new(Message, Details, Deployments);

    public static MarathonException Invalid(params IEnumerable<(string Path, string Error)> errors) => Invalid(422, errors);

    public static MarathonException Invalid(int status, IEnumerable<(string Path, string Error)> errors)
    {
        var details = errors.GroupBy(one => one.Path, one => one.Error).Select(path => new ErrorDetail(path.Key, [.. path]));
        return new(status, "Object is not valid") { Details = [.. details] };
    }

    public static MarathonException Of(ServiceResult result) => (result.Refusal, result.Message ?? "") switch
    {
        (ServiceRefusal.Invalid, var text) => Invalid((result.Path ?? "/", text)),
        (ServiceRefusal.Locked, _) => new(409, "App is locked by one or more deployments. Override with the option '?force=true'.")
        {
            Deployments = [.. result.LockedBy.Select(id => new IdAnswer(id))],
        },
        (ServiceRefusal.NotFound, var text) => new(404, text),
        (ServiceRefusal.Forbidden, var text) => new(403, text),
        (ServiceRefusal.Unavailable, var text) => new(503, text),
        (_, var text) => new(409, text),
    };
}
