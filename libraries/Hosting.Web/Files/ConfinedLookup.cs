using System.Runtime.InteropServices;
using MesosOrleans.FileTrees;
using Microsoft.Win32.SafeHandles;

namespace MesosOrleans.AgentHost.Sandboxes;

/// <summary>
/// Looks up a path below one directory, a name at a time, and never takes a step outside of it. A check of the result would come too
/// late: the links in <c>/proc</c> lead to files whose reported path a task chooses, and a failure tells which names exist elsewhere.
/// </summary>
internal sealed class ConfinedLookup(string top) : IDisposable
{
    private const int LinksMax = 40, NoEntry = 2, NotADirectory = 20;
    private const int PathOnly = FileNative.PathOnly | FileNative.CloseOnExec;

    /// <summary>From the top down. The kernel's <c>..</c> would follow a directory that has been moved out.</summary>
    private readonly List<SafeFileHandle> _trail = [];

    private readonly Stack<string> _names = new();
    private int _links;

    /// <summary>What <see cref="Walk"/> has found. The descriptor cannot be read from, so no device has been opened.</summary>
    public SafeFileHandle Found => _trail[^1];

    public static FileRefusal LastFailure() =>
        Marshal.GetLastPInvokeError() is NoEntry or NotADirectory ? FileRefusal.Absent : FileRefusal.Unreadable;

    /// <param name="path">A full path that begins with the top directory.</param>
    public FileRefusal Walk(string path)
    {
        _trail.Add(FileNative.Open(top, PathOnly, 0));
        if (Found.IsInvalid) return LastFailure();

        var refusal = Follow(path);
        while (refusal == FileRefusal.None && _names.TryPop(out var name)) refusal = Step(name);
        return refusal == FileRefusal.None && _trail.Count == 1 ? FileRefusal.Outside : refusal;
    }

    public void Dispose() => _trail.ForEach(handle => handle.Dispose());

    private FileRefusal Step(string name)
    {
        if (name == "..")
        {
            if (_trail.Count == 1) return FileRefusal.Outside;

            Ascend();
            return FileRefusal.None;
        }

        var path = $"{FileNative.PathOf(Found)}/{name}";
        _trail.Add(FileNative.Open(path, PathOnly | FileNative.NoFollow, 0));
        if (Found.IsInvalid) return LastFailure();
        if (FileStatusStore.Of(Found)?.Kind != FileKind.Link) return FileRefusal.None;

        Ascend();
        _links++;
        if (_links > LinksMax) return FileRefusal.Unreadable;

        return new FileInfo(path).LinkTarget is { } target ? Follow(target) : FileRefusal.Absent;
    }

    private FileRefusal Follow(string target)
    {
        var relative = target.StartsWith('/') ? BelowTop(target) : target;
        if (relative is null) return FileRefusal.Outside;

        while (target.StartsWith('/') && _trail.Count > 1) Ascend();
        var names = relative.Split('/').Where(name => name is not ("" or "."));
        foreach (var name in names.Reverse()) _names.Push(name);
        return FileRefusal.None;
    }

    /// <summary>A task may know the top by its real path, if the work directory is behind a link.</summary>
    private string? BelowTop(string path)
    {
        var real = new FileInfo(FileNative.PathOf(_trail[0])).LinkTarget!;
        string[] prefixes = [top.TrimEnd('/') + "/", real + "/"];
        var prefix = Array.Find(prefixes, one => path.StartsWith(one, StringComparison.Ordinal));
        return prefix is null ? null : path[prefix.Length..];
    }

    private void Ascend()
    {
        Found.Dispose();
        _trail.RemoveAt(_trail.Count - 1);
    }
}
