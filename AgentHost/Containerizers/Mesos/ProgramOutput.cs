namespace MesosOrleans.AgentHost.Containerizers.Mesos;

/// <summary>How a program ended, and the beginning of what it wrote to its standard output and its standard error.</summary>
internal sealed record ProgramOutput(TaskExit Exit, string Output, string Errors);
