using MesosOrleans.Api;
using MesosOrleans.Http;

namespace MesosOrleans.Services.Definitions;

/// <summary>Ends a request with one of Marathon's error responses.</summary>
internal sealed class MarathonException(int status, string message) : ApiException(status, message)
{
    public ErrorDetail[]? Details { get; private init; }

    public IdAnswer[]? Deployments { get; private init; }

    public ErrorAnswer Body => new(Message, Details, Deployments);

    public static MarathonException Invalid(params IEnumerable<(string Path, string Error)> errors) => Invalid(422, errors);

    public static MarathonException Invalid(int status, IEnumerable<(string Path, string Error)> errors, string code = RefusalCodes.Invalid)
    {
        var details = errors.GroupBy(one => one.Path, one => one.Error).Select(path => new ErrorDetail(path.Key, [.. path]));
        return new(status, "Object is not valid") { Details = [.. details], Code = code };
    }

    public static MarathonException Of(ServiceResult result) => (result.Refusal, result.Message ?? "") switch
    {
        (ServiceRefusal.Invalid, var text) => Invalid((result.Path ?? "/", text)),
        (ServiceRefusal.Locked, _) => new(409, "App is locked by one or more deployments. Override with the option '?force=true'.")
        {
            Deployments = [.. result.LockedBy.Select(id => new IdAnswer(id))],
            Code = RefusalCodes.Locked,
        },
        (ServiceRefusal.Unavailable, var text) => new(503, text),
        (var refusal, var text) => Of(refusal, text),
    };

    /// <summary>A refusal that names no field and no deployment.</summary>
    public static MarathonException Of(ServiceRefusal? refusal, string message) => refusal switch
    {
        ServiceRefusal.NotFound => new(404, message),
        ServiceRefusal.Forbidden => new(403, message),
        ServiceRefusal.NotGranted => new(403, message) { Code = RefusalCodes.NotGranted },
        ServiceRefusal.Exists => new(409, message) { Code = RefusalCodes.Exists },
        ServiceRefusal.Stale => new(409, message) { Code = RefusalCodes.Stale },
        ServiceRefusal.Locked => new(409, message) { Code = RefusalCodes.Locked },
        ServiceRefusal.Full => new(409, message) { Code = RefusalCodes.Full },
        ServiceRefusal.DeletesBackups =>
            new(409, $"{message} To agree, give --delete_backups to 'mesos service run', or deleteBackups=true to the API.")
            {
                Code = RefusalCodes.DeletesBackups,
            },
        ServiceRefusal.Invalid => new(409, message) { Code = RefusalCodes.Invalid },
        _ => new(409, message),
    };
}
