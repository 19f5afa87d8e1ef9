using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.FileTrees;
using MesosOrleans.Launcher;
using MesosOrleans.Operators;

namespace MesosOrleans.AgentHost.HealthChecks;

/// <summary>Appends the output of a command check to its task's logs. It never rotates, because the task may hold the file.</summary>
internal static class CheckOutput
{
    public static Task Append(HealthTarget target, ProcessDataType stream, ReadOnlyMemory<byte> bytes)
    {
        var name = stream == ProcessDataType.Stdout ? SandboxPath.OutputName : SandboxPath.ErrorsName;

        // The task may have replaced any directory below its sandbox with a link.
        var directory = FileNative.Open(target.Directory, FileNative.Directory | FileNative.CloseOnExec, 0);
        foreach (var part in target.Place.Split('/'))
        {
            using var parent = directory;
            directory = FileNative.Open(
                $"{FileNative.PathOf(parent)}/{part}", FileNative.Directory | FileNative.NoFollow | FileNative.CloseOnExec, 0);
        }

        using (directory) new RotatingLog((int)directory.DangerousGetHandle(), name, LogLimit.None).Write(bytes.Span);
        return Task.CompletedTask;
    }
}
