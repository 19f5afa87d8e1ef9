using MesosOrleans.Tests.Support;
using Xunit;
using static MesosOrleans.Tests.EndToEnd.Installed.InstalledCluster;

namespace MesosOrleans.Tests.EndToEnd.Installed;

[Collection(SharedInstalledCluster.Name)]
public sealed class InstalledRebootTests(InstalledCluster cluster)
{
    [Fact]
    public async Task A_reboot_gives_commands_images_and_pods_their_grace_periods_before_systemd_kills_what_is_left()
    {
        var machine = cluster.Machines[1];
        var here = $"constraints: [[hostname, CLUSTER, '{machine.Address}']]";
        await cluster.Run($$$$"""
            mesos service run - <<'END'
            id: reboot
            apps:
              - id: command
                cpus: 0.1
                {{{{here}}}}
                taskKillGracePeriodSeconds: 100
                cmd: "{{{{Saving("command $(cat /proc/1/comm)")}}}}"
              - id: image
                cpus: 0.1
                {{{{here}}}}
                taskKillGracePeriodSeconds: 100
                cmd: "{{{{Saving("image")}}}}"
                container: {type: MESOS, docker: {image: "{{{{cluster.Image}}}}"}}
            END
            mesos service run - <<'END'
            id: reboot/pod
            scheduling: {placement: {constraints: [{fieldName: hostname, operator: CLUSTER, value: '{{{{machine.Address}}}}'}]}}
            containers:
              - name: main
                resources: {cpus: 0.1, mem: 32}
                lifecycle: {killGracePeriodSeconds: 100}
                exec: {command: {shell: "{{{{Saving("pod")}}}}"}}
            END
            """, Bob);
        await Eventually.Holds("all have set their traps", async () => (await Printed(machine, "ready")).Length == 3);

        await machine.Reboot(whileOff: () => Eventually.Holds("the silo has heard how the copy ended", async () =>
            (await cluster.First.Try("mesos tasks --all | grep 'reboot_command.*TASK_FINISHED'")).Code == 0));

        Assert.Equal(["saved command mesos-launcher", "saved image", "saved pod"], await Printed(machine, "saved"));
        await Eventually.Holds("all run again", async () => (await Printed(machine, "ready")).Length == 6);
        await machine.Run("find /var/lib/mesos/agent/slaves -type d -path '*reboot*/runs/*' -prune -exec touch {}/hurry ';'");
        await cluster.Run("mesos service stop --group reboot", Bob);
    }

    [Fact]
    public async Task A_job_that_has_ended_while_the_silo_was_down_does_not_run_again_after_its_machine_reboots()
    {
        var machine = cluster.Machines[1];
        await cluster.Run($"mesos job run --name=billing --cpus=0.1 --retries=1 --constraints=hostname:CLUSTER:{machine.Address} --no-wait "
            + "--command='echo began; until [ -e /srv/shared/pay ]; do sleep 0.1; done; echo billed'", Bob);
        await Eventually.Holds("the job runs", async () => (await Printed(machine, "began", "billing")).Length == 1);
        await cluster.Run("systemctl stop mesos-silo; touch /srv/shared/pay");
        await Eventually.Holds("the job has ended", async () => (await Printed(machine, "billed", "billing")).Length == 1);

        await machine.Reboot(whileOff: () => cluster.Run("systemctl start mesos-silo"));

        await Eventually.Holds("the job has succeeded", async () =>
            (await cluster.First.Try("mesos job status billing", Bob)).Printed.Contains("succeeded", StringComparison.Ordinal));
        Assert.Single(await Printed(machine, "billed", "billing"));
        await cluster.Run("mesos job stop billing", Bob);
    }

    [Fact]
    public async Task Neither_program_starts_anew_on_the_mount_point_of_a_missing_disk()
    {
        var printed = await cluster.Machines[1].Run("""
            echo '/dev/absent /data ext4 noauto' >> /etc/fstab
            mesos agent --master=127.0.0.1:1 --port=0 --work_dir=/data/agent 2>&1 || true
            mesos silo --port=0 --work_dir=/data/silo 2>&1 || true
            sed -i /absent/d /etc/fstab
            test ! -e /data
            """);

        Assert.Matches("(?s)/data/agent is empty, and /etc/fstab lists /data, which is not mounted.*/data/silo is empty", printed);
    }

    /// <summary>A command that needs longer to save than a command or an executor gets by default.</summary>
    private static string Saving(string what) =>
        $"trap '[ -e hurry ] || sleep 6; echo saved {what}; exit 0' TERM; echo ready; while :; do sleep 0.2; done";

    private static async Task<string[]> Printed(SystemdMachine machine, string word, string work = "reboot")
    {
        var found = await machine.Try($"find /var/lib/mesos/agent/slaves -path '*{work}*' -name stdout -exec grep -h '^{word}' {{}} +");
        return [.. found.Printed.Split('\n', StringSplitOptions.RemoveEmptyEntries).Order(StringComparer.Ordinal)];
    }
}
