using MesosOrleans.Protocol;
using MesosOrleans.Reservations;
using MesosOrleans.Values;
using Xunit;
using static MesosOrleans.Protocol.OfferOperation;
using static MesosOrleans.Tests.Unit.Reservations.OperationScene;

namespace MesosOrleans.Tests.Unit.Reservations;

public sealed class OperationValidationTests
{
    private static readonly Resources Free = Cpu.Flatten();
    private static readonly Resources Ads = Free.Reserve(new("ads", "bob"));
    private static readonly Resource OnMount = Data.WithSource(new(DiskSourceType.Mount, "/mnt"));
    private static readonly Resources Mount = Resources.Of(OnMount.WithoutVolume().Unreserve());

    private static readonly (OfferOperation Operation, string Rule)[] Invalid =
    [
        (Reserve(default), "names no resources"),
        (Reserve(Cpu - (Cpu + Cpu)), "amount above 0"),
        (Reserve(Resources.Parse("cpus(eng):1")), "cpus(eng):1: It is not dynamically reserved"),
        (Reserve(Free.Reserve(new("*", "ann"))), "Role '*'"),
        (Reserve(Free.Reserve(new("eng"))), "principal 'ann', but names none"),
        (Reserve(Ads), "principal 'ann', but names 'bob'"),
        (Reserve(Cpu.Reserve(new("engine", "ann"))), "not a refinement of 'eng'"),
        (Reserve(Cpu.Reserve(new("eng/web") { Type = ReservationType.Static })), "must be DYNAMIC"),
        (Reserve(Resources.Of(Data).Reserve(new("eng/web", "ann"))), "volume cannot be changed"),
        (Reserve(Cpu + Cpu) with { Source = Ads }, "must equal those of 'source'"),
        (Reserve(Cpu + Cpu) with { Source = Ads + Free }, "reserved alike"),
        (Reserve(Cpu) with { Source = Cpu }, "already has"),
        (Reserve(Cpu) with { Source = Resources.Parse("cpus(ads):1") }, "static reservation"),
        (ReserveApart(Resources.Parse("ports:[1-5]"), Resources.Parse("ports:[5-9]")), "also names [5-5]"),
        (ReserveApart(Resources.Parse("cards:{a,b}"), Resources.Parse("cards:{b}")), "also names {b}"),
        (ReserveApart(Mount, Mount), "cannot be divided"),
        (Create(OnMount, OnMount.AsVolume("w", "data", "ann")), "cannot be divided"),
        (Unreserve(Free), "not dynamically reserved"),
        (Unreserve(Resources.Of(Data)), "destroy the persistent volume first"),
        (Create(Space), "not a persistent volume"),
        (Create(Data.Unreserve()), "from unreserved resources"),
        (Create(Cpu.Entries[0].AsVolume("v", "data", "ann")), "named disk"),
        (Create(Space.AsVolume("v", "data")), "names none"),
        (Create(Data.MountedAt("data", VolumeMode.Ro)), "read-only"),
        (Create(Data.WithDisk(Data.Disk! with { Volume = null }, false)), "Expecting 'volume'"),
        (Create(Data.WithDisk(Data.Disk with { Volume = Data.Disk.Volume! with { HostPath = "/h" } }, false)), "'host_path'"),
        .. new[] { "", "..", "a/b", "a\\b", "a\n", new('é', 128) }
            .Select(id => (Create(Space.AsVolume(id, "d", "ann")), "persistence ID")),
        .. new[] { "", ".", "/data", "a/../b" }.Select(path => (Create(Data.MountedAt(path)), "'container_path'")),
        (Destroy(Space), "not a persistent volume"),
        (GrowVolume(Data, Space.WithMilli(0)), "'addition'"),
        (GrowVolume(Data, Space.Unreserve()), "'addition'"),
        (GrowVolume(SharedData, Space), "shared volume"),
        (ShrinkVolume(OnMount, 1), "MOUNT"),
        (ShrinkVolume(Data, 0), "'subtract'"),
        (ShrinkVolume(Data, 10), "'subtract'"),
    ];

    [Fact]
    public void A_refusal_names_the_rule() =>
        Assert.All(Invalid, row => Assert.Contains(row.Rule, OperationValidation.Validate(row.Operation, "ann"), StringComparison.Ordinal));

    [Fact]
    public void A_caller_without_a_principal_may_name_any_or_none()
    {
        Assert.Null(OperationValidation.Validate(Reserve(Ads + Free.Reserve(new("eng"))), null));
        Assert.Null(OperationValidation.Validate(Create(OnMount, Resource.Scalar("disk", 1, "ads").AsVolume("a#b", "var/db")), null));
    }

    [Fact]
    public void A_framework_needs_the_role_of_the_offer_and_the_capabilities()
    {
        var plain = new FrameworkInfo { Name = "f" };
        var able = plain with { Capabilities = [new(FrameworkCapabilityType.ReservationRefinement)] };
        var refine = Reserve(Cpu.Reserve(new("eng/web")));

        Assert.Null(OperationValidation.ValidateForFramework(refine, able, "eng/web"));
        Assert.NotNull(OperationValidation.ValidateForFramework(refine, able, "eng"));
        Assert.NotNull(OperationValidation.ValidateForFramework(refine, plain, "eng/web"));
        Assert.NotNull(OperationValidation.ValidateForFramework(Create(SharedData), able, "eng"));
        Assert.NotNull(OperationValidation.ValidateForFramework(Reserve(Cpu) with { Source = Ads }, able, "eng"));
    }

    [Fact]
    public void Each_operation_asks_its_acl_and_one_denial_refuses_all_of_it()
    {
        var move = Reserve(Cpu.Reserve(new("eng/web"))) with { Source = Cpu.Reserve(new("eng/db", "bob")) };
        var asked = new HashSet<string>();

        Assert.All([move, Unreserve(Cpu), Create(Data), Destroy(Data), ShrinkVolume(Data, 1)], operation =>
            Assert.Null(OperationAuthorization.Denial(operation, "ann", (action, target) => asked.Add($"{action} {target}"))));

        Assert.Equal(
            [
                "unreserve_resources bob", "reserve_resources eng/web", "unreserve_resources ann", "create_volumes eng",
                "destroy_volumes ann", "resize_volumes eng",
            ],
            asked);
        Assert.NotNull(OperationAuthorization.Denial(Reserve(Cpu + Ads), null, (_, role) => role == "ads"));
    }

    [Fact]
    public void One_operation_may_give_separate_ports_and_disks_to_several_reservations()
    {
        var otherMount = Mount.Select(disk => disk.WithSource(new(DiskSourceType.Mount, "/other")));
        var reserve = ReserveApart(Resources.Parse("cpus:1;ports:[1-4]") + Mount, Resources.Parse("cpus:1;ports:[5-9]") + otherMount);

        Assert.Null(OperationValidation.Validate(reserve, "ann"));
    }

    private static OfferOperation ReserveApart(Resources first, Resources second) =>
        Reserve(first.Reserve(Eng) + second.Reserve(Eng with { Labels = [new("app", "db")] }));
}
