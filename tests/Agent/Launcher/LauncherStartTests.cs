using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.Launcher;
using MesosOrleans.Linux;
using Xunit;

namespace MesosOrleans.Tests.Agent.Launcher;

/// <summary>The launcher of a command that checkpoints finds all that its agent has to say at once, as one does that had to wait for a processor.</summary>
[Trait("Invariant", "6 no orphan")]
public sealed class LauncherStartTests : IDisposable
{
    private readonly LauncherSandbox _sandbox = new();

    public void Dispose() => _sandbox.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_kill_that_comes_with_the_start_keeps_the_command_from_running(bool isKillFirst)
    {
        var end = Run("echo started", control =>
        {
            Action[] words = [() => control.Kill(TimeSpan.Zero), control.AllowStart];
            Array.ForEach(isKillFirst ? words : [words[1], words[0]], say => say());
        });

        Assert.Equal(new LauncherReport.Failed(0, "it was killed before its start"), end);
        Assert.False(File.Exists(_sandbox.File("stdout")));
    }

    [Fact]
    public void A_command_whose_agent_ends_right_after_the_start_is_terminated_after_the_recovery_timeout()
    {
        const int SigTerm = 15;

        var end = Run("exec sleep 60", control =>
        {
            control.AllowStart();
            control.Leave();
        });

        Assert.Equal(SigTerm, Assert.IsType<LauncherReport.Exited>(end).RawStatus);
    }

    /// <summary>What the launcher has left in the status file.</summary>
    private LauncherReport? Run(string script, Action<LauncherControlClient> sayBefore)
    {
        var (ours, theirs) = LauncherNative.SocketPair();
        using var control = LauncherControlClient.Of(ours);
        sayBefore(control);
        var spec = _sandbox.Spec(script) with { RunDirectory = new RunDirectory(_sandbox.Path), RecoveryTimeout = TimeSpan.FromMilliseconds(50), Grace = TimeSpan.FromMinutes(10) };
        var pid = LauncherProcess.Start([.. _sandbox.Launcher.Program, .. LaunchArguments.Of(spec, LauncherProcess.ControlFd)], spec.Environment, _sandbox.Path, theirs).Pid;
        Native.close(theirs);
        Assert.Equal(0, ProcessSpawner.WaitFor(pid));
        return LauncherStatusStore.Read(spec.RunDirectory.Status);
    }
}
