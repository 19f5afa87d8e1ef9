using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Sessions;
using MesosOrleans.Slaves;
using MesosOrleans.Tasks;
using Orleans.Concurrency;
using Orleans.Services;

namespace MesosOrleans.Links;

/// <summary>
/// Passes the grains' calls to the links of one silo. Unlike an observer for each link, it needs no entry in Orleans's directory of
/// clients, and a call to a closed link fails at once.
/// </summary>
[Alias("mesos.ILinkRelayService")]
internal interface ILinkRelayService : IGrainService
{
    [Alias("Deliver")]
    Task<Receipt> Deliver(long link, Epoch epoch, Batch<AgentCommand> commands);

    [Alias("Ping"), ResponseTimeout(LateAnswer.Limit)]
    Task<Receipt> Ping(long link, Epoch epoch);

    [Alias("ReadTimeline")]
    Task<ImmutableArray<TaskEvent>> ReadTimeline(long link, FrameworkId framework, TaskId task);

    [Alias("NotifyRoutes"), OneWay]
    Task NotifyRoutes(long link);

    [Alias("ReadAccessLog")]
    Task<string[]> ReadAccessLog(long link, string service, DateTimeOffset since);

    /// <summary>Returns the silo's HTTP address and the number of its links. It refuses a silo that was declared dead.</summary>
    [Alias("CountLinks")]
    Task<KeyValuePair<string, int>> CountLinks(SiloAddress asker);
}
