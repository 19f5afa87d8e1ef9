using MesosOrleans.Protocol;
using MesosOrleans.Sessions;

namespace MesosOrleans.Frameworks;

/// <summary>The calls that other principals make about the framework.</summary>
internal sealed partial class FrameworkGrain
{
    Task<bool> IInternalFrameworkGrain.IsDriver(string pid, string source, string? key) =>
        Task.FromResult(_state.State.Driver is { } driver && (key is null ? driver.IsSender(pid, source) : driver.HasKey(key)));

    Task<string?> IInternalFrameworkGrain.HiddenBy(TaskSummary task, string principal) =>
        Task.FromResult(_access.HiddenBy(task, principal));

    Task IInternalFrameworkGrain.DemandKill(TaskId task, string? asker)
    {
        _access.DemandKill(Machine.Find(task), asker);
        return Task.CompletedTask;
    }

    public Task<bool> KillTask(TaskId task, string? asker)
    {
        _access.DemandKill(Machine.Find(task), asker);
        var policy = new KillPolicy { Reason = $"by {asker ?? "a user without a login"}, on request" };
        var known = Machine.Find(task) is { State: var state } && !state.IsTerminal() && Machine.Kill(task, null, policy, Now, Effects);
        CarryOut();
        return Task.FromResult(known);
    }

    public async Task<Receipt> Shutdown(string? asker)
    {
        _access.DemandShutdown(asker);
        if (FrameworkTenure.HasEnded(_state.State))
        {
            return Receipt.Gone;
        }

        _instruments.UnregisterFramework.Add(1);
        await End(asker is null ? "an operator asked for it in the web UI" : $"principal {asker} asked for it");
        return Receipt.Taken;
    }
}
