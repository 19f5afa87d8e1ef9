using System.Collections.Immutable;
using System.Globalization;

namespace MesosOrleans.Flags;

/// <summary>The flags of an agent that assigns GPUs.</summary>
internal static class GpuFlags
{
    public const string Isolator = "gpu/nvidia";

    public static readonly Flag<ImmutableArray<int>?> Devices = Flag.OptionalValue("nvidia_gpu_devices",
        new FlagKind<ImmutableArray<int>>("INDEXES", "different indexes, for example 0,2", ParseIndexes),
        "Comma-separated indexes of the GPUs that gpu/nvidia assigns. Defaults to all. Tasks are denied the others.");

    public static readonly Flag<string> CdiDirectories = Flag.Of("cdi_spec_dirs", FlagKinds.Word, "/etc/cdi,/var/run/cdi",
        "Comma-separated directories of the CDI files in which gpu/nvidia looks for GPUs. A later directory overrides an earlier one.");

    public static readonly ImmutableArray<Flag> All = [Devices, CdiDirectories];

    public static bool IsOn(FlagValues values) => values.Get(IsolationFlags.Isolation).Contains(Isolator);

    public static string? Validate(FlagValues values) =>
        IsOn(values) ? null
        : values.IsGiven(CdiDirectories) ? "--cdi_spec_dirs needs gpu/nvidia in --isolation"
        : values.Get(IsolationFlags.Isolation).Contains("cgroups/devices")
            ? "cgroups/devices in --isolation is not supported without gpu/nvidia: tasks would run without this confinement; "
                + "run them in Docker containers"
        : null;

    private static ImmutableArray<int> ParseIndexes(string text)
    {
        ImmutableArray<int> indexes =
        [
            .. text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
                .Select(word => int.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out var index) ? index : -1),
        ];
        return indexes.Contains(-1) || indexes.Distinct().Count() < indexes.Length
            ? throw new FormatException($"'{text}' is not a list of GPUs: expected different indexes, for example 0,2")
            : indexes;
    }
}
