using MesosOrleans.Sessions;

namespace MesosOrleans.Links;

/// <summary>A session over a link, and its agent's principal.</summary>
internal sealed record AttachedSession(Epoch Epoch, string? Principal, LinkClaim Link);

internal enum AttachVerdict
{
    /// <summary>The agent must register again.</summary>
    Unknown,

    /// <summary>The session is confirmed, and stays on its link.</summary>
    Stay,

    /// <summary>The session is confirmed, and moves to the caller's link.</summary>
    Move,
}

/// <summary>Decides whether a session moves to the link that asks for it. The epoch stays, so nothing in flight is lost.</summary>
internal static class AttachRule
{
    /// <param name="current">Null if the grain has no session, or one over a gateway.</param>
    /// <param name="asked">What the caller shows.</param>
    public static AttachVerdict Judge(AttachedSession? current, AttachedSession asked)
    {
        if (current is null || current.Epoch != asked.Epoch)
        {
            return AttachVerdict.Unknown;
        }

        // Frameworks learn the epoch from offers, and the link receives other frameworks' tasks and secrets.
        // The key tells the agent from others that have the same principal, or none.
        if (current.Principal != asked.Principal || current.Link.Key != asked.Link.Key)
        {
            return AttachVerdict.Unknown;
        }

        // A request from a link that the agent has left can arrive after the one from its successor.
        return asked.Link.Number > current.Link.Number ? AttachVerdict.Move : AttachVerdict.Stay;
    }
}
