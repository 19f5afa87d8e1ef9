namespace MesosOrleans.Http;

/// <summary>
/// Why a silo has refused a request. The code travels in a header, because Mesos and Marathon define the bodies. Programs decide by the
/// code, and only show the message.
/// </summary>
internal static class RefusalCodes
{
    /// <summary>The request is wrong, whoever sends it and whenever.</summary>
    public const string Invalid = "invalid";

    /// <summary>A scheduler's call is malformed. Its session goes on.</summary>
    public const string InvalidCall = "invalid-call";

    /// <summary>A definition names a secret that its role lacks or cannot use.</summary>
    public const string UnusableSecret = "unusable-secret";

    public const string TooLarge = "too-large";

    public const string NoLogin = "no-login";

    /// <summary>The principal lacks a right.</summary>
    public const string Forbidden = "forbidden";

    /// <summary>The work's role lacks a privilege, a port or a priority, which an operator can grant.</summary>
    public const string NotGranted = "not-granted";

    public const string NotFound = "not-found";

    /// <summary>The path or the method is unknown, so nothing is said about the object.</summary>
    public const string NoRoute = "no-route";

    public const string Exists = "exists";

    /// <summary>The object has changed since it was read.</summary>
    public const string Stale = "stale";

    /// <summary>A deployment, a run or an operation is in the way.</summary>
    public const string Locked = "locked";

    /// <summary>The principal's share of the scheduler's state has no room. The request can succeed once other work has ended.</summary>
    public const string Full = "full";

    /// <summary>The change would delete backups. It is taken with <c>deleteBackups=true</c>.</summary>
    public const string DeletesBackups = "deletes-backups";

    /// <summary>The cluster's state rules the request out for another reason.</summary>
    public const string Conflict = "conflict";

    /// <summary>The silo has not taken the request, so repeating it is safe.</summary>
    public const string Busy = "busy";

    public const string Starting = "starting";

    /// <summary>The silo could not answer. A change may have been stored.</summary>
    public const string Unavailable = "unavailable";

    /// <summary>The code of a refusal that has no more exact one.</summary>
    public static string OfStatus(int status) => status switch
    {
        401 => NoLogin,
        403 => Forbidden,
        404 or 410 => NotFound,
        405 => NoRoute,
        409 => Conflict,
        412 => Stale,
        413 => TooLarge,
        429 => Busy,
        >= 500 => Unavailable,
        _ => Invalid,
    };
}
