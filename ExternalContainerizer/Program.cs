using MesosOrleans.ExternalContainerizer;
using MesosOrleans.ExternalContainerizer.Docker;
using MesosOrleans.ExternalContainerizer.Host;
using MesosOrleans.ExternalContainerizer.Plans;
using MesosOrleans.FileTrees;

Umask.Reset();

// First process of a container: nothing else is looked at.
if (args is [ChdirCommand.Verb, var directory, _, ..]) return EnterProgram.RunIn(directory, args.AsSpan(2));
if (args is [SecretVariables.Verb, var kept, _, ..]) return SecretVariables.Run(kept, args.AsSpan(2));
return args is [EnterProgram.Command, ..] ? EnterProgram.Run(args.AsSpan(1)) : await ContainerizerCommand.Run(args, Console.Out, CallStreams.Errors());
