using System.Collections.Immutable;
using MesosOrleans.Sessions;

namespace MesosOrleans.Slaves;

/// <summary>
/// Which questions about tasks this activation may answer. What it knows is the word of its agent, who may have registered with another activation since: so a question waits until the agent, asked after it,
/// has said that its session is here still (design, "Sessions and epochs"). A framework that is new itself could not tell by anything else that an answer is out of date.
/// <para>Questions are told apart by their number in their stream of calls: one that joins others while the agent is being asked waits for the next time.</para>
/// </summary>
internal sealed class AgentWitness
{
    private readonly Dictionary<Guid, long> _backed = [];

    /// <summary>Of each stream in which questions wait the number of the last one.</summary>
    public ImmutableDictionary<Guid, long> Open { get; private set; } = ImmutableDictionary<Guid, long>.Empty;

    /// <summary>How many of the calls, from the first one on, may be taken: what follows a question that waits, waits with it.</summary>
    /// <param name="calls">As they came.</param>
    /// <param name="asks">True: one that waits was not known yet.</param>
    public int Ready(Batch<FrameworkCall> calls, out bool asks)
    {
        var (ready, last) = (calls.Items.Length, -1L);
        var backed = _backed.GetValueOrDefault(calls.Stream, -1);
        for (var i = 0; i < calls.Items.Length; i++)
        {
            if (calls.Items[i] is FrameworkCall.ListTasks && calls.First + i > backed)
            {
                (ready, last) = (Math.Min(ready, i), calls.First + i);
            }
        }

        asks = last > Open.GetValueOrDefault(calls.Stream, -1);
        if (asks)
        {
            Open = Open.SetItem(calls.Stream, last);
        }
        else if (last < 0)
        {
            _backed.Remove(calls.Stream);
        }

        return ready;
    }

    /// <summary>The agent was asked when these were open, and its session is here.</summary>
    public void Back(ImmutableDictionary<Guid, long> questions)
    {
        foreach (var (stream, last) in questions)
        {
            if (Open.TryGetValue(stream, out var newest))
            {
                _backed[stream] = Math.Max(last, _backed.GetValueOrDefault(stream, -1));
                Open = newest > last ? Open : Open.Remove(stream);
            }
        }
    }

    /// <summary>Another session has begun.</summary>
    public void Clear()
    {
        _backed.Clear();
        Open = Open.Clear();
    }
}
