namespace MesosOrleans.Allocation;

/// <summary>The operators' orders in grain storage, where silos of format version 1 read and write them.</summary>
[GenerateSerializer, Alias("mesos.AllocationOrdersState")]
public sealed class AllocationOrdersState
{
    [Id(0)]
    public AllocationOrders Orders { get; set; } = new();

    /// <summary>True if this only repeats the log. A silo of format version 1 drops the field when it writes.</summary>
    [Id(1)]
    public bool IsCopy { get; set; }
}
