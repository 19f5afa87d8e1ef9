using System.Text;
using MesosOrleans.Protocol;
using MesosOrleans.Values;
using MesosOrleans.Wire;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Xunit;
using static MesosOrleans.Tests.Unit.Reservations.OperationScene;

namespace MesosOrleans.Tests.Unit.Reservations;

public sealed class ResourceIdentityTests
{
    private static readonly Reservation Labelled = Eng with { Labels = [new("b", "2"), new("a", null)] };
    private static readonly Resource Mount = Resource.Scalar("disk", 10_000).WithSource(new(DiskSourceType.Mount, "/mnt"));
    private static readonly Resource Refined = Space.Reserve(new("eng/web"));

    private static readonly Resource[] Distinct =
    [
        Space.Unreserve(), Resource.Scalar("disk", 10_000, "eng"), Space, Space.Unreserve().Reserve(new("eng", "bob")), Refined,
        Space.Unreserve().Reserve(Labelled), Mount, Mount.WithSource(new(DiskSourceType.Path, "/mnt")), Data, SharedData,
        Space.AsVolume("s", "data"),
    ];

    private static readonly Resources All = Resources.Of(Distinct);

    [Fact]
    public void Only_entries_of_one_identity_add_up_or_contain_each_other()
    {
        Assert.Equal((Distinct.Length, true), (All.Entries.Length, All.IsCanonical));
        Assert.Equal(Resources.Parse($"disk:{10 * Distinct.Length}"), All.Flatten());
        Assert.All(Distinct.Select(entry => Resources.Of(entry)), one =>
        {
            Assert.Equal((true, false), (All.Contains(one), (All - one).Contains(one)));
            Assert.Equal((All, All, one), (All + one - one, All - one + one, All.Intersect(one)));
        });
    }

    [Fact]
    public void Fractions_add_up_exactly_and_labels_keep_their_order_without_being_compared_by_it()
    {
        var tenth = Resources.Parse("cpus:0.1");

        var sum = tenth.Reserve(Labelled) + (tenth + tenth).Reserve(Eng with { Labels = [.. Labelled.Labels.Reverse()] });

        Assert.Equal("cpus(eng, dynamic by ann, {b: 2, a: }):0.3", sum.ToString());
    }

    [Fact]
    public void Volumes_and_mount_disks_are_taken_whole_and_only_by_name()
    {
        Assert.All([Mount, Data, SharedData], whole => Assert.False(All.Contains(Resources.Of(whole.WithMilli(1)))));
        Assert.Null(Resources.Of(Mount, Data).Find(Resources.Parse("disk:10"), "eng"));
        Assert.Equal(Cpu, (Cpu + Whole).Find(Cpu.Flatten(), "eng"));
        Assert.Throws<ArgumentException>(() => OfferOperation.Create(Data, Data));
    }

    [Fact]
    public void Roles_and_capabilities_decide_what_may_be_offered()
    {
        Assert.Equal((All, All.Unreserved), (All.AllocatableTo("eng/web"), All.AllocatableTo("engine")));
        Assert.Equal(All - Resources.Of(Refined), All.AllocatableTo("eng"));
        Assert.Equal(All - Resources.Of(Refined, SharedData), All.VisibleTo(ResourceFeatures.Reservations));
        Assert.Equal(Resources.Parse("disk:10;disk(eng):10"), All.VisibleTo(ResourceFeatures.None));
    }

    [Fact]
    public void Every_kind_survives_each_wire_format()
    {
        using var services = new ServiceCollection().AddSerializer().BuildServiceProvider();
        var (orleans, codec) = (services.GetRequiredService<Serializer<Resources>>(), ResourceMessageCodec.Instance);

        Assert.Equal(All + All, orleans.Deserialize(orleans.SerializeToArray(All + All)));
        Assert.All(Enum.GetValues<ResourceFormat>(), format => Assert.All(Distinct, entry =>
        {
            var message = ResourceMessage.Of(entry, format);
            Assert.Equal(entry, codec.FromJson(codec.ToJson(message, Dialect.V1), Dialect.V1).ToResource());
            Assert.Equal(entry, codec.FromProtobuf(codec.ToProtobuf(message, Dialect.V0), Dialect.V0).ToResource());
        }));
    }

    [Fact]
    public void Both_spellings_of_a_reservation_are_read_and_must_agree()
    {
        const string Old = """ "role":"eng","reservation":{"principal":"ann"} """;
        const string New = """ "reservations":[{"type":"DYNAMIC","role":"eng","principal":"ann"}] """;

        Assert.All([Old, New, $"{Old},{New}"], fields => Assert.Equal(Space, Read(fields)));
        Assert.Throws<MessageException>(() => Read($"\"role\":\"ads\",{New}"));
        Assert.Throws<MessageException>(() => Read($"\"role\":\"eng\",\"reservation\":{{}},{New}"));

        static Resource Read(string fields) => ResourceMessageCodec.Instance.FromJson(
            Encoding.UTF8.GetBytes($$"""{"name":"disk","type":"SCALAR","scalar":{"value":10},{{fields}} }"""), Dialect.V1).ToResource();
    }
}
