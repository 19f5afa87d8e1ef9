namespace MesosOrleans.Cli.SandboxFiles;

/// <summary>One of a task's two logs, where it is printed, and how much of it.</summary>
internal sealed record LogView(string File, Stream Output, LogRange Range);
