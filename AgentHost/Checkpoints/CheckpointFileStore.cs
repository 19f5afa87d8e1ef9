using System.Runtime.InteropServices;
using MesosOrleans.AgentHost.Sandboxes;
using Microsoft.Win32.SafeHandles;

namespace MesosOrleans.AgentHost.Checkpoints;

/// <summary>
/// Files of checkpoints, changed so that a reader sees the old content or the new one, whole, whenever this process is stopped. What is to outlive the machine's own end is flushed to the disk; most need not: an agent that
/// finds another boot ID recovers no tasks, whatever else it finds (rule 13.4).
/// </summary>
internal static partial class CheckpointFileStore
{
    // No name of an ID ends so.
    private const string NewSuffix = "~new";
    private const string GoneSuffix = "~gone";

    // Of open(2) and errno(3), the same on x64 and arm64.
    private const int WriteOnly = 0x1, Create = 0x40, Truncate = 0x200, AtTheEnd = 0x400, CloseOnExec = 0x80000, AsUmaskAllows = 0x1B6;
    private const int NoEntry = 2, Interrupted = 4;

    /// <summary>Makes a directory that nobody but the agent's own user comes into, whatever the files in it allow.</summary>
    public static void MakePrivate(string directory)
    {
        Directory.CreateDirectory(directory);
        File.SetUnixFileMode(directory, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    /// <summary>Writes a file anew: into a temporary one, then under its name.</summary>
    public static void Replace(string path, ReadOnlySpan<byte> content, bool flushes = false)
    {
        var temporary = path + NewSuffix;
        using (var handle = Open(temporary, Truncate, makesDirectory: true))
        {
            Write(handle, content, temporary);
            if (flushes)
            {
                RandomAccess.FlushToDisk(handle);
            }
        }

        Rename(temporary, path);
    }

    /// <summary>Adds to the end of a file, which is made if there is none.</summary>
    /// <param name="path">The file.</param>
    /// <param name="content">Whole records.</param>
    /// <param name="from">Where the good part of the file ends; null: all of it is good.</param>
    /// <returns>How long it is now.</returns>
    public static long Append(string path, ReadOnlySpan<byte> content, long? from = null)
    {
        using var handle = Open(path, AtTheEnd);
        if (from is { } good)
        {
            RandomAccess.SetLength(handle, good);
        }

        Write(handle, content, path);
        return RandomAccess.GetLength(handle);
    }

    /// <summary>Points a link at a name beside it, at once: nobody sees none.</summary>
    public static void Link(string path, string target)
    {
        var temporary = path + NewSuffix;
        File.Delete(temporary);
        File.CreateSymbolicLink(temporary, target);
        Rename(temporary, path);
    }

    /// <summary>Deletes a directory with all that is in it, so that nobody sees a part of it. That it is gone already is fine.</summary>
    public static void Remove(string directory)
    {
        if (Directory.Exists(directory))
        {
            var gone = directory + GoneSuffix;
            if (Directory.Exists(gone))
            {
                Directory.Delete(gone, recursive: true);
            }

            // A full disk may have no room for the longer name.
            Directory.Delete(DiskSpace.TryWrite(() => Rename(directory, gone)) ? gone : directory, recursive: true);
        }
    }

    /// <summary>True for what a process that was stopped left half-way; it means nothing.</summary>
    public static bool IsRemnant(string path) =>
        path.EndsWith(NewSuffix, StringComparison.Ordinal) || path.EndsWith(GoneSuffix, StringComparison.Ordinal);

    /// <summary>To write; made if there is none. By the bare system call: .NET would lock, examine and unlock each, and throw where a directory is missing.</summary>
    private static SafeFileHandle Open(string path, int how, bool makesDirectory = false)
    {
        var file = OpenFile(path, WriteOnly | Create | CloseOnExec | how, AsUmaskAllows);
        if (file >= 0)
        {
            return new SafeFileHandle(file, ownsHandle: true);
        }

        if (!makesDirectory || Marshal.GetLastPInvokeError() != NoEntry)
        {
            throw Failure(path, "opened");
        }

        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        return Open(path, how);
    }

    /// <summary>Where the file stands, or at its end if it was opened so: .NET would ask for both first.</summary>
    private static void Write(SafeFileHandle file, ReadOnlySpan<byte> content, string path)
    {
        var length = content.Length;
        while (!content.IsEmpty)
        {
            var written = (int)WriteFile(file, content, content.Length);
            if (written < 0 && Marshal.GetLastPInvokeError() != Interrupted)
            {
                var failure = Failure(path, "written");
                // Take back the part that was written, so that a retry does not follow half a record.
                if (content.Length < length)
                {
                    RandomAccess.SetLength(file, RandomAccess.GetLength(file) - (length - content.Length));
                }

                throw failure;
            }

            content = content[Math.Max(written, 0)..];
        }
    }

    // File.Move follows a link to a directory and refuses it.
    private static void Rename(string from, string to)
    {
        if (Rename2(from, to) != 0)
        {
            throw Failure(from, "renamed");
        }
    }

    private static IOException Failure(string path, string done)
    {
        // First: whatever else calls the system sets it anew.
        var errno = Marshal.GetLastPInvokeError();
        return new IOException($"{path} cannot be {done}: {Marshal.GetPInvokeErrorMessage(errno)}", errno);
    }

    [LibraryImport("libc", EntryPoint = "write", SetLastError = true)]
    private static partial nint WriteFile(SafeFileHandle file, ReadOnlySpan<byte> content, nint count);

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    private static partial int OpenFile(string path, int flags, int mode);

    [LibraryImport("libc", EntryPoint = "rename", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    private static partial int Rename2(string from, string to);
}
