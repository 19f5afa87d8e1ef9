using CsCheck;
using MesosOrleans.Values;
using Xunit;

namespace MesosOrleans.Tests.Unit.Values;

/// <summary>CPUs, disk and memory are numbers in the struct: cheaper than entries, and in no other way different.</summary>
public sealed class ResourcesNumbersTests
{
    /// <summary>Also where a subtraction has left less than nothing.</summary>
    private static readonly Gen<Resources> Any = Gen.Select(Arbitrary.Resources, Arbitrary.Resources, (a, b) => a - b);

    [Fact]
    public void They_follow_the_rules_of_all_entries() => Gen.Select(Any, Any, Arbitrary.Role).Sample(
        (a, b, role) =>
        {
            Assert.Equal(Renamed(a) + Renamed(b), Renamed(a + b));
            Assert.Equal(Renamed(a) - Renamed(b), Renamed(a - b));
            Assert.Equal(Renamed(a).Contains(Renamed(b)), a.Contains(b));
            Assert.Equal(Renamed(a).Allocatable, Renamed(a.Allocatable));
            Assert.Equal(Renamed(a).ForRole(role), Renamed(a.ForRole(role)));
            Assert.Equal(Renamed(a).Flatten(role), Renamed(a.Flatten(role)));
        },
        iter: 5_000);

    [Fact]
    public void They_are_reckoned_with_without_an_allocation_also_beside_ports()
    {
        var (total, task) = (Resources.Parse("cpus:8;mem:1024;disk:10;ports:[1-9]"), Resources.Parse("cpus:1;mem:32"));
        bool Reckon() => (total - task).Allocatable.Unreserved + task == total && total - (total - task) == task && total.Find(task, "*") == task;
        Assert.True(Reckon());
        var before = GC.GetAllocatedBytesForCurrentThread();

        Reckon();

        Assert.Equal(0, GC.GetAllocatedBytesForCurrentThread() - before);
    }

    private static Resources Renamed(Resources resources) => Resources.Of(
        [.. resources.List.Select(entry => entry.Type == MesosOrleans.Values.ValueType.Scalar ? Resource.Scalar($"other-{entry.Name}", entry.Milli, entry.Role) : entry)]);
}
