using Microsoft.Win32.SafeHandles;

namespace MesosOrleans.ExternalContainerizer.Exec;

/// <summary>Copies streams with blocking calls, so that a slow reader slows the writer.</summary>
internal static class Relay
{
    public static FileStream Open(int fd, FileAccess access) => new(new SafeFileHandle(fd, ownsHandle: false), access, bufferSize: 0);

    /// <summary>Runs a copy on its own thread. A terminal or a connection that closes ends the copy with an error.</summary>
    public static Task Start(Action copy) => Task.Factory.StartNew(
        () =>
        {
            try
            {
                copy();
            }
            catch (Exception e) when (e is IOException or ObjectDisposedException)
            {
                return;
            }
        },
        CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    public static void Copy(int from, Stream to)
    {
        using var source = Open(from, FileAccess.Read);
        source.CopyTo(to);
    }

    public static void Copy(int from, int to)
    {
        using var target = Open(to, FileAccess.Write);
        Copy(from, target);
    }
}
