using MesosOrleans.Http;
using MesosOrleans.Security;

namespace MesosOrleans.Silo.Security.Http;

/// <summary>Ends a request that a security rule has refused.</summary>
internal static class Decisions
{
    public static T OrThrow<T>(this Decision<T> decision)
        where T : class => decision.Next ?? throw decision.Refusal!.ToException();

    public static ApiException ToException(this AccessRefusal refusal)
    {
        var status = refusal.Cause switch
        {
            RefusalCause.Forbidden => StatusCodes.Status403Forbidden,
            RefusalCause.Removed => StatusCodes.Status410Gone,
            _ => StatusCodes.Status409Conflict,
        };
        return new(status, refusal.Message);
    }
}
