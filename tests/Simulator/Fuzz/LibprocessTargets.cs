using System.Buffers;
using System.Net;
using MesosOrleans.Libprocess;
using MesosOrleans.Protocol;
using MesosOrleans.Protocol.Libprocess;
using MesosOrleans.Silo.Libprocess;
using MesosOrleans.Wire;

namespace MesosOrleans.Bench.Fuzz;

/// <summary>What programs built on libmesos send.</summary>
internal static class LibprocessTargets
{
    private const string Update = """
        {"framework_id": {"value": "f"}, "timestamp": 1, "uuid": "AAECAwQFBgcICQoLDA0ODw==",
         "status": {"task_id": {"value": "t"}, "state": "TASK_RUNNING"}}
        """;

    private static readonly string[] Names = [.. DriverRequests.Names];

    private static readonly string[] Frames =
    [
        "POST /master/PONG HTTP/1.0\r\nUser-Agent: libprocess/slave(1)@127.0.0.1:5051\r\n\r\n",
        "POST /slave%281%29/a HTTP/1.1\r\nLibprocess-From: e@127.0.0.1:1\r\nContent-Length: 3\r\n\r\nabcGET /",
        "POST /m/a HTTP/1.1\r\nLibprocess-From: e@127.0.0.1:1\r\nTransfer-Encoding: chunked\r\n\r\na\r\n0123456789\r\n1\r\nx\r\n0\r\n\r\n",
    ];

    public static IReadOnlyList<FuzzTarget> All { get; } =
    [
        FuzzTarget.Format("libprocess-pid", Pid.Parse, pid => pid.ToString(), "scheduler(1)@127.0.0.1:5050"),
        new("libprocess-framing", FuzzTarget.Bytes(Frames), ParseFrame),
        new("libprocess-scheduler", [.. SchedulerSeeds()], Translate),
        FuzzTarget.Message("libprocess-executor", ReregisterExecutorMessageCodec.Instance, MessageFormat.Protobuf, Dialect.Libprocess,
            $$"""{"executor_id": {"value": "e"}, "framework_id": {"value": "f"}, "updates": [{{Update}}]}"""),
    ];

    /// <summary>The first byte of an input chooses the message's name.</summary>
    private static IEnumerable<byte[]> SchedulerSeeds()
    {
        var info = new FrameworkInfo { Name = "n", Id = new("f") };
        var task = new TaskInfo { Name = "n", TaskId = new("t"), SlaveId = new("s"), Command = CommandInfo.None, Resources = default };
        return
        [
            .. SchedulerTargets.All.Single(target => target.Name == "scheduler-call.protobuf").Seeds
                .Select(call => Named(SchedulerMessages.Call.Name, call)),
            Seed(SchedulerMessages.ReregisterFramework, new(info, Failover: true)),
            Seed(SchedulerMessages.LaunchTasks, new(new("f"), Filters.None) { OfferId = new("o"), Tasks = [task] }),
            Seed(TaskMessages.StatusUpdateAcknowledgement, new(new("s"), new("f"), new("t"), Guid.Empty)),
        ];

        static byte[] Named(string name, byte[] body) => [(byte)Array.IndexOf(Names, name), .. body];
        static byte[] Seed<T>(MessageType<T> type, T message) => Named(type.Name, type.Write(message));
    }

    private static bool Translate(ReadOnlySpan<byte> input)
    {
        try
        {
            return input is [var name, .. var body] && DriverRequests.Read(Names[name % Names.Length], body.ToArray(), maxBytes: 1 << 20)
                is DriverRequest.Register or DriverRequest.Submit { Calls: not [DriverCall.Refused, ..] };
        }
        catch (MessageException)
        {
            return false;
        }
    }

    private static bool ParseFrame(ReadOnlySpan<byte> input) => Reencode(input.ToArray()) is { } once
        && (once.AsSpan().SequenceEqual(Reencode(once)) ? true : throw new InvalidOperationException("encoding changes the message"));

    private static byte[]? Reencode(byte[] input)
    {
        using var parser = new MessageParser(1 << 20, new ByteBudget(1 << 20, 1 << 20), IPAddress.Loopback);
        var rest = new ReadOnlySequence<byte>(input);
        try
        {
            return parser.Read(ref rest) is ParseResult.Message
                ? new Message(parser.Head!.From, parser.Head.To, parser.Head.Name, parser.Body).Encode()
                : null;
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }
}
