using System.Net.Sockets;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Secure;

public sealed class PrivateProcessTests : IAsyncDisposable
{
    private readonly Operator _mesos = new();

    public ValueTask DisposeAsync() => _mesos.DisposeAsync();

    [Fact]
    public async Task The_token_and_the_agents_variables_stay_private_and_a_joined_agent_needs_no_token()
    {
        await _mesos.Run($"init --work_dir=silo {Operator.OnLoopback()}");
        await _mesos.Start("silo --work_dir=silo");
        var token = (await _mesos.Run("token create")).Trim();
        var line = $"agent --work_dir=agent --port={FreePorts.Next()} --no-enforce_limits";
        await _mesos.Refused("cannot read the file", $"{line} --join=file://gone");
        await _mesos.Refused("bad value for --join", $"{line} --join= --master=127.0.0.1:1");

        using var systemd = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        systemd.Bind(new UnixDomainSocketEndPoint($"{_mesos.Folder}/notify"));
        string[] variables =
            ["env", $"NOTIFY_SOCKET={_mesos.Folder}/notify", "https_proxy=http://a:hidden@127.0.0.1:1", "OWN=hidden", "TZ=UTC"];
        var agent = await _mesos.StartThrough(variables, $"{line} --join {token}");
        Assert.Contains("--join\0***", await File.ReadAllTextAsync($"/proc/{agent.Pid}/cmdline"), StringComparison.Ordinal);
        Assert.Empty(TaskProcesses.With(token));

        await _mesos.Run("job run -", input: "id: look\ncmd: env; cat /proc/$PPID/cmdline # own-command");
        await _mesos.Run("job wait look");
        var seen = await _mesos.Run("job logs look");
        Assert.Contains("TZ=UTC", seen, StringComparison.Ordinal);
        Assert.Contains("mesos-launcher", seen, StringComparison.Ordinal);
        Assert.DoesNotMatch("hidden|NOTIFY_SOCKET|own-command", seen);

        await Operator.Stop(agent);
        await Operator.Stop(await _mesos.Start($"{line} --join=file://gone"));
        await _mesos.StartThrough(["env", "MESOS_JOIN="], line);
    }
}
