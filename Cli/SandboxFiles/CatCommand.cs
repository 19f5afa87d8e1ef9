using MesosOrleans.Cli.Cluster;
using MesosOrleans.Flags;
using MesosOrleans.Protocol;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.SandboxFiles;

/// <summary><c>mesos cat</c>: a file of a sandbox, as long as it is at the start.</summary>
internal static class CatCommand
{
    public static readonly FlagSet Set = new(
        "mesos cat", "Prints a sandbox file, by default stdout. TASK is a name, a partial ID, or FRAMEWORK/TASK.",
        SandboxTarget.Flags, SandboxTarget.Positional);

    public static async Task<int> Run(string[] args)
    {
        if (!ProgramFlags.Read(Set, args, out var values, out var code))
        {
            return code;
        }

        using var interrupt = new Interrupt();
        using var master = new MasterHttp(values);
        using var sandboxes = new Sandboxes(master);
        var target = await SandboxTarget.Find(values, "stdout", master, interrupt.Token);
        await using var output = Console.OpenStandardOutput();
        await sandboxes.Copy(new SlaveId(target.Found.Task.SlaveId), target.Path, output, interrupt.Token);
        await output.FlushAsync(interrupt.Token);
        return ExitCodes.Ok;
    }
}
