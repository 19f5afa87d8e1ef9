using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Volumes;

/// <summary>A persistent volume as one task or executor asks for it.</summary>
/// <param name="Id">The persistence ID.</param>
/// <param name="Directory">Holds the data.</param>
/// <param name="Place">Where the volume appears, relative to the executor's sandbox.</param>
internal sealed record VolumeUse(string Id, string Directory, string Place)
{
    /// <summary>Null if the volume is the executor's own.</summary>
    public TaskId? Task { get; init; }

    public bool IsReadOnly { get; init; }

    public bool IsShared { get; init; }

    /// <summary>Another task holds the volume as its resource.</summary>
    public bool IsBorrowed { get; init; }

    /// <summary>All work that mounts a group's volume has one user. If that user changes, the first task to start gets the files.</summary>
    public bool IsOfGroup { get; init; }

    /// <summary>The task holds a group's volume, and does not use its files.</summary>
    public bool IsOfHolder { get; init; }

    public bool TakesFiles => !IsShared || IsOfGroup;

    /// <summary>The container of an image cannot write, although its containerizer can.</summary>
    public bool IsReadOnlyInImage { get; init; }
}

/// <summary>Disks or volumes cannot be used. The message says why and what to do.</summary>
internal sealed class VolumeException(string message, Exception? inner = null) : Exception(message, inner);
