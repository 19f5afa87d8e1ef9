using MesosOrleans.FileTrees;

namespace MesosOrleans.VolumeHelpers;

/// <summary>restic and tar fill a directory inside a new volume, and its content then moves up.</summary>
internal static class Staging
{
    private const string Name = ".mesos-staging";
    private const UnixFileMode Owner = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    public static string Create(string volume) => Directory.CreateDirectory($"{volume}/{Name}", Owner).FullName;

    /// <summary>
    /// Moves the entries of a directory into another, which also gets its owner, attributes and the allowed part of its mode.
    /// </summary>
    public static void Lift(string from, string to, UnixFileMode allowed)
    {
        var status = FileStatusStore.Of(from)!.Value;
        File.SetUnixFileMode(from, status.Mode | Owner);
        Directory.CreateDirectory(to);
        using var source = DirectoryHandle.Open(from);
        using var target = DirectoryHandle.Open(to);
        source.List().ForEach(name => Move(source, target, name));

        var itself = new RawName(".");
        if (Environment.IsPrivilegedProcess) target.SetOwner(itself, status.UserId, status.GroupId);
        ExtendedAttributes.Of(RawName.Of(from)).ForEach(one => target.TrySetAttribute(itself, one.Name, one.Value));
        target.SetMode((status.Mode & allowed) | Owner);
    }

    private static void Move(DirectoryHandle source, DirectoryHandle target, RawName name)
    {
        if (name.Bytes == TreeWalk.LostAndFound && target.Contains(name)) return;

        var status = source.StatusOf(name)!.Value;
        if (status.Kind != FileKind.Directory || status.Mode.HasFlag(UnixFileMode.UserWrite))
        {
            MoveOrCopy(source, target, name);
            return;
        }

        // A directory gets a new parent only if its mover may write to it.
        source.SetMode(name, status.Mode | UnixFileMode.UserWrite);
        MoveOrCopy(source, target, name);
        target.SetMode(name, status.Mode);
    }

    private static void MoveOrCopy(DirectoryHandle source, DirectoryHandle target, RawName name)
    {
        const int OtherFileSystem = 18;
        try
        {
            target.MoveHere(source, name, name);
        }
        catch (IOException e) when (e.HResult == OtherFileSystem)
        {
            MoveAcross(source, target, name);
        }
    }

    /// <summary>The volumes of a copy can lie on several disks. The name need not be UTF-8, so mv gets it as a file.</summary>
    private static void MoveAcross(DirectoryHandle source, DirectoryHandle target, RawName name)
    {
        var names = Pipe.Create();
        using (var writer = new FileStream(names.Writer, FileAccess.Write, bufferSize: 0))
        {
            writer.Write(name.ToCString());
        }

        using var reader = names.Reader;
        var options = new ChildOptions { Input = names.ReadDescriptor, Directory = PathOf(source) };
        var move = ToolProcess.Start(["xargs", "-0", "mv", "-t", PathOf(target), "--"], options);
        if (move.Wait() != 0) throw new StepException(string.Join('\n', move.Errors));
    }

    private static string PathOf(DirectoryHandle directory) => new FileInfo(directory.ProcPath).LinkTarget!;
}
