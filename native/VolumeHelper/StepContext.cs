using System.Text;
using MesosOrleans.FileTrees;
using MesosOrleans.VolumeSteps;

namespace MesosOrleans.VolumeHelpers;

/// <summary>What every step works with: its order, its volumes, its agent and its temporary files.</summary>
internal sealed class StepContext(StepOrder order)
{
    public static bool IsInTeamNamespace => Environment.GetEnvironmentVariable(HelperProtocol.TeamVariable) is [_, ..];

    public StepOrder Order => order;

    public AgentDoor Agent { get; } = new();

    public ScratchDirectory Scratch { get; } = new(order.Scratch);

    /// <summary>The full path of each volume, without links, because restic and rsync would save the link itself.</summary>
    public string[] Volumes => field ??= [.. order.Paths.Select((_, index) => Resolve($".volumes/{index}"))];

    public string ClusterId { get; } = Environment.GetEnvironmentVariable(HelperProtocol.ClusterVariable) ?? "";

    /// <summary>A switch must not be followed by a power cut that loses the files.</summary>
    public void Flush() => Array.ForEach(Volumes, DiskBlocks.FlushFileSystem);

    /// <summary>Shows that former volumes are still there, and still have files.</summary>
    public StepResult ConfirmVolumes() => Volumes.Any(volume => TreeWalk.Of(volume).Any())
        ? new()
        : throw new StepException("the former volume is empty");

    /// <summary>Takes the room of the result, because a disk that is nearly full may have none at the step's end.</summary>
    public static void Begin() =>
        File.OpenHandle(HelperProtocol.ResultFile, FileMode.Create, FileAccess.Write, preallocationSize: HelperProtocol.MaxResultBytes)
            .Dispose();

    public void Finish(StepResult result)
    {
        if (result.Scratch is null) Scratch.Remove();

        using var file = File.OpenWrite(HelperProtocol.ResultFile);
        file.Write(Encoding.UTF8.GetBytes(StepJson.Write(result)));
    }

    /// <summary>A full disk takes no more output, but the result has its room.</summary>
    public static void Fail(string cause)
    {
        Console.Error.WriteLine(cause);
        using var file = File.OpenWrite(HelperProtocol.ResultFile);
        file.Write(Encoding.UTF8.GetBytes(cause));
    }

    private static string Resolve(string path)
    {
        using var directory = DirectoryHandle.Open(path);
        return new FileInfo(directory.ProcPath).LinkTarget!;
    }
}
