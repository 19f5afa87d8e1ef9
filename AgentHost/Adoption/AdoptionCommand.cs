using MesosOrleans.AgentHost.Volumes;
using MesosOrleans.Flags;
using MesosOrleans.Terminal;
using MesosOrleans.Values;

namespace MesosOrleans.AgentHost.Adoption;

/// <summary>Carries out <c>--adopt</c> and <c>--dry_run</c>. Each refusal is a <see cref="VolumeException"/>.</summary>
internal sealed class AdoptionCommand(FlagValues flags)
{
    private const int MaxProcessesNamed = 5;

    private readonly string _work = Resolve(flags.Get(AgentFlags.WorkDir));
    private readonly string? _mesos = flags.Get(AgentFlags.Adopt) is { } given ? Resolve(given) : null;
    private readonly bool _isDryRun = flags.Get(AgentFlags.DryRun);

    /// <summary>Call this before the agent writes to its work directory.</summary>
    public void ValidateDirectories()
    {
        if (new MesosWorkDirectory(_work) is { BelongsToMesos: true, HasReservations: true })
        {
            throw new VolumeException($"--work_dir={_work} has the reservations of a Mesos agent; "
                + $"give a new --work_dir, and take them over with --adopt={_work}");
        }

        if (_mesos is not null && (DiskRoots.Contains(_mesos, _work) || DiskRoots.Contains(_work, _mesos)))
        {
            throw new VolumeException($"--work_dir={_work} overlaps --adopt={_mesos}; give this agent a directory of its own");
        }
    }

    public void Run(Resources configured)
    {
        try
        {
            var own = new ResourceCheckpointFile(_work).Read();
            if (own.AdoptedFrom is { } former && (_mesos is null || _mesos == Resolve(former)))
            {
                if (_isDryRun) Print($"This agent has adopted {former} already.");
                ValidateAdopted(Resolve(former), own.AdoptedAt);
            }
            else if (_mesos is not null)
            {
                if (own.AdoptedFrom is not null || !own.Converted.IsEmpty || !own.Operations.IsEmpty)
                {
                    throw new VolumeException($"--adopt: {_work} has reservations or an adoption of its own; give a new --work_dir");
                }

                Adopt(_mesos, configured);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new VolumeException($"--adopt={_mesos}: {e.Message}; fix that and start the agent again", e);
        }
    }

    private static string Resolve(string path) => Mounts.RealPath(Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)));

    private static void Print(string line) => Console.WriteLine(TerminalText.Escape(line));

    private static string? StillRunning(string mesos) => MesosProcesses.Of(mesos) is [_, ..] processes
        ? $"Mesos still uses {mesos}: {string.Join(", ", processes.Take(MaxProcessesNamed))}. End its tasks, and stop and disable its agent"
        : null;

    private static void ValidateAdopted(string path, DateTimeOffset adoptedAt)
    {
        var mesos = new MesosWorkDirectory(path);
        // A process alone proves nothing, because any task could pose as one of Mesos and so keep this agent from starting.
        if (mesos.HasRunSince(adoptedAt) && StillRunning(path) is { } problem) throw new VolumeException(TerminalText.Escape(problem));
        if (mesos.HasReservedSince(adoptedAt))
        {
            Print($"Mesos has changed its reservations in {path} since the adoption. To take those over, adopt into a new --work_dir.");
        }
    }

    private void Adopt(string mesos, Resources configured)
    {
        if (!new MesosWorkDirectory(mesos).BelongsToMesos)
        {
            throw new VolumeException($"--adopt={mesos} has no checkpoints of a Mesos agent that this user can read; give its --work_dir");
        }

        var plan = new AdoptionPlan(mesos, _work, configured);
        plan.Report.ForEach(Print);
        if (plan.Problems is [_, ..] problems)
        {
            throw new VolumeException($"nothing was adopted:\n  {string.Join("\n  ", problems.Select(TerminalText.Escape))}");
        }

        if (_isDryRun)
        {
            if (StillRunning(mesos) is { } reminder) Print($"{reminder} first.");
            Print("Nothing was changed. To adopt, start the agent without --dry_run.");
            return;
        }

        if (StillRunning(mesos) is { } problem) throw new VolumeException(TerminalText.Escape(problem));
        using var locks = new DiskRoots(new(mesos), Resources.Empty, mesos);
        plan.Apply(TimeProvider.System.GetUtcNow());
        Print($"This agent has adopted them. The data stays where it is, so do not delete {mesos}.");
    }
}
