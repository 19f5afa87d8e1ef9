using System.Runtime.InteropServices;
using MesosOrleans.FileTrees;

namespace MesosOrleans.ExternalContainerizer.Host;

/// <summary>A user of this machine, as the owner of a file is known: by numbers.</summary>
internal sealed record FileOwner(uint Uid, uint Gid)
{
    public bool IsRoot => Uid == 0;

    /// <exception cref="ContainerizerException">There is no such file.</exception>
    public static FileOwner Of(string path) =>
        FileStatusStore.Behind(path) is { } status ? new FileOwner(status.UserId, status.GroupId) : throw Bad(path);

    private static ContainerizerException Bad(string path) => new($"{path}: {Marshal.GetLastPInvokeErrorMessage()}");
}
