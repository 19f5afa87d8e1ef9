using System.Text.Json;
using MesosOrleans.Protocol;
using MesosOrleans.Slaves;

namespace MesosOrleans.Http.Later;

/// <summary>What <c>/state</c> of Mesos 1.x says besides its lists, and its slaves.</summary>
public static class LaterState
{
    // As of those of 0.19; tools that were there before 1.x read them here too.
    private static readonly string[] Counts = ["staged_tasks", "started_tasks", "finished_tasks", "killed_tasks", "failed_tasks", "lost_tasks"];

    /// <summary>The beginning; the object stays open.</summary>
    /// <param name="json">Where to.</param>
    /// <param name="silo">Who answers.</param>
    /// <param name="head">The cluster.</param>
    /// <param name="metrics">Values by Mesos key; a key that is not there counts as 0.</param>
    public static void Begin(Utf8JsonWriter json, SiloFacts silo, ClusterHead head, IReadOnlyDictionary<string, double> metrics)
    {
        ArgumentNullException.ThrowIfNull(json);
        ArgumentNullException.ThrowIfNull(silo);
        ArgumentNullException.ThrowIfNull(head);
        ArgumentNullException.ThrowIfNull(metrics);
        json.WriteStartObject();
        json.WriteString("version", MesosRelease.OfApis);
        json.WriteString("product", $"MesosOrleans {silo.Version}");
        json.WriteString("build_date", BuildText.Date(silo.BuiltAt));
        json.WriteNumber("build_time", silo.BuiltAt.ToUnixTimeSeconds());
        json.WriteString("build_user", "");
        silo.Git.Write(json);
        json.WriteString("id", silo.Id);
        json.WriteString("pid", silo.Pid);
        json.WriteString("hostname", silo.Hostname);
        json.WriteNumber("start_time", StateDocuments.Seconds(silo.StartedAt));
        json.WriteStrings("capabilities", ["AGENT_UPDATE", "AGENT_DRAINING", "QUOTA_V2"]);
        json.WriteMessage("domain", Protocol.DomainInfoCodec.Instance, silo.Domain);
        WriteLeader(json, silo, head);
        if (silo.Cluster is not null)
        {
            json.WriteString("cluster", silo.Cluster);
        }

        if (silo.ShownFlags.TryGetValue("log_dir", out var directory))
        {
            json.WriteString("log_dir", directory);
        }

        json.WriteNumber("activated_slaves", head.Slaves.Count(slave => slave.Connected));
        json.WriteNumber("deactivated_slaves", head.Slaves.Count(slave => !slave.Connected));
        json.WriteNumber("unreachable_slaves", head.Registry?.Unreachable.Count ?? 0);
        foreach (var name in Counts)
        {
            json.WriteNumber(name, (long)metrics.GetValueOrDefault("master/" + name));
        }

        json.WriteStartObject("flags");
        foreach (var (name, value) in silo.ShownFlags)
        {
            json.WriteString(name, value);
        }

        json.WriteEndObject();
    }

    /// <summary>A slave of <c>/state</c>, or in full of <c>/slaves</c>.</summary>
    public static void WriteSlave(Utf8JsonWriter json, SlaveView slave, bool isFull = false)
    {
        ArgumentNullException.ThrowIfNull(json);
        ArgumentNullException.ThrowIfNull(slave);
        json.BeginSlave(slave);
        if (isFull)
        {
            json.WriteByReservation("_full", slave.Total, json.WriteFullResources);
            AllocatedResources.Write(json, slave);
        }

        json.WriteEndObject();
    }

    /// <summary>A task of <c>/tasks</c> and of the frameworks.</summary>
    /// <param name="json">Where to.</param>
    /// <param name="task">Which.</param>
    public static void WriteTask(Utf8JsonWriter json, TaskSummary task)
    {
        ArgumentNullException.ThrowIfNull(json);
        ArgumentNullException.ThrowIfNull(task);
        json.WriteTask(task);
    }

    /// <summary>Those that are admitted and have not come back since the masters recovered.</summary>
    public static IEnumerable<SlaveView> Recovered(ClusterHead head)
    {
        ArgumentNullException.ThrowIfNull(head);
        var registered = head.Slaves.Concat(Unreachable(head)).Select(slave => slave.Info.Id).ToHashSet();
        return (head.Registry?.Slaves ?? []).Where(info => !registered.Contains(info.Id)).Select(info => new SlaveView { Info = info });
    }

    internal static IEnumerable<SlaveView> Unreachable(ClusterHead head) => head.Registry is { Unreachable.IsEmpty: false } registry
        ? registry.Slaves.Where(info => registry.Unreachable.ContainsKey(info.Id!.Value))
            .Select(info => new SlaveView { Info = info, UnreachableSince = registry.Unreachable[info.Id!.Value] })
        : [];

    private static void WriteLeader(Utf8JsonWriter json, SiloFacts silo, ClusterHead head)
    {
        if (head.Registry?.Master is not { } leader)
        {
            return;
        }

        json.WriteString("leader", leader.Pid);
        json.WriteStartObject("leader_info");
        json.WriteString("id", leader.Id);
        json.WriteString("pid", leader.Pid);
        json.WriteString("hostname", leader.Hostname);
        json.WriteNumber("port", leader.Port);
        json.WriteMessage("domain", Protocol.DomainInfoCodec.Instance, leader.Domain);
        json.WriteEndObject();
        if (leader.Pid == silo.Pid)
        {
            json.WriteNumber("elected_time", StateDocuments.Seconds(leader.ElectedAt));
        }
    }
}
