using System.Reflection;
using System.Runtime.CompilerServices;
using CsCheck;
using MesosOrleans.Values;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Xunit;

namespace MesosOrleans.Tests.Unit.Values;

public sealed class ValueSerializationTests : IDisposable
{
    private readonly ServiceProvider _services = new ServiceCollection().AddSerializer().BuildServiceProvider();

    [Fact]
    public void Resources_survive_the_wire_in_canonical_form() => Arbitrary.Resources.Sample(resources =>
    {
        var back = RoundTrip(resources);

        Assert.Equal(resources, back);
        Assert.Equal(resources.GetHashCode(), back.GetHashCode());
        Assert.Equal(Resources.Of(back.Entries), back);
        Assert.Equal(resources + resources, back + back);
    });

    [Fact]
    public void Many_resources_in_one_message_are_not_taken_for_each_other() => Arbitrary.Resources.Array[0, 300].Sample(some =>
    {
        Resources[] twice = [.. some, .. some];

        Assert.Equal(twice, RoundTrip(twice));
        Assert.Equal(twice.Cast<object>(), RoundTrip(twice.Cast<object>().ToArray()));
    });

    [Theory, InlineData("cpus:1;mem:32"), InlineData("cpus:1;ports:[1-2]"), InlineData("cpus(web):1")]
    public void What_many_tasks_ask_for_is_written_once(string text)
    {
        int Bytes(int count) => _services.GetRequiredService<Serializer>().SerializeToArray(Enumerable.Repeat(Resources.Parse(text), count).ToArray()).Length;

        Assert.InRange(Bytes(51) - Bytes(1), 50, 100);
    }

    [Fact]
    public void Values_that_share_their_ports_keep_their_own_numbers()
    {
        var (ports, cpus) = (Resources.Parse("ports:[1-2]"), Resources.Parse("cpus:1"));
        Resources[] sent = [ports, ports + cpus, ports, ports + cpus + cpus];

        Assert.Equal(sent, RoundTrip(sent));
    }

    /// <summary>Else a few bytes would make a gateway copy a long list again and again.</summary>
    [Fact]
    public void A_list_that_a_stranger_refers_to_again_is_not_taken_apart_again()
    {
        var list = Resources.AsOthers([Resource.Scalar("cpus", 1), Resource.Scalar("gpus", 1)]);

        var arrived = RoundTrip<Resources[]>([list, list + Resources.Parse("mem:1"), list]);

        Assert.Equal((true, false), (arrived[0].IsCanonical, arrived[2].IsCanonical));
    }

    [Fact]
    public void Negative_scalars_survive_the_wire()
    {
        var rest = Resources.Parse("cpus:1") - Resources.Parse("cpus:3");

        Assert.Equal(-2000, RoundTrip(rest).Milli("cpus"));
    }

    /// <summary>Entries that are not sorted, or there twice, would pass for less than they are.</summary>
    [Fact]
    public void Resources_that_nobody_of_ours_has_written_are_known_after_the_wire()
    {
        var (cpus, mem) = (Resource.Scalar("cpus", 8000), Resource.Scalar("mem", 1));
        string[] unsorted = ["b", "a"];
        Assert.True(RoundTrip(Forged(cpus, mem)).IsCanonical);

        Assert.All(
            [[cpus, null!], [cpus, Resource.OfRanges("ports", (Ranges)RuntimeHelpers.GetUninitializedObject(typeof(Ranges)))], [cpus, cpus], [mem, cpus], [Resource.Scalar("cpus", 0)], [Resource.OfRanges("ports", Forged<Ranges>(new ValueRange[] { new(1, 5), new(3, 4) }))], [Resource.OfSet("disks", Forged<SetValue>(unsorted))]],
            (Resource[] entries) => Assert.False(RoundTrip(Forged(entries)).IsCanonical));
    }

    private static Resources Forged(params Resource[] entries) => Resources.AsListed(entries);

    private static T Forged<T>(Array values) =>
        (T)typeof(T).GetConstructor(BindingFlags.NonPublic | BindingFlags.Instance, [values.GetType()])!.Invoke([values]);

    [Fact]
    public void Attributes_survive_the_wire_in_their_order()
    {
        var attributes = Attributes.Parse("rack:b12;cold:-5;ports:[1-5,7-9];rack:a");

        Assert.Equal(attributes, RoundTrip(attributes));
        Assert.Equal(Attributes.Empty, RoundTrip(Attributes.Empty));
    }

    [Fact]
    public void Values_are_shared_not_copied_within_a_silo()
    {
        var copier = _services.GetRequiredService<DeepCopier>();
        var resources = Resources.Parse("cpus:1;ports:[1-2];disks:{a}");
        var attributes = Attributes.Parse("rack:a");

        Assert.Same(resources.Others[0], copier.Copy(resources).Others[0]);
        Assert.Same(attributes, copier.Copy(attributes));
        Assert.Same(resources.Others[0], copier.Copy(resources.Others[0]));
    }

    public void Dispose() => _services.Dispose();

    private T RoundTrip<T>(T value)
    {
        var serializer = _services.GetRequiredService<Serializer>();
        return Assert.IsType<T>(serializer.Deserialize<T>(serializer.SerializeToArray(value)));
    }
}
