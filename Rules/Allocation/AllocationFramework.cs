using MesosOrleans.Values;

namespace MesosOrleans.Allocation;

/// <summary>
/// The account of a framework in one of its roles. It may be older and younger than the framework's place in the role: a ledger can speak of one that has not reported yet, and of one that has ended or has given up the role.
/// </summary>
internal sealed class AllocationFramework
{
    internal AllocationFramework(FrameworkRole holder, AllocationRole role, DrfPool pool)
    {
        Holder = holder;
        Role = role;
        Client = new DrfClient<AllocationFramework>(pool, this, holder.FrameworkId.Value);
    }

    public FrameworkRole Holder { get; }

    public AllocationRole Role { get; }

    /// <summary>The framework says that it has the role. Then the account stays, though nothing is held.</summary>
    public bool IsReported { get; set; }

    /// <summary>Is in its role's order.</summary>
    public bool Active => Client.Sorter is not null;

    public bool Checkpoint { get; set; }

    public AgentRestrictions Accepts { get; set; }

    public ResourceFeatures Features { get; set; }

    /// <inheritdoc cref="FrameworkReport.TakesRemainders"/>
    public bool TakesRemainders
    {
        get;
        set
        {
            Role.RemainderTakers += (value ? 1 : 0) - (field ? 1 : 0);
            field = value;
        }
    }

    /// <summary><see cref="SilentFrameworks"/> keeps offers from the framework.</summary>
    public bool IsPaused { get; set; }

    public DateTimeOffset TimedOutAt { get; set; }

    public bool WasOfferedSinceTimeout { get; set; }

    /// <summary>How many entries of ledgers and proposals name it; at 0 one that is not reported can be forgotten.</summary>
    public int Mentions { get; private set; }

    /// <summary>Holds what it holds on all slaves, with what is proposed.</summary>
    public DrfClient<AllocationFramework> Client { get; }

    /// <summary>Where it has filters.</summary>
    public HashSet<AllocationSlave> RefusedOn { get; } = [];

    public void Allocate(Resources resources)
    {
        Mentions++;
        WasOfferedSinceTimeout = true;
        Client.Allocate(resources);
        Role.Change(resources, static (client, changed) => client.Allocate(changed));
    }

    public void Hold(Resources resources)
    {
        Mentions++;
        resources = DrfPool.Condense(resources);
        Client.Hold(resources);
        Role.Change(resources, static (client, changed) => client.Hold(changed));
    }

    public void Release(Resources resources)
    {
        Mentions--;
        resources = DrfPool.Condense(resources);
        Client.Release(resources);
        Role.Change(resources, static (client, changed) => client.Release(changed));
    }

    /// <summary>Joins the role's order; counts its allocations from 0 (rule 7.6).</summary>
    public void Activate()
    {
        Client.ResetAllocations();
        Role.Frameworks.Add(Client);
    }

    public void Deactivate() => Role.Frameworks.Remove(Client);
}
