using MesosOrleans.Maintenance;
using MesosOrleans.Protocol;
using MesosOrleans.Services;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>Carries out the steps that occur only beside the service scheduler.</summary>
internal sealed class ServiceTroubles(SimulatedCluster cluster, SimulatedServices services)
{
    /// <summary>No message of a dead silo is under way for longer, so none reaches a restored cluster.</summary>
    private static readonly TimeSpan ShortestRestore = TimeSpan.FromSeconds(4);

    private Action? _restore;
    private long _revision;

    public void Begin(ClusterStep step)
    {
        cluster.Trace?.Invoke($"step: {step.Kind} {step.Actor}");
        var machine = services.Machines[step.Actor % services.Machines.Count];
        switch (step.Kind)
        {
            case ClusterStepKind.UserChange:
                services.Users.Change(new Random(step.Actor));
                break;
            case ClusterStepKind.RebootAsNewAgent:
                machine.Reboot(step.Lasts, keepsDisk: true, keepsId: false);
                break;
            case ClusterStepKind.CrashAllSilos:
                cluster.Silos.CrashAll(step.Lasts + ShortestRestore);
                break;
            case ClusterStepKind.StallRegistry when !cluster.Records.IsStalled:
                cluster.Records.Stall = (cluster.World.Now, cluster.World.Now + step.Lasts);
                CountDowntime();
                break;
            case ClusterStepKind.Backup:
                _restore = BackupServices() + cluster.Records.Backup() + cluster.Maintenance?.Backup();
                break;
            case ClusterStepKind.Restore when _restore is not null:
                cluster.Silos.CrashAll(step.Lasts + ShortestRestore);
                _restore();
                break;
            case ClusterStepKind.TeardownServices when services.Store.Find(ServiceRecords.Framework, "") is { } id:
                Order(cluster.Silos.Framework(new(id)), grain => grain.Shutdown());
                break;
            case ClusterStepKind.CrashCopy when services.Tasks.Running.Where(task => task.HasServed).ToList() is [_, ..] copies:
                copies[cluster.World.Random.Next(copies.Count)].End(isSuccess: false);
                break;
            case ClusterStepKind.MaintenanceWindow or ClusterStepKind.MachineDown:
                Schedule(machine, new(new TimeInfo(cluster.World.Now.Ticks * 100)), step.Kind == ClusterStepKind.MachineDown);
                cluster.World.After(step.Lasts, () => Schedule(machine, null, isDown: false));
                break;
            case ClusterStepKind.Deactivate when machine.Agent?.Id is { } agent:
                SetActive(agent, false);
                cluster.World.After(step.Lasts, () => SetActive(agent, true));
                break;
        }
    }

    private static void Order<T>(T grain, Action<T> order)
        where T : SimulatedActivation => grain.Silo.Do(() => grain.Turn(() => order(grain)));

    private void CountDowntime()
    {
        if (!cluster.Records.IsStalled)
            return;
        cluster.Downtime.Add(TimeSpan.FromSeconds(1));
        cluster.World.After(TimeSpan.FromSeconds(1), CountDowntime);
    }

    private Action BackupServices()
    {
        var saved = services.Store.Records.ToDictionary();
        return () =>
        {
            services.Copies.Restoring();
            (services.Store.Records, services.Store.Writer) = (saved.ToDictionary(), null);
            services.Store.Records[(ServiceRecords.Restored.Name, "")] = "";
            services.Volumes.Restored();
            services.Data.Restored();
        };
    }

    private void Schedule(SimulatedMachine machine, Unavailability? window, bool isDown)
    {
        var notice = cluster.Records.Schedule[machine.Hostname] = new MaintenanceNotice(++_revision, window, isDown);
        foreach (var info in cluster.Records.Slaves.Select(id => cluster.Records.Registry.Slaves[id].Info))
        {
            if (info.Hostname == machine.Hostname)
                Order(cluster.Silos.Serving(info.Id!.Value), grain => grain.SetMaintenance(info, notice));
        }
    }

    private void SetActive(SlaveId agent, bool isActive)
    {
        _ = isActive ? cluster.Records.Deactivated.Remove(agent) : cluster.Records.Deactivated.Add(agent);
        Order(cluster.Silos.Allocator(), allocator => allocator.RefreshOrders());
    }
}
