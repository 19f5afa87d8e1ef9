using MesosOrleans.Tests.Support;
using Xunit;
using static MesosOrleans.Tests.EndToEnd.Volumes.VolumeCluster;

namespace MesosOrleans.Tests.EndToEnd.Volumes;

/// <summary>What a member does with a service's volumes between their creation and their end.</summary>
public sealed class VolumeUpkeepTests : IClassFixture<VolumeCluster>
{
    private const string Idle = "exec sleep 100000", Owner = "user: daemon, role: shop,";

    private readonly VolumeCluster _cluster;

    public VolumeUpkeepTests(VolumeCluster cluster)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "tasks of other users need root");
        _cluster = cluster;
    }

    private Operator Mesos => _cluster.Mesos;

    [Fact]
    public async Task An_apps_volume_grows_with_its_data_and_keeps_its_size_in_a_rollback()
    {
        var small = Service("grower", $"echo started >> data/starts; {Idle}", Owner);
        await _cluster.Ada("service run -", small);
        var first = await _cluster.Copy("grower");
        var version = (await Mesos.Json("service status grower", "ada"))["version"];

        await _cluster.Ada("service run -", small.Replace("size: 64", "size: 96", StringComparison.Ordinal));
        Assert.Equal(["96"], await SizesOf("/grower"));
        await Mesos.Refused("cannot shrink from 96 to 64 MB", "service run -", "ada", small);
        await _cluster.Ada($"service rollback grower --to={version}");

        Assert.Equal(["96"], await SizesOf("/grower"));
        await Eventually.Holds("each copy has written", () => File.ReadAllLines($"{first.Directory}/starts").Length == 3);
        await _cluster.Ada("service stop grower --destroy_volumes");
    }

    [Fact]
    public async Task The_volumes_of_a_group_and_a_pod_grow()
    {
        await _cluster.Ada("service run -", Project(8));
        var before = await Mesos.Tasks("farm/web", "ada");

        await _cluster.Ada("service run -", Project(24));

        Assert.Equal(["24"], await SizesOf("/farm/files.volume"));
        Assert.Equal(["24"], await SizesOf("/farm/pod"));
        Assert.Equal(before, await Mesos.Tasks("farm/web", "ada"));
        await _cluster.Ada("service stop farm --group --destroy_volumes");

        static string Project(int size) => $$"""
            id: farm
            volumes: [{id: files, size: {{size}} }]
            apps: [{id: web, cpus: 0.1, mem: 32, cmd: {{Idle}}, mounts: [{volume: files, path: files}] }]
            pods:
              - id: pod
                volumes: [{name: data, persistent: {size: {{size}} } }]
                containers:
                  - name: main
                    exec: {command: {shell: {{Idle}} } }
                    resources: {cpus: 0.1, mem: 32}
                    volumeMounts: [{name: data, mountPath: data}]
            """;
    }

    [Fact]
    public async Task A_member_sees_and_destroys_replaced_volumes_and_a_retirement_names_them()
    {
        await _cluster.Ada("service run -", Service("roamer", Idle, Owner));
        var first = await _cluster.Copy("roamer");
        var id = Path.GetFileName(first.Directory);
        await _cluster.Ada($"volumes move roamer#0 {OtherThan(first.Host)}");
        await Eventually.Holds("the old volume has its mark", () => _cluster.VolumesOn(first.Host, "roamer").Length == 2);

        Assert.Matches($@"{id} .* /roamer#0 \(replaced\)", await _cluster.Ada("volumes"));
        await Mesos.Refused($"for roamer#0, run: mesos volumes destroy '{id}'", $"node retire {first.Host}");
        Assert.NotEqual(0, (await Mesos.Try($"volumes destroy '{id}' --yes", "bob")).Code);
        await Mesos.Run($"drain {first.Host} --yes");
        await _cluster.Ada($"volumes destroy '{id}' --yes");
        await Mesos.Run($"undrain {first.Host}");
        Assert.Empty(_cluster.VolumesOn(first.Host, "roamer"));

        await _cluster.Ada($"volumes move roamer#0 {first.Host}");
        await _cluster.Ada("service stop roamer --destroy_volumes");
        await Eventually.Holds("no volume is left", () => _cluster.VolumesOn(A, "roamer") is [] && _cluster.VolumesOn(B, "roamer") is []);
    }

    [Fact]
    public async Task A_copy_returns_to_any_replaced_volume_and_the_list_tells_its_backups_from_the_others()
    {
        await _cluster.Ada("service run -", Service("returner", Idle, Owner + _cluster.Backup("returner", "stop: false")));
        var first = (await _cluster.Copy("returner")).Directory;
        await _cluster.Shell($"echo row > '{first}/orders'; chown daemon: '{first}/orders'");
        await _cluster.Ada("volumes backup returner#0");
        await _cluster.Ada("volumes restore returner#0");
        await _cluster.Ada("volumes restore returner#0");
        Assert.Contains("another volume", await _cluster.Ada("volumes backups returner"), StringComparison.Ordinal);
        await Mesos.Refused("has no former volume nonsense", "volumes revert returner#0 --to=nonsense", "ada");

        await _cluster.Ada($"volumes revert returner#0 --to='{Path.GetFileName(first)}'");

        Assert.Equal(first, (await _cluster.Copy("returner")).Directory);
        Assert.DoesNotContain("another volume", await _cluster.Ada("volumes backups returner"), StringComparison.Ordinal);
        await _cluster.Ada("service stop returner --destroy_volumes");
    }

    [Fact]
    public async Task Shared_volumes_that_one_service_mounts_move_and_return_together()
    {
        await _cluster.Ada("service run -", $$"""
            id: pair
            volumes: [{id: left, size: 8}, {id: right, size: 8}]
            apps:
              - {id: web, cpus: 0.1, mem: 32, cmd: 'date | tee -a left/log >> right/log; {{Idle}}',
                 mounts: [{volume: left, path: left}, {volume: right, path: right}] }
            """);
        var home = await HostOfWeb();

        await _cluster.Ada("volumes move pair/left.volume#0");

        await Eventually.Holds("the service has moved", async () => await HostOfWeb() == OtherThan(home!));
        await _cluster.Ada("volumes export pair/left.volume#0 > left.tar");
        await Mesos.Refused("is mounted together with it", $"volumes import pair/left.volume#0 {home} < left.tar", "ada");

        await _cluster.Ada("volumes revert pair/right.volume#0");

        await Eventually.Holds("the service is back", async () => await HostOfWeb() == home);
        await _cluster.Ada("service stop pair --group --destroy_volumes");

        async Task<string?> HostOfWeb()
        {
            var tasks = (await Mesos.Json("service status pair/web", "ada"))["tasks"]!.AsArray();
            return (string?)tasks.FirstOrDefault(task => (string?)task!["state"] == "TASK_RUNNING")?["host"];
        }
    }

    [Fact]
    public async Task A_move_to_an_agent_that_a_constraint_rules_out_fails_at_once_and_leaves_nothing()
    {
        await _cluster.Ada("service run -", Service("pinned", Idle, Owner + $"constraints: [[hostname, IS, '{A}']],"));
        var before = await _cluster.Copy("pinned");

        await Mesos.Refused($"{B} is ruled out by the constraint hostname:IS:{A}", $"volumes move pinned#0 {B}", "ada");

        Assert.Equal(before, await _cluster.Copy("pinned"));
        Assert.Empty(_cluster.VolumesOn(B, "pinned"));
        await _cluster.Ada("service stop pinned --destroy_volumes");
    }

    [Fact, Trait("Category", "Long")]
    public async Task A_move_of_so_many_files_that_their_requests_fill_the_connection_succeeds()
    {
        await _cluster.Ada("service run -", Service("crumbs", Idle, Owner));
        var before = await _cluster.Copy("crumbs");
        await _cluster.Shell($"cd '{before.Directory}'; seq 40000 | split -l 1 -a 4");

        await _cluster.Ada($"volumes move crumbs#0 {OtherThan(before.Host)}");

        Assert.Equal(40_000, Directory.GetFiles((await _cluster.Copy("crumbs")).Directory).Length);
        await _cluster.Ada("service stop crumbs --destroy_volumes");
    }

    [Fact]
    public async Task A_backup_preempts_a_job_that_has_taken_its_room()
    {
        await _cluster.Ada("service run -", Service("crowded", Idle, Owner + _cluster.Backup("crowded", "stop: false")));
        var place = $"--constraints=hostname:IS:{(await _cluster.Copy("crowded")).Host}";
        await _cluster.Ada($"job run --name=hog --cpus=0.1 --mem=3900 --preemptible --priority=-1 {place} --command='{Idle}' --no-wait");
        await Eventually.Holds("the job runs", async () => (await _cluster.Ada("tasks")).Contains("hog", StringComparison.Ordinal));

        await _cluster.Ada("volumes backup crowded#0");

        Assert.Contains("reempt", await _cluster.Ada("job status hog"), StringComparison.Ordinal);
        await _cluster.Ada("job stop hog");
        await _cluster.Ada("service stop crowded --destroy_volumes");
    }

    private async Task<string[]> SizesOf(string service)
    {
        var rows = (await Mesos.Json("volumes", "ada")).AsArray().Where(row => (string?)row!["service_id"] == service);
        return [.. rows.Select(row => $"{(double)row!["resource"]!["scalar"]!["value"]!}")];
    }
}
