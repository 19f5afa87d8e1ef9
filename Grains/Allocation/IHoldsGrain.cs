namespace MesosOrleans.Allocation;

/// <summary>Lets the service scheduler tell the allocator that the stored holds have changed.</summary>
[Alias("mesos.IHoldsGrain")]
internal interface IHoldsGrain : IGrainWithStringKey
{
    /// <summary>Returns the orders once they are in force, and other frameworks' offers of newly held room are rescinded.</summary>
    [Alias("RefreshHolds")]
    Task<AllocationOrders> RefreshHolds();
}
