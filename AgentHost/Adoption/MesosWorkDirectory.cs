using MesosOrleans.AgentHost.Checkpoints;
using MesosOrleans.AgentHost.Volumes;
using MesosOrleans.Protocol;
using MesosOrleans.Protocol.Libprocess;
using MesosOrleans.Values;
using MesosOrleans.Wire;

namespace MesosOrleans.AgentHost.Adoption;

/// <summary>Reads the checkpoints of a Mesos agent (Mesos 1.11, <c>src/slave/state.cpp</c>). It never writes.</summary>
internal sealed class MesosWorkDirectory(string path)
{
    // Mesos 1.8 and later write both files, and earlier versions only the second.
    private const string StateFile = "resources/resources_and_operations.state", InfoFile = "resources/resources.info";

    private readonly CheckpointLayout _layout = new(path);

    /// <summary>False once an agent of ours has used the directory.</summary>
    public bool BelongsToMesos => !File.Exists(_layout.ExecutorKey) && (HasReservations || File.Exists(_layout.BootId));

    public bool HasReservations => new FileInfo(Meta(InfoFile)) is { Exists: true, Length: > 0 };

    /// <summary>Mesos writes a target before it makes or deletes a volume's directory, and renames the target afterwards.</summary>
    public string? UnfinishedChange =>
        new[] { StateFile, InfoFile }.Select(name => Path.ChangeExtension(Meta(name), "target")).FirstOrDefault(File.Exists);

    public bool HasResourceProviders => Directory.Exists(Meta("slaves/latest/resource_providers"));

    /// <summary>Mesos writes the boot ID at each start.</summary>
    public bool HasRunSince(DateTimeOffset time) => File.GetLastWriteTimeUtc(_layout.BootId) > time;

    public bool HasReservedSince(DateTimeOffset time) => File.GetLastWriteTimeUtc(Meta(InfoFile)) > time;

    /// <summary>Null if the agent has shut down, which removes the link to its ID.</summary>
    public SlaveInfo? ReadAgent() => Read("slaves/latest/slave.info", bytes => HostFrame.Read(SlaveInfoCodec.Instance, bytes));

    public Resources ReadConverted() =>
        (Read(StateFile, bytes => HostFrame.Read(ResourceStateMessageCodec.Instance, bytes)) ?? Read(InfoFile, ReadEntries) ?? new())
        .Resources;

    private static ResourceStateMessage ReadEntries(byte[] bytes)
    {
        var entries = new List<Resource>();
        for (var rest = bytes.AsSpan(); !rest.IsEmpty;)
        {
            var length = Math.Min(HostFrame.LengthOf(rest) ?? rest.Length, rest.Length);
            entries.Add(HostFrame.Read(ResourceMessageCodec.Instance, rest[..length]).ToResource());
            rest = rest[length..];
        }

        return new() { Resources = Resources.Of([.. entries]) };
    }

    private string Meta(string name) => Path.Combine(_layout.Meta, name);

    private T? Read<T>(string name, Func<byte[], T> parse) where T : class
    {
        try
        {
            return parse(File.ReadAllBytes(Meta(name)));
        }
        catch (IOException e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
        catch (MessageException e)
        {
            throw new VolumeException($"--adopt: {Meta(name)} is damaged ({e.Message}); restore it from a backup", e);
        }
    }
}
