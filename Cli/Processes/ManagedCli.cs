using System.Runtime.CompilerServices;

namespace MesosOrleans.Cli.Processes;

/// <summary>
/// The managed build of this program. The native build has neither the Orleans client nor Npgsql, and hands the commands that need them
/// to the assembly beside it.
/// </summary>
internal static class ManagedCli
{
    /// <summary>The native compiler takes this as the constant false, and drops the code that it guards.</summary>
    public static bool IsRunning => RuntimeFeature.IsDynamicCodeSupported;

    /// <summary>Replaces this process. Call it before reading any input, because a pipe cannot be read twice.</summary>
    public static Task<int> Become(string command, string[] args) => Task.FromResult(
        OtherProgram.Execute([ProgramFiles.Dotnet(), Path.Combine(AppContext.BaseDirectory, "MesosOrleans.Cli.dll"), command, .. args]));
}
