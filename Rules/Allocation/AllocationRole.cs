using MesosOrleans.Quota;
using MesosOrleans.Values;

namespace MesosOrleans.Allocation;

/// <summary>A role: its place among its siblings, the order of its children, and the order of its active frameworks.</summary>
internal sealed class AllocationRole
{
    private readonly DrfPool _pool;

    /// <summary>Stands for the role's own frameworks in <see cref="Children"/>, with weight 1, as in Mesos.</summary>
    private DrfClient<AllocationRole>? _own;

    internal AllocationRole(DrfPool pool, string name, double weight, AllocationRole? parent = null)
    {
        _pool = pool;
        Name = name;
        Parent = parent;
        Client = new DrfClient<AllocationRole>(pool, this, name, weight);
        Frameworks = new DrfSorter<AllocationFramework>(pool);
    }

    public string Name { get; }

    public AllocationRole? Parent { get; }

    /// <summary>Holds the sum of what the frameworks of the role and its descendants hold, active or not.</summary>
    public DrfClient<AllocationRole> Client { get; }

    /// <summary>The children and the role itself. Null without children.</summary>
    public DrfSorter<AllocationRole>? Children { get; private set; }

    public DrfSorter<AllocationFramework> Frameworks { get; }

    /// <summary>The account that its use is charged to. Null while no role has quota.</summary>
    public QuotaAccount? Quota { get; set; }

    /// <summary>Its accounts, active or not.</summary>
    public int AccountCount { get; set; }

    /// <summary>How many of its active frameworks have <see cref="AllocationFramework.TakesRemainders"/>.</summary>
    public int RemainderTakers { get; set; }

    /// <summary>Active offer filters of the role's frameworks.</summary>
    public int FilterCount { get; set; }

    /// <summary>Joins its siblings' order.</summary>
    public void Attach(DrfSorter<AllocationRole> topLevel)
    {
        if (Parent is { Children: null })
        {
            Parent.Children = new DrfSorter<AllocationRole>(_pool);
            Parent.Children.Add(Parent._own = Parent.Client.CopyHoldings());
        }

        (Parent?.Children ?? topLevel).Add(Client);
    }

    public void Detach()
    {
        Client.Sorter!.Remove(Client);
        if (Parent is { Children.Count: 1 })
        {
            (Parent.Children, Parent._own) = (null, null);
        }
    }

    /// <summary>Applies a change in what a framework of this role holds to every share that includes it.</summary>
    public void Change(Resources resources, Action<DrfClient<AllocationRole>, Resources> change)
    {
        if (_own is not null)
        {
            change(_own, resources);
        }

        for (var role = this; role is not null; role = role.Parent)
        {
            change(role.Client, resources);
        }
    }
}
