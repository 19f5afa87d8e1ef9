namespace MesosOrleans.Security;

internal enum RefusalCause
{
    /// <summary>The token or the secret gives no access.</summary>
    Forbidden,

    /// <summary>The request does not fit the current state.</summary>
    Conflict,

    /// <summary>The node was removed, so its key will never be accepted again.</summary>
    Removed,
}

/// <summary>A refusal with its message for the user.</summary>
internal sealed record AccessRefusal(RefusalCause Cause, string Message);

/// <summary>What a rule decides: either the next state, or a refusal.</summary>
internal sealed class Decision<T>
    where T : class
{
    private Decision(T? next, AccessRefusal? refusal)
    {
        Next = next;
        Refusal = refusal;
    }

    public T? Next { get; }

    public AccessRefusal? Refusal { get; }

    public static implicit operator Decision<T>(T next) => new(next, null);

    public static implicit operator Decision<T>(AccessRefusal refusal) => new(null, refusal);
}
