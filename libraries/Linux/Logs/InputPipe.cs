namespace MesosOrleans.Launcher;

/// <summary>The named pipe in a sandbox from which a container with <c>tty_info</c> reads its standard input.</summary>
internal static class InputPipe
{
    public const string Name = ".stdin.pipe";

    private const int GetPipeSize = 1032;

    /// <summary>The reader is a writer too, so it sees no end of file when a client goes away. Returns -1 on failure.</summary>
    public static int OpenToRead(string sandbox) => Open(sandbox, Descriptors.ReadWrite);

    /// <summary>Returns -1 if nothing reads the pipe.</summary>
    public static int OpenToWrite(string sandbox) => Open(sandbox, Native.WriteOnly | Native.NonBlocking);

    // The task may have put something else in the pipe's place.
    private static int Open(string sandbox, int flags)
    {
        var fd = Native.Open(sandbox + "/" + Name, flags | Native.NoFollow);
        if (fd < 0 || Descriptors.fcntl(fd, GetPipeSize, 0) > 0) return fd;
        Native.close(fd);
        return -1;
    }
}
