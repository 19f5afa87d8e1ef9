using System.Collections.Immutable;

namespace MesosOrleans.Services;

/// <summary>The hours of one service or job for each day from <c>FirstDay</c> on, which counts from 1970 in UTC.</summary>
[GenerateSerializer, Immutable, Alias("mesos.UsageRecord")]
internal sealed record UsageRecord(
    [property: Id(0)] UsageKey Key, [property: Id(1)] int FirstDay, [property: Id(2)] ImmutableArray<ResourceHours> Days);

/// <summary>What the tasks of one service or job have asked for, times the hours for which they had it.</summary>
[GenerateSerializer, Immutable, Alias("mesos.WorkUsage")]
internal sealed record WorkUsage([property: Id(0)] UsageKey Key, [property: Id(1)] ResourceHours Hours);

/// <summary><c>Name</c> is null for the work of a role that has no record of its own.</summary>
[GenerateSerializer, Immutable, Alias("mesos.UsageKey")]
internal sealed record UsageKey(
    [property: Id(0)] string Role, [property: Id(1)] string? User, [property: Id(2)] bool IsJob, [property: Id(3)] string? Name);

/// <summary>Memory is in GB of 1,024 MB.</summary>
[GenerateSerializer, Immutable, Alias("mesos.ResourceHours")]
internal readonly record struct ResourceHours([property: Id(0)] double Cpus, [property: Id(1)] double Mem, [property: Id(2)] double Gpus)
{
    public static ResourceHours operator +(ResourceHours left, ResourceHours right) =>
        new(left.Cpus + right.Cpus, left.Mem + right.Mem, left.Gpus + right.Gpus);

    public static ResourceHours operator *(ResourceHours one, double factor) => new(one.Cpus * factor, one.Mem * factor, one.Gpus * factor);
}
