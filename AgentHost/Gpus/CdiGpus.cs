using System.Collections.Immutable;
using System.Globalization;
using MesosOrleans.AgentHost.Containerizers.Isolators;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Gpus;

/// <summary>
/// Finds the whole GPUs in CDI files. NVIDIA lists a GPU by its index, by its UUID and within <c>all</c>, so the devices that have the
/// same nodes are one GPU. A later directory overrides a device of the same name, and a name that one directory has twice is disabled.
/// </summary>
internal static class CdiGpus
{
    public const string Kind = "nvidia.com/gpu";

    /// <exception cref="IsolatorException">A file about NVIDIA's GPUs is not valid.</exception>
    public static ImmutableArray<Gpu> Find(IEnumerable<string> directories, CdiFileCache? cache = null)
    {
        var files = cache ?? new();
        Dictionary<string, Listing[]> byName = [];
        foreach (var named in directories.Where(Directory.Exists).SelectMany(directory => Read(directory, files).GroupBy(one => one.Name)))
        {
            byName[named.Key] = [.. named];
        }

        var listings = byName.Values.SelectMany(same => same).Where(one => one.Name != "all").ToList();
        if (listings.Find(one => one.Name.Contains(':') || one.Name.StartsWith("MIG-", StringComparison.Ordinal)) is { } part)
        {
            throw new IsolatorException($"the CDI file {part.File} lists the MIG device '{part.Name}', and fractions of GPUs are not "
                + "supported; remove the MIG devices from the file");
        }

        var groups = listings.GroupBy(one => string.Join('\n', one.Paths.Order(StringComparer.Ordinal))).ToList();
        var common = groups.SelectMany(group => group.First().Paths).CountBy(path => path).Where(count => count.Value > 1)
            .Select(count => count.Key).ToHashSet();
        var firstUnnamed = listings.Max(one => one.Index) + 1 ?? 0;
        return [.. groups.Select(group => GpuOf([.. group])).OrderBy(gpu => gpu.Index)];

        Gpu GpuOf(Listing[] aliases)
        {
            var first = aliases[0];
            var own = first.Edits.Nodes.Where(node => !common.Contains(node.HostPath)).ToList();
            if (own.Count == 0)
            {
                throw new IsolatorException(
                    $"the device '{first.Name}' in the CDI file {first.File} has no device node of its own, so it is not a whole GPU");
            }

            var twice = Array.Find(aliases, alias => byName[alias.Name].Length > 1);
            var missing = own.Find(node => DeviceFiles.Resolve(node) is null);
            return new(aliases.Max(alias => alias.Index) ?? firstUnnamed++, [.. own.Select(node => DeviceFiles.Resolve(node) ?? node)])
            {
                Uuid = Array.Find(aliases, alias => alias.Name.StartsWith("GPU-", StringComparison.Ordinal))?.Name,
                Edits = first.Edits,
                Shared = first.Shared,
                Problem = twice is not null ? $"{Path.GetDirectoryName(twice.File)} defines {Kind}={twice.Name} twice"
                    : missing is not null ? $"{missing.HostPath}, which {first.File} names, is not a device"
                    : null,
            };
        }
    }

    /// <summary>Other vendors' files are not parsed, so that their errors cannot stop the agent.</summary>
    private static IEnumerable<Listing> Read(string directory, CdiFileCache files) =>
        from path in Directory.GetFiles(directory).Order(StringComparer.Ordinal)
        where Path.GetExtension(path) is ".json" or ".yaml"
        let text = File.ReadAllText(path)
        where text.Contains("nvidia.com", StringComparison.Ordinal)
        let file = files.Parse(path, text)
        where file.Kind == Kind
        from device in file.Devices
        select new Listing(path, device.Name, device.Edits, file.Shared);

    private sealed record Listing(string File, string Name, DeviceEdits Edits, DeviceEdits Shared)
    {
        public IEnumerable<string> Paths => Edits.Nodes.Select(node => node.HostPath).Distinct();

        /// <summary>The names are 0 or gpu0, depending on how the file was generated.</summary>
        public int? Index => int.TryParse(
            Name.StartsWith("gpu", StringComparison.Ordinal) ? Name[3..] : Name, NumberStyles.None, CultureInfo.InvariantCulture, out var n)
            ? n
            : null;
    }
}
