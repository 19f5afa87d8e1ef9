using MesosOrleans.AgentHost.Containerizers.Isolators;
using MesosOrleans.AgentHost.Gpus;
using MesosOrleans.Tests.Support;
using MesosOrleans.Values;
using Xunit;

namespace MesosOrleans.Tests.Unit.Gpus;

public sealed class GpuDiscoveryTests
{
    [Fact]
    public async Task A_GPU_that_is_listed_by_index_by_UUID_and_within_all_counts_once()
    {
        using var gpus = await StandInGpus.Create(3);

        var found = CdiGpus.Find([gpus.Folder, gpus.Folder + "/absent"]);

        Assert.Equal(
            Enumerable.Range(0, 3).Select(n => $"{n} {StandInGpus.UuidOf(n)} 60:{n}"),
            found.Select(gpu => $"{gpu.Index} {gpu.Uuid} {gpu.Nodes.Single().Major}:{gpu.Nodes[0].Minor}"));
        Assert.Equal(Resources.Parse("cpus:1;gpus(ml):3"), GpuInventory.Of(found, null, null).AddTo(Resources.Parse("cpus:1"), "ml"));
    }

    [Fact]
    public async Task A_later_directory_wins_and_a_name_that_one_directory_has_twice_is_denied_to_all()
    {
        using var gpus = await StandInGpus.Create(2);
        using var first = new TemporaryFolder();
        using var later = new TemporaryFolder();
        first.File("a.json", Json("0", $"{gpus.Folder}/nvidia0", "FROM=first"));
        first.File("b.json", Json("1", $"{gpus.Folder}/nvidia1", "FROM=b"));
        first.File("c.json", Json("1", $"{gpus.Folder}/nvidia1", "FROM=c"));
        first.File("other.json", """{"kind": "example.com/fpga", "broken""");
        later.File("a.json", Json("0", $"{gpus.Folder}/nvidia0", "FROM=later"));

        var inventory = GpuInventory.Of(CdiGpus.Find([first.Path, later.Path]), null, null);

        var offered = Assert.Single(inventory.Offered);
        Assert.Equal("FROM=later", Assert.Single(offered.Edits.Variables));
        Assert.EndsWith("defines nvidia.com/gpu=1 twice", inventory.All[1].Problem, StringComparison.Ordinal);
        Assert.Equal(1u, Assert.Single(inventory.DeniedTo(offered.Edits)).Minor);
    }

    [Theory]
    [InlineData("x.json", """{"cdiVersion": "0.6.0", "kind": "nvidia.com/gpu", "colour": 1}""", "colour")]
    [InlineData("x.yaml", "{cdiVersion: 0.6.0, kind: nvidia.com/gpu, containerEdits: {netDevices: []}}", "netDevices")]
    [InlineData("x.yaml", "kind: nvidia.com/gpu", "cdiVersion is missing")]
    [InlineData("x.yaml", "{cdiVersion: 0.6.0, kind: nvidia.com/gpu, containerEdits: {env: [A]}}", "NAME=VALUE")]
    [InlineData("x.yaml", "{cdiVersion: 0.6.0, kind: nvidia.com/gpu, containerEdits: {hooks: [{hookName: soon, path: /x}]}}", "'soon'")]
    [InlineData("x.yaml", "{cdiVersion: 0.6.0, kind: nvidia.com/gpu, devices: [{name: '0:1'}]}", "fractions of GPUs")]
    [InlineData("x.yaml", "{cdiVersion: 0.6.0, kind: nvidia.com/gpu, devices: [{name: '0'}]}", "no device node of its own")]
    public void A_bad_file_is_refused_by_name(string name, string text, string reason)
    {
        using var folder = new TemporaryFolder();
        var path = folder.File(name, text);

        var message = Assert.Throws<IsolatorException>(() => CdiGpus.Find([folder.Path])).Message;

        Assert.Contains(path, message, StringComparison.Ordinal);
        Assert.Contains(reason, message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(new[] { 2 }, null, "names GPU 2, but the GPUs found are [0,1]")]
    [InlineData(new[] { 1 }, "gpus:2", "has gpus:2, but gpu/nvidia would assign 1")]
    [InlineData(null, "gpus:1", "has gpus:1, but gpu/nvidia would assign 2")]
    [InlineData(null, "gpus:1.5", "fraction")]
    public async Task Flags_that_do_not_fit_the_machine_are_refused(int[]? indexes, string? resources, string reason)
    {
        using var gpus = await StandInGpus.Create(2);

        var refusal = Assert.Throws<IsolatorException>(() => GpuInventory.Of(
            CdiGpus.Find([gpus.Folder]), indexes is null ? null : [.. indexes], resources is null ? null : Resources.Parse(resources)));

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_a_CDI_file_the_driver_says_which_GPUs_there_are()
    {
        using var gpus = await StandInGpus.Create(2);
        using var driver = new TemporaryFolder();
        Assert.Equal([0u, 1u], DriverGpus.Find(gpus.Folder, driver.Path).Select(gpu => gpu.Nodes[0].Minor));

        foreach (var (address, minor) in new[] { ("0000:3b:00.0", 1), ("0000:af:00.0", 0) })
        {
            Directory.CreateDirectory($"{driver.Path}/{address}");
            driver.File($"{address}/information", $"Model: \t\t Stand-in\nGPU UUID: \t GPU-{minor}\nDevice Minor: \t {minor}\n");
        }

        Assert.Equal(
            ["0 GPU-1 /dev/nvidia1", "1 GPU-0 /dev/nvidia0"],
            DriverGpus.Find(gpus.Folder, driver.Path).Select(gpu => $"{gpu.Index} {gpu.Uuid} {gpu.Nodes[0].Path}"));
    }

    private static string Json(string name, string path, string variable) => $$$"""
        {"cdiVersion": "0.6.0", "kind": "nvidia.com/gpu",
         "devices": [{"name": "{{{name}}}", "containerEdits": {"env": ["{{{variable}}}"], "deviceNodes": [{"path": "{{{path}}}"}]}}]}
        """;
}
