using System.Text.Json.Nodes;
using MesosOrleans.Api;
using MesosOrleans.Cli.Services;
using MesosOrleans.Exec;
using MesosOrleans.Protocol;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Volumes;

/// <summary><c>mesos volumes export</c> and <c>import</c>. The archive goes straight between this machine and the agent.</summary>
internal static class ArchiveCommands
{
    /// <summary>A tar archive begins with a header of this size.</summary>
    private const int HeaderBytes = 512;

    /// <summary>How often an operation is asked why its stream has broken.</summary>
    private const int PollsForCause = 25;

    private static readonly TimeSpan CancelTimeout = TimeSpan.FromSeconds(5);

    private static readonly (byte[] Magic, string Program)[] Compressions =
        [([0x1f, 0x8b], "gzip"), ([0x28, 0xb5, 0x2f, 0xfd], "zstd"), ([0xfd, 0x37, 0x7a, 0x58], "xz"), ([.. "BZh9"u8], "bzip2")];

    public static async Task Export(ServiceSession session)
    {
        var copy = CopyName.ParseWhole(session.Work);
        if (!Console.IsOutputRedirected) throw new CliException("the archive goes to standard output: add '> FILE'", ExitCodes.BadUsage);
        if (session.Values.Get(Cluster.ClusterFlags.Json)) throw new CliException("an export prints no JSON", ExitCodes.BadUsage);

        var stops = session.Values.Get(DataCommands.Stop);
        var limit = session.Values.Get(DataCommands.StopLimit);
        if (limit is not null && !stops) throw new CliException("--stop_limit needs --stop", ExitCodes.BadUsage);

        var body = new JsonObject { ["stop"] = stops, ["stopLimitSeconds"] = limit?.TotalSeconds };
        var watch = await Transfer(session, copy.RouteOf("export"), body, async tunnel =>
        {
            await PortTunnel.Send(Stream.Null, tunnel, moved: null, session.Cancel);
            await PortTunnel.Receive(tunnel, new StandardStream(head: []), moved: null, session.Cancel);
        });
        ServiceSession.Report((await watch.Success()).Message!);
    }

    public static async Task Import(ServiceSession session)
    {
        var copy = CopyName.ParseWhole(session.Work);
        if (!Console.IsInputRedirected) throw new CliException("the archive comes from standard input: add '< FILE'", ExitCodes.BadUsage);

        var head = new byte[HeaderBytes];
        var count = await new StandardStream(head: []).ReadAtLeastAsync(head, head.Length, throwOnEndOfStream: false, session.Cancel);
        if (Validate(head.AsSpan(0, count)) is { } problem) throw new CliException(problem);

        var body = new JsonObject { ["agentId"] = await DataCommands.FindAgent(session) };
        var watch = await Transfer(session, copy.RouteOf("import"), body, async tunnel =>
        {
            // The task ends its direction when it has read everything, or has given up.
            var sending = PortTunnel.Send(new StandardStream(head), tunnel, moved: null, session.Cancel);
            var receiving = PortTunnel.Receive(tunnel, Stream.Null, moved: null, session.Cancel);
            await await Task.WhenAny(sending, receiving);
            await receiving;
        });
        DataCommands.PrintOutcome(session, await watch.Success(), watch);
    }

    private static string? Validate(ReadOnlySpan<byte> head)
    {
        foreach (var (magic, program) in Compressions)
        {
            if (head.StartsWith(magic)) return $"the input is compressed: unpack it, as in '{program} -dc FILE | mesos volumes import ...'";
        }

        return head.Length < HeaderBytes ? $"the input has {head.Length} bytes, so it is no tar archive" : null;
    }

    /// <summary>Nobody else has the token, so an operation that this command cannot serve is cancelled.</summary>
    private static async Task<OperationWatch> Transfer(ServiceSession session, string route, JsonObject body, Func<Stream, Task> transfer)
    {
        var token = VolumeHelper.NewToken();
        body["tokenHash"] = VolumeHelper.HashOf(token);
        var watch = new OperationWatch(session, (await session.Send(HttpMethod.Post, route, body)).Read<VolumeOperationAnswer>());
        try
        {
            if ((await watch.Until(one => one.StreamAddress is not null)).StreamAddress is not { } agent) return watch;

            using var http = session.Master.AgentClient(Timeout.InfiniteTimeSpan);
            await using var tunnel = await VolumeStreamClient.Open(http, session.Master.Scheme, agent, token, session.Cancel);
            await transfer(tunnel).WaitAsync(session.Cancel);
            return watch;
        }
        catch (IOException e)
        {
            var polls = 0;
            var last = await watch.Until(_ => ++polls > PollsForCause);
            if (last.State is not (VolumeOperationAnswer.Running or VolumeOperationAnswer.Succeeded)) return watch;

            await Cancel(session, watch);
            throw new CliException($"the archive was not transferred whole: {e.Message}");
        }
        catch (Exception e) when (e is OperationCanceledException or CliException)
        {
            await Cancel(session, watch);
            throw;
        }
    }

    private static async Task Cancel(ServiceSession session, OperationWatch watch)
    {
        using var timeout = new CancellationTokenSource(CancelTimeout);
        Task request = session.Master.Transport.Send(new(HttpMethod.Delete, $"v2/{watch.Route}"), timeout.Token);

        // Without a client, the operation fails by itself a little later.
        await request.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
