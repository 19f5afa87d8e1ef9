using MesosOrleans.Http;
using MesosOrleans.MesosAgents;
using MesosOrleans.Protocol;
using MesosOrleans.Protocol.Libprocess;
using MesosOrleans.Silo.Migration;
using MesosOrleans.Values;
using MesosOrleans.Wire;

namespace MesosOrleans.Bench.Fuzz;

/// <summary>What Mesos's agents and masters send.</summary>
internal static class MigrationTargets
{
    /// <summary>A registry and a state in one document.</summary>
    private const string Master = """
        {"version": "1.11.0", "pid": "m", "leader": "m", "master": {}, "flags": {"cluster": "c", "modules": "m"},
         "frameworks": [{"id": "F", "role": "a", "failover_timeout": 60}], "gone": {"slaves": [{"id": {"value": "G"}}]},
         "slaves": {"slaves": [{"info": {"hostname": "a", "id": {"value": "S"}}, "deactivated": true}]},
         "weights": [{"info": {"role": "a", "weight": 2}}], "quota_configs": [{"role": "a", "limits": {"cpus": {"value": 4}}}],
         "schedules": [{"windows": [{"machine_ids": [{"hostname": "b"}], "unavailability": {"start": {"nanoseconds": 1000}}}]}]}
        """;

    private const string Sandbox = "path=/slaves/s/frameworks/f/executors/e/runs/latest";

    private const string AgentState = """
        {"completed_frameworks": [], "frameworks": [{"id": "f", "completed_executors": [], "executors": [{"id": "e", "directory": "/d"}]}]}
        """;

    public static IReadOnlyList<FuzzTarget> All { get; } =
    [
        new("libprocess-agent", [.. AgentSeeds()], Translate),
        FuzzTarget.Format("mesos-registry", text => MigrationPlan.Of(text, text, default), null, Master),
        FuzzTarget.Text("mesos-agent-state", text => MesosAgentPaths.Translate(Sandbox, text) != Sandbox, AgentState),
    ];

    private static IEnumerable<byte[]> AgentSeeds()
    {
        var info = new SlaveInfo { Hostname = "h", Id = new("s"), Resources = Resources.Parse("cpus:1;disk:9;ports:[1-9]") };
        var status = new TaskStatusMessage { TaskId = new("t"), State = ToldState.Finished };
        yield return Seed(TaskMessages.StatusUpdate, new(new(new("f"), status, 1) { SlaveId = info.Id, Uuid = Guid.Empty }, null));
        yield return Seed(SlaveMessages.RegisterSlave, new(info, null));
        yield return Seed(SlaveMessages.ReregisterSlave, new(info, "1.11.0")
        {
            Tasks = [new("t", status.TaskId, new("f"), new("s"), status.State) { Resources = info.Resources, Statuses = [status] }],
            ExecutorInfos = [new() { ExecutorId = new("e"), FrameworkId = new("f") }],
            Frameworks = [new() { Name = "f", Id = new("f") }],
            CheckpointedResources = Resources.Of(Resource.Scalar("disk", 1000).Reserve(new("db", null)).AsVolume("v", "v")),
        });

        static byte[] Seed<T>(MessageType<T> type, T message) =>
            [(byte)MesosAgentReport.Names.ToList().IndexOf(type.Name), .. type.Write(message)];
    }

    /// <summary>The first byte chooses the message.</summary>
    private static bool Translate(ReadOnlySpan<byte> input)
    {
        var names = MesosAgentReport.Names;
        try
        {
            if (input is [var name, .. var body]
                && MesosAgentReport.Read(names[name % names.Count], body.ToArray()) is MesosAgentReport.Register(var shown))
            {
                new MesosAgentMirror(shown, Guid.NewGuid).Reconcile(shown, true, new Dictionary<FrameworkId, string>(), default);
            }

            return !input.IsEmpty;
        }
        catch (MessageException)
        {
            return false;
        }
    }
}
