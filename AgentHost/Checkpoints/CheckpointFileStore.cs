using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace MesosOrleans.AgentHost.Checkpoints;

/// <summary>
/// Files of checkpoints, changed so that a reader sees the old content or the new one, whole, whenever this process is stopped. What is to outlive the machine's own end is flushed to the disk; most need not: an agent that
/// finds another boot ID begins as a new slave, whatever else it finds (rule 13.4).
/// </summary>
internal static partial class CheckpointFileStore
{
    // No name of an ID ends so.
    private const string NewSuffix = "~new";
    private const string GoneSuffix = "~gone";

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
        Overwrite(temporary, content, flushes);
        Rename(temporary, path);
    }

    /// <summary>Writes a file that nobody reads yet.</summary>
    public static void Overwrite(string path, ReadOnlySpan<byte> content, bool flushes = false)
    {
        using var handle = Open(path, makesDirectory: true);
        RandomAccess.Write(handle, content, 0);
        if (RandomAccess.GetLength(handle) > content.Length)
        {
            // Only then: a file system gives up its blocks and looks for others if a file is emptied first.
            RandomAccess.SetLength(handle, content.Length);
        }

        if (flushes)
        {
            RandomAccess.FlushToDisk(handle);
        }
    }

    /// <summary>Empties a file if there is one.</summary>
    public static void Empty(string path)
    {
        if (File.Exists(path))
        {
            File.OpenHandle(path, FileMode.Truncate, FileAccess.Write).Dispose();
        }
    }

    /// <summary>Gives a file or directory another name, at once.</summary>
    public static void Move(string from, string to) => Rename(from, to);

    /// <summary>Adds to the end of a file, which is made if there is none.</summary>
    /// <param name="path">The file.</param>
    /// <param name="content">Whole records.</param>
    /// <param name="from">Where the good part of the file ends; null: all of it is good.</param>
    public static void Append(string path, ReadOnlySpan<byte> content, long? from = null)
    {
        using var handle = Open(path);
        if (from is { } good)
        {
            RandomAccess.SetLength(handle, good);
        }

        RandomAccess.Write(handle, content, from ?? RandomAccess.GetLength(handle));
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

            Rename(directory, gone);
            Directory.Delete(gone, recursive: true);
        }
    }

    /// <summary>True for what a process that was stopped left half-way; it means nothing.</summary>
    public static bool IsRemnant(string path) =>
        path.EndsWith(NewSuffix, StringComparison.Ordinal) || path.EndsWith(GoneSuffix, StringComparison.Ordinal);

    /// <summary>To write; made if there is none. By the bare system call: .NET would lock, examine and unlock each, and throw where a directory is missing.</summary>
    private static SafeFileHandle Open(string path, bool makesDirectory = false)
    {
        const int WriteOrCreate = 0x41, CloseOnExec = 0x80000, AsUmaskAllows = 0x1B6, NoEntry = 2;
        var file = OpenFile(path, WriteOrCreate | CloseOnExec, AsUmaskAllows);
        if (file >= 0)
        {
            return new SafeFileHandle(file, ownsHandle: true);
        }

        if (!makesDirectory || Marshal.GetLastPInvokeError() != NoEntry)
        {
            throw new IOException($"{path} cannot be opened: {Marshal.GetLastPInvokeErrorMessage()}");
        }

        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        return Open(path);
    }

    // File.Move follows a link to a directory and refuses it.
    private static void Rename(string from, string to)
    {
        if (Rename2(from, to) != 0)
        {
            throw new IOException($"{from} cannot be renamed: {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    private static partial int OpenFile(string path, int flags, int mode);

    [LibraryImport("libc", EntryPoint = "rename", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    private static partial int Rename2(string from, string to);
}
