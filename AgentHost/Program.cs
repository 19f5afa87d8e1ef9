using MesosOrleans.AgentHost;
using MesosOrleans.AgentHost.Fetcher;
using MesosOrleans.AgentHost.Serialization;
using MesosOrleans.FileTrees;
using MesosOrleans.Flags;
using MesosOrleans.Web;

Umask.Reset();
if (args is [FetcherProgram.Word])
    return await FetcherProgram.Run();
if (args is [RecodeProgram.Word])
    return RecodeProgram.Run();
if (!ManagedAgent.IsRunning && Profiler.IsEnabled)
{
    return ManagedAgent.Become(args, "LIBPROCESS_ENABLE_PROFILER needs the managed agent");
}

return ProgramFlags.Read(AgentFlags.Set, args, out var flags, out var exitCode) ? await AgentHosting.Run(flags) : exitCode;
