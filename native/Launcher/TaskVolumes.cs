using MesosOrleans.FileTrees;

namespace MesosOrleans.Launcher;

/// <summary>A volume that the task's owner has chosen. A relative path starts at the sandbox, and is created if it is missing.</summary>
/// <param name="Source">The file or directory to show.</param>
/// <param name="Target">Where to show it.</param>
/// <param name="IsReadOnly">Whether the task may only read it.</param>
/// <param name="IsNested">Whether the target lies in another volume, where it is created too.</param>
internal sealed record TaskVolume(string Source, string Target, bool IsReadOnly, bool IsNested);

/// <summary>Mounts a task's volumes in its own mount namespace. Every path is opened with the rights of the task's user.</summary>
internal sealed class TaskVolumes(FileCredentials user)
{
    /// <summary>The volumes must come after those that they lie in.</summary>
    /// <exception cref="IOException">The message names the volume.</exception>
    public void Mount(List<TaskVolume> volumes)
    {
        using var sandbox = PathHandle.OpenDirectory(".");

        // A source means a path of the machine, so all are opened before a volume can cover one.
        var sources = volumes.ConvertAll(volume => About(volume, () => OpenSource(sandbox, volume)));
        for (var i = 0; i < volumes.Count; i++)
        {
            var volume = volumes[i];
            using var source = sources[i];
            About(volume, () => Mount(sandbox, source, volume)).Dispose();
        }
    }

    /// <summary>This process, and those of exec sessions, still read /proc as root.</summary>
    public static void RefuseReserved(PathHandle target)
    {
        var path = target.RealPath;
        if (path is "/" or "/proc" || path.StartsWith("/proc/", StringComparison.Ordinal))
            throw new IOException("a volume cannot cover / or /proc; choose another container_path");
    }

    private static PathHandle About(TaskVolume volume, Func<PathHandle> step)
    {
        try
        {
            return step();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new IOException("the volume of host_path '" + volume.Source + "' at '" + volume.Target + "': " + e.Message);
        }
    }

    private PathHandle OpenSource(PathHandle sandbox, TaskVolume volume) => user.Run(() =>
    {
        try
        {
            return sandbox.Resolve(volume.Source);
        }
        catch (IOException e) when (e.HResult == PathHandle.NotFound && !volume.Source.StartsWith('/'))
        {
            return CreateSource(sandbox, volume);
        }
    });

    /// <summary>The new directory has the mode of the one that it covers, so a <c>/tmp</c> stays one for everybody.</summary>
    private static PathHandle CreateSource(PathHandle sandbox, TaskVolume volume)
    {
        const UnixFileMode OwnerAll = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
        var source = sandbox.Resolve(volume.Source, MissingPath.CreateDirectory);
        if (OperatingSystem.IsLinux() && Directory.Exists(volume.Target))
            File.SetUnixFileMode(source.ProcPath, File.GetUnixFileMode(volume.Target) | OwnerAll);
        return source;
    }

    private PathHandle Mount(PathHandle sandbox, PathHandle source, TaskVolume volume)
    {
        var target = user.Run(() => OpenTarget(sandbox, source, volume));
        RefuseReserved(target);
        if (volume.IsReadOnly) MountCalls.BindReadOnly(source, target);
        else MountCalls.Bind(source, target);
        return target;
    }

    private static PathHandle OpenTarget(PathHandle sandbox, PathHandle source, TaskVolume volume)
    {
        if (volume.IsNested || !volume.Target.StartsWith('/'))
            return sandbox.Resolve(volume.Target, source.IsDirectory ? MissingPath.CreateDirectory : MissingPath.CreateFile);

        try
        {
            return sandbox.Resolve(volume.Target);
        }
        catch (IOException e) when (e.HResult == PathHandle.NotFound)
        {
            throw new IOException("the container_path does not exist on the agent; create it, or use a relative path or an image");
        }
    }
}
