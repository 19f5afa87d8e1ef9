using MesosOrleans.ExternalContainerizer;
using MesosOrleans.ExternalContainerizer.Host;
using MesosOrleans.FileTrees;

Umask.Reset();

// First process of a container: nothing else is looked at.
return args is [EnterProgram.Command, ..] ? EnterProgram.Run(args.AsSpan(1)) : await ContainerizerCommand.Run(args, Console.Out, CallStreams.Errors());
