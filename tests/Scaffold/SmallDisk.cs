using System.Diagnostics;

namespace MesosOrleans.Tests.Support;

/// <summary>A small file system, mounted until it is disposed. Needs root.</summary>
public sealed class SmallDisk : IDisposable
{
    private readonly string _path;

    public SmallDisk(string path, int megabytes = 4, int inodes = 500, string type = "tmpfs")
    {
        _path = Directory.CreateDirectory(path).FullName;
        Run("mount", "-t", type, "-o", $"size={megabytes}m,nr_inodes={inodes},mode=755", "tmpfs", _path);
    }

    private SmallDisk(string path, string image)
    {
        _path = Directory.CreateDirectory(path).FullName;
        Run("mount", "-o", "loop", image, _path);
        File.Delete(image);
    }

    /// <summary>A disk on a sparse file, which keeps a twentieth of its blocks for root.</summary>
    public static SmallDisk Ext4(string path, int megabytes)
    {
        var image = path + ".image";
        Run("/sbin/mkfs.ext4", "-q", image, $"{megabytes}M");
        return new(path, image);
    }

    /// <summary>Uses up all blocks, or all inodes, with files in a directory on this disk.</summary>
    public void Fill(string directory, bool inodes)
    {
        const int NoSpace = 28;
        var full = Directory.CreateDirectory(Path.Combine(_path, directory)).FullName;
        try
        {
            while (true)
            {
                File.AppendAllBytes(Path.Combine(full, inodes ? Guid.NewGuid().ToString() : "filler"), new byte[inodes ? 0 : 4096]);
            }
        }
        catch (IOException e) when (e.HResult == NoSpace)
        {
            // The disk is full.
        }
    }

    public void Dispose() => Run("umount", "--lazy", _path);

    private static void Run(string program, params string[] arguments)
    {
        using var process = Process.Start(program, arguments);
        process.WaitForExit();
        if (process.ExitCode != 0)
        {
            throw new IOException($"{program} {string.Join(' ', arguments)} exited with {process.ExitCode}");
        }
    }
}
