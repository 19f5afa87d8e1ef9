using MesosOrleans.AgentHost;
using MesosOrleans.AgentHost.Fetcher;
using MesosOrleans.FileTrees;
using MesosOrleans.Flags;
using MesosOrleans.Hosting;

Umask.Reset();
if (args is [FetcherProgram.Word])
    return await FetcherProgram.Run();
StartProfile.Begin();
return ProgramFlags.Read(AgentFlags.Set, args, out var flags, out var exitCode) ? await AgentHosting.Run(flags) : exitCode;
