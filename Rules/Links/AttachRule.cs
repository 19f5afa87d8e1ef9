using MesosOrleans.Sessions;

namespace MesosOrleans.Links;

/// <summary>A session, its agent's principal, and the number of a link. A session over a gateway has link 0.</summary>
internal sealed record AttachedSession(Epoch Epoch, string? Principal, long LinkNumber);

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
    public static AttachVerdict Judge(AttachedSession? current, AttachedSession asked)
    {
        if (current is null || current.Epoch != asked.Epoch)
        {
            return AttachVerdict.Unknown;
        }

        // Frameworks learn the epoch from offers, and the link receives other frameworks' tasks and secrets.
        if (current.Principal != asked.Principal)
        {
            return AttachVerdict.Unknown;
        }

        // A request from a link that the agent has left can arrive after the one from its successor.
        return asked.LinkNumber > current.LinkNumber ? AttachVerdict.Move : AttachVerdict.Stay;
    }
}
