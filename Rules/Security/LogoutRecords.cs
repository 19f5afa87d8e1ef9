using System.Collections.Immutable;

namespace MesosOrleans.Security;

/// <summary>A login in a browser: its random ID, and when it was made.</summary>
[GenerateSerializer, Immutable, Alias("mesos.WebLogin")]
internal sealed record WebLogin([property: Id(0)] string Id, [property: Id(1)] DateTimeOffset At);

/// <summary>The logins that one principal has ended, for as long as they would otherwise count.</summary>
/// <param name="Logins">Oldest first.</param>
/// <param name="AllUntil">Every login up to this time has ended too. It stands for those that the list had no room for.</param>
[GenerateSerializer, Immutable, Alias("mesos.Logouts")]
internal sealed record Logouts([property: Id(0)] ImmutableArray<WebLogin> Logins, [property: Id(1)] DateTimeOffset AllUntil)
{
    /// <summary>Every silo holds all lists (invariant 12).</summary>
    public const int MaxLogins = 100;

    public static readonly Logouts None = new([], DateTimeOffset.MinValue);

    public bool HasEnded(WebLogin login) => login.At <= AllUntil || Logins.Contains(login);

    public Logouts With(WebLogin login)
    {
        if (HasEnded(login)) return this;

        ImmutableArray<WebLogin> logins = [.. Logins.Append(login).OrderBy(one => one.At)];
        return logins.Length > MaxLogins ? new(logins.RemoveAt(0), logins[0].At) : this with { Logins = logins };
    }

    /// <summary>Drops the logins from before a time. Returns null if nothing is left to remember.</summary>
    public Logouts? Since(DateTimeOffset time)
    {
        var logins = Logins.RemoveAll(login => login.At < time);
        return logins.IsEmpty && AllUntil < time ? null : this with { Logins = logins };
    }
}
