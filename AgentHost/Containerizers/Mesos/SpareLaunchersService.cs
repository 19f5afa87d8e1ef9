using MesosOrleans.Launcher;
using MesosOrleans.Linux;

namespace MesosOrleans.AgentHost.Containerizers.Mesos;

/// <summary>A launcher that has said that it would take another command.</summary>
/// <param name="Pid">A child of this process.</param>
/// <param name="Control">The line to it.</param>
/// <param name="Account">Whose groups it has taken for its last command.</param>
internal sealed record IdleLauncher(int Pid, LauncherControlClient Control, UserAccount? Account = null)
{
    /// <summary>It ends when its line does, also if somebody has stopped it.</summary>
    public void End()
    {
        Control.Dispose();
        _ = Native.kill(Pid, LauncherNative.SigCont);
        _ = ProcessSpawner.WaitFor(Pid);
    }
}

/// <summary>Starts commands under launchers that have just ended a short one for the same user, and else under new ones: the start of a launcher is two thirds of what a short command costs.</summary>
internal sealed class SpareLaunchersService(TaskLauncherClient launchers, TimeProvider time) : IDisposable
{
    private readonly SparesService<IdleLauncher> _spares = new(time, launcher => launcher.End());

    /// <summary>As <see cref="TaskLauncherClient.Launch"/>, but the launcher may outlive the task.</summary>
    public LaunchedTask Launch(LaunchSpec spec)
    {
        // What makes namespaces is given the launcher's own command line.
        var hasNamespaces = spec.Isolation is { PidNamespace: true } or { Mounts.Length: > 0 } || spec.Network is not null;
        if (hasNamespaces || spec.Walls is not null) return launchers.Launch(spec);

        // The next command must not inherit raised limits.
        if (!spec.Rlimits.IsEmpty) return launchers.Launch(spec);

        spec = spec with { GoesOn = true };
        var order = LaunchArguments.Order(spec, LauncherProcess.ControlFd);
        var spare = _spares.Take(launcher => IsSame(launcher.Account, spec.Account), out var turn);
        if (spare?.Control.Order(order) == true) return new LaunchedTask(spare.Pid, spare.Control, spec.RunDirectory?.Status, Idle);
        spare?.End();
        return launchers.Launch(spec, Idle);

        void Idle(IdleLauncher launcher)
        {
            if (_spares.IsWanted(turn)) _spares.Keep(launcher with { Account = spec.Account });
            else launcher.End();
        }
    }

    public void Dispose() => _spares.Dispose();

    private static bool IsSame(UserAccount? one, UserAccount? other) =>
        one is null || other is null ? one == other : (one.UserId, one.GroupId) == (other.UserId, other.GroupId) && one.Groups.SequenceEqual(other.Groups);
}
