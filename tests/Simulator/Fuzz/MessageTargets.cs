using System.Buffers;
using System.Collections.Immutable;
using System.Text;
using MesosOrleans.Operators;
using MesosOrleans.Protocol;
using MesosOrleans.Wire;

namespace MesosOrleans.Bench.Fuzz;

/// <summary>The messages of executors, containerizer programs and their agents, in each form in which they travel, and the frames around them.</summary>
internal static class MessageTargets
{
    private const string Ids = "\"executor_id\": {\"value\": \"e\"}, \"framework_id\": {\"value\": \"f\"}";

    private const string Resources =
        """{"name": "cpus", "type": "SCALAR", "scalar": {"value": 0.5}, "role": "*"}, {"name": "ports", "type": "RANGES", "ranges": {"range": [{"begin": 1, "end": 2}]}, "role": "ads"}, {"name": "d", "type": "SET", "set": {"item": ["a"]}}""";

    private const string Command =
        """{"value": "true", "shell": true, "arguments": ["a"], "user": "nobody", "uris": [{"value": "http://a/b.tgz", "executable": true, "extract": false}], "environment": {"variables": [{"name": "A", "value": "b"}]}}""";

    private const string Status =
        """{"task_id": {"value": "t"}, "state": "TASK_RUNNING", "message": "m", "data": "AAEC", "healthy": true, "timestamp": 1.5, "uuid": "AAECAwQFBgcICQoLDA0ODw=="}""";

    private const string TaskV1 =
        "{\"name\": \"n\", \"task_id\": {\"value\": \"t\"}, \"agent_id\": {\"value\": \"s\"}, \"resources\": [" + Resources + "], \"command\": " + Command + ", \"data\": \"AAEC\"}";

    private const string TaskV0 =
        "{\"name\": \"n\", \"task_id\": {\"value\": \"t\"}, \"slave_id\": {\"value\": \"s\"}, \"resources\": [" + Resources + "], \"command\": " + Command + ", \"data\": \"AAEC\"}";

    private static readonly string[] Calls =
    [
        "{" + Ids + ", \"type\": \"UPDATE\", \"update\": {\"status\": " + Status + "}}",
        "{" + Ids + ", \"type\": \"SUBSCRIBE\", \"subscribe\": {\"unacknowledged_tasks\": [" + TaskV1 + "], \"unacknowledged_updates\": [{\"status\": " + Status + "}]}}",
        "{" + Ids + ", \"type\": \"MESSAGE\", \"message\": {\"data\": \"AAEC\"}}",
    ];

    private static readonly string[] Events =
    [
        "{\"type\": \"LAUNCH\", \"launch\": {\"task\": " + TaskV1 + "}}",
        """{"type": "ACKNOWLEDGED", "acknowledged": {"task_id": {"value": "t"}, "uuid": "AAECAwQFBgcICQoLDA0ODw=="}}""",
        """{"type": "KILL", "kill": {"task_id": {"value": "t"}}}""",
        """{"type": "ERROR", "error": {"message": "m"}}""",
    ];

    private static readonly string[] Launches =
    [
        "{\"container_id\": {\"value\": \"c\"}, \"task_info\": " + TaskV0 + ", \"directory\": \"/d\", \"user\": \"u\", \"slave_id\": {\"value\": \"s\"}, \"slave_pid\": \"slave(1)@1.2.3.4:5051\", \"checkpoint\": true}",
        "{\"container_id\": {\"value\": \"c\"}, \"executor_info\": {" + Ids + ", \"command\": " + Command + ", \"resources\": [" + Resources + "]}}",
    ];

    private static readonly string[] Usages =
        ["""{"timestamp": 1.5, "cpus_user_time_secs": 0.5, "cpus_system_time_secs": 0.25, "cpus_limit": 2.5, "mem_rss_bytes": 4096, "mem_limit_bytes": 65536}"""];

    private static readonly string[] Terminations = ["""{"killed": true, "message": "m", "status": 9}"""];

    private static readonly string[] Containers = ["""{"containers": [{"value": "a"}, {"value": "b"}]}"""];

    private static readonly string[] MasterCalls =
    [
        """{"type": "READ_FILE", "read_file": {"path": "/master/log", "offset": 5, "length": 100}}""",
        """{"type": "SET_LOGGING_LEVEL", "set_logging_level": {"level": 1, "duration": {"nanoseconds": 1000000000}}}""",
        """{"type": "TEARDOWN", "teardown": {"framework_id": {"value": "f"}}}""",
        """{"type": "RESERVE_RESOURCES", "reserve_resources": {"agent_id": {"value": "s"}, "resources": []}}""",
        """{"type": "GET_METRICS", "get_metrics": {"timeout": {"nanoseconds": 5}}}""",
    ];

    private static readonly string[] AgentCalls =
    [
        """{"type": "KILL_CONTAINER", "kill_container": {"container_id": {"value": "c"}, "signal": 15}}""",
        """{"type": "LIST_FILES", "list_files": {"path": "/slave/log"}}""",
        """{"type": "GET_CONTAINERS"}""",
    ];

    public static IReadOnlyList<FuzzTarget> All { get; } =
    [
        .. BothForms("operator-call", MasterCallCodec.Instance, Dialect.V1, MasterCalls),
        .. BothForms("operator-agent-call", AgentCallCodec.Instance, Dialect.V1, AgentCalls),
        .. BothForms("executor-call", ExecutorCallCodec.Instance, Dialect.V1, Calls),
        .. BothForms("executor-event", ExecutorEventMessageCodec.Instance, Dialect.V1, Events),
        .. BothForms("task", TaskInfoCodec.Instance, Dialect.V1, TaskV1),
        FuzzTarget.Message("containerizer-launch", ContainerizerLaunchCodec.Instance, MessageFormat.Protobuf, Dialect.V0, Launches),
        FuzzTarget.Message("containerizer-usage", ResourceStatisticsCodec.Instance, MessageFormat.Protobuf, Dialect.V0, Usages),
        FuzzTarget.Message("containerizer-termination", ContainerizerTerminationCodec.Instance, MessageFormat.Protobuf, Dialect.V0, Terminations),
        FuzzTarget.Message("containerizer-containers", ContainerizerContainersCodec.Instance, MessageFormat.Protobuf, Dialect.V0, Containers),
        new("host-frame", [Frame(Terminations[0])], ReadFrame),
        new("record-io", [Records("a", "hello"), Records(Calls)], ReadRecords),
    ];

    private static FuzzTarget[] BothForms<T>(string name, MessageCodec<T> codec, Dialect dialect, params ReadOnlySpan<string> json) =>
    [
        FuzzTarget.Message($"{name}.json", codec, MessageFormat.Json, dialect, json),
        FuzzTarget.Message($"{name}.protobuf", codec, MessageFormat.Protobuf, dialect, json),
    ];

    private static byte[] Frame(string termination) =>
        HostFrame.Of(ContainerizerTerminationCodec.Instance, ContainerizerTerminationCodec.Instance.FromJson(Encoding.UTF8.GetBytes(termination), Dialect.V0));

    private static bool ReadFrame(ReadOnlySpan<byte> input)
    {
        try
        {
            HostFrame.Read(ContainerizerTerminationCodec.Instance, input);
            return true;
        }
        catch (MessageException)
        {
            return false;
        }
    }

    private static byte[] Records(params ReadOnlySpan<string> records)
    {
        var all = ImmutableArray.CreateBuilder<byte>();
        foreach (var record in records)
            all.AddRange(RecordIo.Frame(Encoding.UTF8.GetBytes(record)));
        return all.ToArray();
    }

    /// <summary>What comes in one piece and what comes in two must be the same records.</summary>
    private static bool ReadRecords(ReadOnlySpan<byte> input)
    {
        const int RecordMax = 4_096;
        var arrived = new ReadOnlySequence<byte>(input.ToArray());
        var taken = 0L;
        try
        {
            while (RecordIo.TryTake(ref arrived, RecordMax, out var record))
            {
                if (record.Length is 0 or > RecordMax)
                    throw new InvalidOperationException($"a record of {record.Length} bytes was taken");
                taken += record.Length;
            }
        }
        catch (MessageException)
        {
            return false;
        }

        return taken > 0 && taken < input.Length;
    }
}
