using MesosOrleans.ExternalContainerizer.Host;
using MesosOrleans.Launcher;
using Microsoft.Win32.SafeHandles;

namespace MesosOrleans.ExternalContainerizer.Calls;

/// <summary>What has to be in a sandbox before its container starts.</summary>
internal static class SandboxStore
{
    private const UnixFileMode ForAll =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.OtherRead | UnixFileMode.OtherWrite;

    private const int StandardError = 2;

    /// <summary>Makes <c>stdout</c> and <c>stderr</c>. The container's user is the image's, whom this machine need not know: so all may write there.</summary>
    /// <exception cref="ContainerizerException">The sandbox is not there, or something else of that name is in it.</exception>
    public static void MakeOutputs(string directory)
    {
        foreach (var name in new[] { "stdout", "stderr" })
        {
            var path = Path.Combine(directory, name);
            try
            {
                using var file = new SafeFileHandle(ChildProgram.Open(path, toAppend: true), ownsHandle: true);
                File.SetUnixFileMode(file, ForAll);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                throw new ContainerizerException($"{path}: {e.Message}", e);
            }
        }
    }

    /// <summary>Returns null if the logs do not rotate.</summary>
    public static LogFifos? StartLogs(string directory)
    {
        try
        {
            return LogFifos.Start(directory);
        }
        catch (IOException e)
        {
            throw new ContainerizerException(e.Message, e);
        }
    }

    /// <summary>This process stays: from now on it complains in the sandbox, and holds nothing of who called it.</summary>
    public static void Detach(string directory)
    {
        Become("/dev/null", 0);
        try
        {
            Become(Path.Combine(directory, "stderr"), StandardError);
        }
        catch (ContainerizerException)
        {
            // What runs in the container may have put something else there.
            Become("/dev/null", StandardError);
        }

        static void Become(string path, int descriptor)
        {
            using var file = new SafeFileHandle(ChildProgram.Open(path, toAppend: descriptor == StandardError), ownsHandle: true);
            EnterProgram.Duplicate((int)file.DangerousGetHandle(), descriptor);
        }
    }
}
