using MesosOrleans.Linux;

namespace MesosOrleans.Launcher;

/// <summary>
/// The descendants of this process. As it adopts orphans, everything that the command has ever started is among them,
/// whatever session, group or parent it chose.
/// </summary>
internal sealed class ProcessTree
{
    private const int MostPasses = 16, MostNew = 32_768;

    /// <summary>A list of children may pass over one while another ends (proc_tid_children(5)), so one pass without news is not enough.</summary>
    private const int QuietPasses = 2;

    /// <summary>Each after its parent.</summary>
    private readonly List<int> _members = [];
    private readonly HashSet<int> _known = [];
    private readonly int _self = Native.getpid();

    /// <summary>
    /// Sends a signal to every descendant. Each is signalled as soon as it is seen, and /proc is read again while that finds new ones:
    /// a process may fork while we look. Passes are bounded, and what each finds, for a tree that forks without end must not hold up its own deadline.
    /// </summary>
    public void Signal(int signal)
    {
        _members.Clear();
        _known.Clear();
        _members.Add(_self);
        _known.Add(_self);
        var hasLists = ProcessLists.NamesChildren(_self);
        for (int pass = 0, quiet = 0; pass < MostPasses && quiet < (hasLists ? QuietPasses : 1); pass++)
        {
            var before = _members.Count;
            if (hasLists) AskMembers(signal);
            else AskAll(signal);
            quiet = _members.Count == before ? quiet + 1 : 0;
        }
    }

    /// <summary>Finds all descendants before it kills any, because orphans in a task's PID namespace leave this tree.</summary>
    public void StopAndKill()
    {
        Signal(Native.SigStop);
        for (var i = _members.Count - 1; i > 0; i--) Native.kill(_members[i], Native.SigKill);
    }

    /// <summary>Ancestors last: who loses its parent meanwhile goes to one of them. Then the new ones, and theirs.</summary>
    private void AskMembers(int signal)
    {
        var former = _members.Count;
        for (var i = former - 1; i >= 0; i--)
            foreach (var child in ProcessLists.ChildrenOf(_members[i])) Take(child, signal);
        for (var i = former; i < Math.Min(_members.Count, former + MostNew); i++)
            foreach (var child in ProcessLists.ChildrenOf(_members[i])) Take(child, signal);
    }

    /// <summary>This reads of each process of the machine: a thousand launchers that do it at once keep two cores busy for half a minute.</summary>
    private void AskAll(int signal)
    {
        foreach (var pid in ProcessLists.All())
            if (!_known.Contains(pid) && _known.Contains(ProcessStatStore.Read(pid)?.Parent ?? 0)) Take(pid, signal);
    }

    private void Take(int pid, int signal)
    {
        if (!_known.Add(pid)) return;
        _members.Add(pid);
        Native.kill(pid, signal);
    }
}
