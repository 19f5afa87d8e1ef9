using MesosOrleans.Launcher;

namespace MesosOrleans.ExternalContainerizer.Exec;

/// <summary>A command to run in a container, on this program's standard streams.</summary>
/// <param name="Words">The program and its arguments.</param>
/// <param name="Variables">NAME=VALUE, which override the container's.</param>
/// <param name="HasTerminal">Whether the standard streams are a terminal, so that the command needs one in the container.</param>
internal sealed record ExecRequest(string[] Words, string[] Variables, bool HasTerminal)
{
    public static (ushort Rows, ushort Columns) WindowSize => PseudoTerminal.SizeOf(0) ?? default;
}

/// <summary>A running container of one back end.</summary>
internal interface IExecTarget
{
    /// <summary>The ID of a process in the container's network, or 0 if none is visible, then each published HOST:CONTAINER port.</summary>
    Task<string> DescribeNetwork();

    /// <summary>Returns the exit code. Kills the command when <paramref name="stop"/> completes.</summary>
    Task<int> Run(ExecRequest request, Task stop);
}
