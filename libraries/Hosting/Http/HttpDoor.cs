namespace MesosOrleans.Http;

/// <summary>Who may ask an endpoint, once <c>--authenticate_http</c> is given.</summary>
public enum HttpAccess
{
    /// <summary>Whoever reaches it: for what leads to a session, and for whether the process lives.</summary>
    Open,

    /// <summary>A principal who may read.</summary>
    Read,

    /// <summary>A principal who may change something.</summary>
    Change,

    /// <summary>A principal, also where HTTP is not authenticated. What it may do the endpoint asks of the ACLs.</summary>
    Known,

    /// <summary>A scheduler: a principal where HTTP or frameworks are authenticated. Whose frameworks are its own their grains say.</summary>
    Framework,
}

/// <summary>What becomes of a request.</summary>
public enum HttpVerdict
{
    /// <summary>It passes.</summary>
    Open,

    /// <summary>The endpoint does not say who may ask it.</summary>
    Closed,

    /// <summary>A page of another site has made a browser send it.</summary>
    Foreign,

    /// <summary>It does not show who asks, or not rightly.</summary>
    Unknown,

    /// <summary>Whoever asks is known, and may not.</summary>
    NotAllowed,
}

/// <summary>Decides whether a request over HTTP may reach an endpoint. Default is closed: an endpoint that does not say who may ask it is for nobody.</summary>
public static class HttpDoor
{
    /// <summary>Whether anybody passes, whoever it is.</summary>
    /// <param name="isOn">Whether who asks for this has to show who it is.</param>
    /// <param name="rule">What the endpoint says; null: nothing.</param>
    public static bool IsOpen(bool isOn, HttpAccess? rule) => rule is HttpAccess.Open || (!isOn && rule is not HttpAccess.Known);

    /// <summary>What becomes of a request.</summary>
    /// <param name="isOn">Whether who asks for this has to show who it is.</param>
    /// <param name="rule">What the endpoint says; null: nothing.</param>
    /// <param name="isForeign">See <see cref="ForeignPage"/>; asked only where it counts.</param>
    /// <param name="principal">Who asks; null: it does not show.</param>
    /// <param name="may">Whether the principal may read or change this; asked for these two only.</param>
    public static HttpVerdict Judge(bool isOn, HttpAccess? rule, Func<bool> isForeign, string? principal, Func<HttpAccess, bool> may)
    {
        ArgumentNullException.ThrowIfNull(isForeign);
        ArgumentNullException.ThrowIfNull(may);
        return IsOpen(isOn, rule) ? HttpVerdict.Open
            : rule is not { } said ? HttpVerdict.Closed
            : isForeign() ? HttpVerdict.Foreign
            : principal is null ? HttpVerdict.Unknown
            : said is HttpAccess.Known or HttpAccess.Framework || may(said) ? HttpVerdict.Open
            : HttpVerdict.NotAllowed;
    }
}
