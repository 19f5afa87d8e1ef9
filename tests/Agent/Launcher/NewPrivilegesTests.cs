using MesosOrleans.AgentHost.Networks;
using Xunit;

namespace MesosOrleans.Tests.Agent.Launcher;

/// <summary>The rules of sudo may depend on the host's name, which a container network replaces.</summary>
public sealed class NewPrivilegesTests : IDisposable
{
    private readonly LauncherSandbox _sandbox = new();

    public void Dispose() => _sandbox.Dispose();

    [Theory]
    [InlineData(null, 0), InlineData("db1", 1), InlineData("0a1b2c3d-0000-4000-8000-000000000000", 1)]
    public async Task Set_user_ID_programs_gain_nothing_on_a_container_network(string? hostname, int expected)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "namespaces need root");
        File.SetUnixFileMode(_sandbox.Path, (UnixFileMode)0b111_101_101);
        var spec = _sandbox.Spec("grep NoNewPrivs /proc/self/status") with
        {
            Account = new("nobody", 65534, 65534, []),
            Network = hostname is null ? null : NetworkNamed(hostname),
        };

        using var task = _sandbox.Launcher.Launch(spec);
        await task.Exited;

        Assert.Equal($"NoNewPrivs:\t{expected}\n", _sandbox.Stdout);
    }

    private ContainerNetwork NetworkNamed(string hostname)
    {
        var network = new ContainerNetwork(_sandbox.Path, hostname, [], Gateway: null, HasOwnResolver: false);
        File.CreateSymbolicLink(network.Namespace, $"/proc/{Environment.ProcessId}/ns/net");
        NameFiles.Write(network, dns: null);
        return network;
    }
}
