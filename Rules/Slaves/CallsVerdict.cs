namespace MesosOrleans.Slaves;

/// <summary>What an activation of a slave does with the calls of a framework.</summary>
/// <param name="Verdict">Of those that are not taken; <see cref="CallsVerdict.Take"/> if all are.</param>
/// <param name="Ready">So many, from the first one on, are taken now.</param>
public readonly record struct CallsJudgement(CallsVerdict Verdict, int Ready);

/// <summary>Whether an activation of a slave takes calls of a framework, and why not.</summary>
public enum CallsVerdict
{
    /// <summary>It takes them.</summary>
    Take,

    /// <summary>They answer offers, and its agent has not been heard in a session with it: it is soon, and shows what came of them, or has a session with another activation, which is to have them. They come again.</summary>
    Wait,

    /// <summary>They ask for tasks: the agent is to be pinged, and they come again. Until it has answered they wait.</summary>
    AskAgent,

    /// <summary>They answer offers of a newer registration: another activation has taken over from it, which perhaps does not know that yet. It ends, and they come again.</summary>
    Superseded,
}
