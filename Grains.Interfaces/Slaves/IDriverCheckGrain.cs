using MesosOrleans.Authentication;
using MesosOrleans.Protocol;
using Orleans.Concurrency;

namespace MesosOrleans.Slaves;

/// <summary>The part of a slave grain that tells its agent who may send framework messages to it directly.</summary>
[Alias("mesos.IDriverCheckGrain")]
internal interface IDriverCheckGrain : IGrainWithStringKey
{
    [Alias("IsDriver"), AlwaysInterleave, CallableBy(Callers.Slaves)]
    Task<bool> IsDriver(FrameworkId framework, string pid, string source);
}
