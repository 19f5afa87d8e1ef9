using System.Runtime.InteropServices;
using MesosOrleans.Launcher;
using Microsoft.Win32.SafeHandles;

namespace MesosOrleans.FileTrees;

/// <summary>
/// Writes files by bare system calls, because .NET would lock, examine and unlock each one. A failure is an <see cref="IOException"/>
/// whose <c>HResult</c> is the error number.
/// </summary>
internal static class FileWriter
{
    /// <summary>Adds to the end of a file, which is made if there is none. Returns the new length.</summary>
    /// <param name="path">The file.</param>
    /// <param name="content">Whole records. After a failure, no part of them is in the file.</param>
    /// <param name="from">Where the good part of the file ends, or null if all of it is good.</param>
    public static long Append(string path, ReadOnlySpan<byte> content, long? from = null)
    {
        var descriptor = Native.Open(path, Native.WriteOnly | Native.Create | Native.Append, (int)AtomicFile.AsUmaskAllows);
        if (descriptor < 0) throw Failure(path, "opened");

        using var file = new SafeFileHandle(descriptor, ownsHandle: true);
        if (from is { } good) RandomAccess.SetLength(file, good);

        var written = WriteAll(descriptor, content);
        if (written == content.Length) return RandomAccess.GetLength(file);

        // Take back the part that was written, so that a retry does not follow half a record.
        var failure = Failure(path, "written");
        if (written > 0) RandomAccess.SetLength(file, RandomAccess.GetLength(file) - written);
        throw failure;
    }

    /// <summary>Returns how many bytes were written. If that is not all, the reason is in <see cref="Native.Errno"/>.</summary>
    public static int WriteAll(int descriptor, ReadOnlySpan<byte> content)
    {
        var written = 0;
        while (written < content.Length)
        {
            var count = Descriptors.Write(descriptor, content[written..]);
            if (count >= 0) written += count;
            else if (Native.Errno != Native.Interrupted) break;
        }

        return written;
    }

    /// <summary>Unlike <c>File.Move</c>, this takes a link to a directory as a link, and never falls back to a copy.</summary>
    public static void Rename(string from, string to)
    {
        if (Native.rename(from, to) != 0) throw Failure(from, "renamed");
    }

    /// <summary>Call this first after the failed call, because the next system call replaces the error number.</summary>
    public static IOException Failure(string path, string done)
    {
        var errno = Native.Errno;
        return new IOException(path + " cannot be " + done + ": " + Marshal.GetPInvokeErrorMessage(errno), errno);
    }
}
