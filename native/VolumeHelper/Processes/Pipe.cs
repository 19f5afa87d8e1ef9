using MesosOrleans.Launcher;
using Microsoft.Win32.SafeHandles;

namespace MesosOrleans.VolumeHelpers;

internal sealed record Pipe(SafeFileHandle Reader, SafeFileHandle Writer)
{
    public int ReadDescriptor => (int)Reader.DangerousGetHandle();

    public int WriteDescriptor => (int)Writer.DangerousGetHandle();

    public static Pipe Create()
    {
        var (read, write) = Descriptors.Pipe();
        return new(new(read, ownsHandle: true), new(write, ownsHandle: true));
    }

    /// <summary>Closes this process's writing end, so that the stream ends with the program that has got it.</summary>
    public FileStream OpenReader()
    {
        Writer.Dispose();
        return new(Reader, FileAccess.Read, bufferSize: 0);
    }
}
