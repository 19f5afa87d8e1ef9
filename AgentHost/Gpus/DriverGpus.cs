using System.Collections.Immutable;
using System.Globalization;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Gpus;

/// <summary>Finds GPUs without a CDI file, from the device files of NVIDIA's driver and what it says in <c>/proc</c>.</summary>
internal static class DriverGpus
{
    private const string Prefix = "nvidia";

    private static readonly string[] SharedNames = ["nvidiactl", "nvidia-uvm", "nvidia-uvm-tools"];

    public static ImmutableArray<Gpu> Find(string devices = "/dev", string driver = "/proc/driver/nvidia/gpus")
    {
        // The folders are named by PCI address, which is the order of nvidia-smi's indexes.
        var described = (Directory.Exists(driver) ? Directory.GetDirectories(driver) : []).Order(StringComparer.Ordinal)
            .Select(folder => Path.Combine(folder, "information")).Where(File.Exists).Select(File.ReadAllLines)
            .Select(lines => (Minor: ValueOf(lines, "Device Minor"), Uuid: ValueOf(lines, "GPU UUID"))).ToList();
        var found = described.Count > 0 ? described :
        [
            .. Directory.GetFiles(devices, Prefix + "*").Select(path => Path.GetFileName(path)[Prefix.Length..])
                .Where(minor => int.TryParse(minor, NumberStyles.None, CultureInfo.InvariantCulture, out _))
                .OrderBy(minor => int.Parse(minor, CultureInfo.InvariantCulture)).Select(minor => ((string?)minor, (string?)null)),
        ];
        var shared = new DeviceEdits { Nodes = [.. SharedNames.Select(NodeOf)] };
        return [.. found.Select((gpu, index) => GpuOf(index, NodeOf(Prefix + gpu.Minor), gpu.Uuid))];

        DeviceNode NodeOf(string name) => new($"/dev/{name}", Path.Combine(devices, name));

        Gpu GpuOf(int index, DeviceNode node, string? uuid) => new(index, [DeviceFiles.Resolve(node) ?? node])
        {
            // The driver shows question marks for a GPU that was not initialized yet.
            Uuid = uuid?.Contains('?') == false ? uuid : null,
            Edits = new() { Nodes = [node] },
            Shared = shared,
            Problem = DeviceFiles.Resolve(node) is null ? $"{node.HostPath} is not a device; nvidia-smi creates it" : null,
        };
    }

    private static string? ValueOf(string[] lines, string name) =>
        Array.Find(lines, line => line.StartsWith(name + ":", StringComparison.Ordinal))?[(name.Length + 1)..].Trim();
}
