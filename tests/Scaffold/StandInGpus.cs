using MesosOrleans.Tests.Support.Networks;

namespace MesosOrleans.Tests.Support;

/// <summary>
/// Device nodes that stand in for GPUs, and a CDI file that lists each as NVIDIA does: by index, by UUID and within "all". The nodes have
/// a major number that Linux keeps for experiments, so an allowed open fails with ENXIO, a denied one with EPERM, and no driver is reached.
/// </summary>
public sealed class StandInGpus : IDisposable
{
    private const int Major = 60, ControlMinor = 255;

    private readonly TemporaryFolder _folder = new();

    private StandInGpus(int count) => Count = count;

    public int Count { get; }

    public string Folder => _folder.Path;

    /// <summary>The agent also needs <c>gpu/nvidia</c> in <c>--isolation</c>, and a <c>--cgroups_root</c> of its own.</summary>
    public string AgentFlag => $"--cdi_spec_dirs={Folder}";

    /// <summary>A shell command that prints the GPUs that it may open, as in <c>gpus=0,2,</c>.</summary>
    public string Probe => $"found=; for n in {string.Join(' ', Enumerable.Range(0, Count))}; do "
        + $"case $(cat {Folder}/nvidia$n 2>&1) in *'No such device'*) found=$found$n,;; esac; done; echo gpus=$found";

    /// <summary>Needs root.</summary>
    public static async Task<StandInGpus> Create(int count)
    {
        var gpus = new StandInGpus(count);
        var (folder, indexes) = (gpus.Folder, Enumerable.Range(0, count).ToList());
        await Shell.Run("chmod", "755", folder);
        foreach (var (name, minor) in indexes.Select(index => ($"{index}", index)).Append(("ctl", ControlMinor)))
        {
            await Shell.Run("mknod", "-m", "666", $"{folder}/nvidia{name}", "c", $"{Major}", $"{minor}");
        }

        gpus._folder.File("libcuda.so", "driver\n");
        gpus._folder.File("nvidia.yaml", $$"""
            cdiVersion: 0.7.0
            kind: nvidia.com/gpu
            devices:
            {{string.Concat(indexes.Select(index => Device($"{index}", [index]) + Device(UuidOf(index), [index])))}}
            {{Device("all", indexes)}}
            containerEdits:
              env: [STAND_IN_DRIVER=1]
              additionalGids: [4242]
              deviceNodes:
              - {path: /dev/nvidiactl, hostPath: {{folder}}/nvidiactl}
              - {path: /dev/nvidia-uvm, hostPath: {{folder}}/nvidia-uvm}
              mounts: [{hostPath: {{folder}}/libcuda.so, containerPath: /usr/lib/libcuda.so, options: [ro, nosuid, nodev, bind]}]
              hooks: [{hookName: createRuntime, path: /bin/sh, args: [sh, -c, "echo >> {{folder}}/hooked"]}]
            """);
        return gpus;

        string Device(string name, List<int> own) => $"- name: \"{name}\"\n  containerEdits:\n    deviceNodes:\n"
            + string.Concat(own.Select(index => $"    - path: {folder}/nvidia{index}\n"));
    }

    public static string UuidOf(int index) => $"GPU-00000000-0000-0000-0000-{index:D12}";

    /// <summary>The device paths that an agent with this work directory has on record as taken.</summary>
    public static string[] Taken(string workDirectory) => Directory.Exists($"{workDirectory}/meta/gpus")
        ? [.. Directory.GetFiles($"{workDirectory}/meta/gpus").SelectMany(File.ReadAllLines).Order(StringComparer.Ordinal)]
        : [];

    public void Dispose() => _folder.Dispose();
}
