using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.Launcher;
using MesosOrleans.Operators;

namespace MesosOrleans.AgentHost.HealthChecks;

/// <summary>Appends the output of a command check to its task's logs.</summary>
internal static class CheckOutput
{
    public static Task Append(HealthTarget target, ProcessDataType stream, ReadOnlyMemory<byte> bytes)
    {
        var rotation = RotationOf(target);
        var (name, limit) = stream == ProcessDataType.Stdout
            ? (SandboxPath.OutputName, rotation?.Stdout)
            : (SandboxPath.ErrorsName, rotation?.Stderr);

        // The task may have replaced any directory below its sandbox with a link.
        var directory = FileNative.Open(target.Directory, FileNative.Directory | FileNative.CloseOnExec, 0);
        foreach (var part in target.Place.Split('/'))
        {
            using var parent = directory;
            directory = FileNative.Open(
                $"{FileNative.PathOf(parent)}/{part}", FileNative.Directory | FileNative.NoFollow | FileNative.CloseOnExec, 0);
        }

        using (directory) new RotatingLog((int)directory.DangerousGetHandle(), name, limit ?? LogLimit.None).Write(bytes.Span);
        return Task.CompletedTask;
    }

    private static LogRotation? RotationOf(HealthTarget target)
    {
        try
        {
            return target.Logs?.For(target.Environment);
        }
        catch (FormatException)
        {
            // The task was launched before rotation was switched on, so its settings were never validated.
            return null;
        }
    }
}
