using System.Collections.Immutable;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;
using Xunit;

namespace MesosOrleans.Tests.Unit.Registrar;

public sealed class FrameworkAdmissionsTests
{
    private const string Master = "20270101-000000-1-5050-7";

    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch;
    private static readonly FrameworkId Chosen = new("spark-driver");

    private readonly StoredList _list = new();

    [Fact]
    public void A_drawn_id_skips_those_that_are_listed_or_being_written()
    {
        _list.Add(Drawn(0), null);
        var admissions = Activate();
        admissions.Claim(Drawn(1), null, RecordTable.Empty, Now);

        Assert.Equal(new FrameworkAdmission.Admitted(Drawn(2)), admissions.Draw(null, Now));
    }

    [Fact]
    public void The_limit_counts_recovered_ids_and_those_being_written_but_not_failed_or_removed_ones()
    {
        _list.Add(Chosen, "ada");
        var admissions = Activate(limit: 2);
        var writing = Assert.IsType<FrameworkAdmission.Admitted>(admissions.Draw("ada", Now)).Framework;
        Assert.IsType<FrameworkAdmission.Refused>(admissions.Draw("ada", Now));
        Assert.IsType<FrameworkAdmission.Admitted>(admissions.Draw("bob", Now));

        admissions.EndWrite(writing);
        var written = Assert.IsType<FrameworkAdmission.Admitted>(admissions.Draw("ada", Now)).Framework;
        _list.Add(written, "ada");
        admissions.EndWrite(written);
        Assert.IsType<FrameworkAdmission.Refused>(admissions.Claim(new("other"), "ada", RecordTable.Empty, Now));

        admissions.RecordRemoval(Chosen, null);
        Assert.IsType<FrameworkAdmission.Admitted>(admissions.Draw("ada", Now));
    }

    [Fact]
    public void A_listed_id_belongs_to_its_principal_alone()
    {
        _list.Add(Chosen, "ada");
        var admissions = Activate();

        Assert.IsType<FrameworkAdmission.Listed>(admissions.Claim(Chosen, "ada", RecordTable.Empty, Now));
        Assert.IsType<FrameworkAdmission.Refused>(admissions.Claim(Chosen, "bob", RecordTable.Empty, Now));
        Assert.IsType<FrameworkAdmission.Refused>(admissions.Claim(Chosen, null, RecordTable.Empty, Now));
        Assert.False(admissions.IsListedFor(Drawn(1), null));
    }

    [Theory]
    [InlineData("ada")]
    [InlineData(null)]
    public void An_id_that_is_being_written_can_be_claimed_again_only_by_its_claimant(string? claimant)
    {
        var admissions = Activate(limit: 1);
        admissions.Claim(Chosen, claimant, RecordTable.Empty, Now);

        Assert.IsType<FrameworkAdmission.Admitted>(admissions.Claim(Chosen, claimant, RecordTable.Empty, Now));
        Assert.IsType<FrameworkAdmission.Refused>(admissions.Claim(Chosen, "bob", RecordTable.Empty, Now));
    }

    [Fact]
    public void A_repeated_claim_keeps_its_id_and_its_count_when_the_first_write_fails()
    {
        var admissions = Activate(limit: 1);
        admissions.Claim(Chosen, "ada", RecordTable.Empty, Now);
        admissions.Claim(Chosen, "ada", RecordTable.Empty, Now);

        admissions.EndWrite(Chosen);
        Assert.IsType<FrameworkAdmission.Refused>(admissions.Claim(Chosen, "bob", RecordTable.Empty, Now));

        _list.Add(Chosen, "ada");
        admissions.EndWrite(Chosen);
        Assert.IsType<FrameworkAdmission.Refused>(admissions.Draw("ada", Now));
    }

    [Fact]
    public void A_chosen_id_that_has_ended_cannot_be_claimed_again()
    {
        var records = Subscribed(RecordTable.Empty, Chosen);
        records = records.With(PlanRemoval(Chosen, records));

        Assert.Equal(new FrameworkAdmission.Refused(SubscribeAnswer.Removed), Activate().Claim(Chosen, null, records, Now));
        Assert.Empty(PlanRemoval(Chosen, records));
    }

    [Fact]
    public void A_drawn_id_and_one_that_nobody_subscribed_with_leave_no_tombstone()
    {
        var records = Subscribed(RecordTable.Empty, Drawn(1));

        Assert.Empty(records.With(PlanRemoval(Drawn(1), records)).All);
        Assert.Empty(PlanRemoval(Chosen, records));
    }

    [Fact]
    public void The_oldest_tombstones_make_room_for_a_new_one()
    {
        var kind = RecordKinds.EndedFramework.Name;
        var endedAt = Enumerable.Range(0, ChosenIds.MaxTombstones).ToDictionary(i => $"job{i}", i => Now.AddSeconds(i));
        var records = Subscribed(RecordTable.Empty.With(endedAt.Keys.Select(id => new RegistryRecord(kind, id, 1, []))), Chosen);

        records = records.With(FrameworkAdmissions.PlanRemoval(Chosen, records, [1], () => endedAt));

        Assert.Null(records.Find(kind, "job999"));
        Assert.NotNull(records.Find(kind, "job1000"));
        Assert.NotNull(records.Find(kind, Chosen.Value));
    }

    [Fact]
    public void A_recovered_or_new_id_is_overdue_after_ten_minutes_until_its_grain_has_heard_so()
    {
        _list.Add(Chosen, null);
        var admissions = Activate();
        admissions.Draw(null, Now.AddMinutes(1));

        Assert.True(admissions.IsOverdue(Chosen, Now.AddMinutes(10)));
        Assert.False(admissions.IsOverdue(Drawn(0), Now.AddMinutes(10)));
        Assert.True(admissions.IsOverdue(Drawn(0), Now.AddMinutes(11)));
        admissions.StopWaiting(Chosen);
        Assert.False(admissions.IsOverdue(Chosen, Now.AddMinutes(11)));
    }

    [Fact]
    public void The_history_keeps_the_newest_ended_frameworks()
    {
        var admissions = Activate();
        for (var i = 0; i <= FrameworkAdmissions.CompletedMax; i++)
        {
            var view = new FrameworkMachine(Drawn(i), Guid.NewGuid).Describe(new FrameworkInfo { Id = Drawn(i), Name = "ended" });
            admissions.RecordRemoval(Drawn(i), view);
        }

        var expected = Enumerable.Range(1, FrameworkAdmissions.CompletedMax).Select(Drawn);
        Assert.Equal(expected, admissions.Completed.Select(view => view.Info.Id!.Value));
    }

    private static FrameworkId Drawn(int number) => new($"{Master}-{number:D4}");

    private static RecordTable Subscribed(RecordTable records, FrameworkId framework) =>
        records.With([records.Next(RecordKinds.Framework.Name, framework.Value, [])]);

    private static ImmutableArray<RegistryRecord> PlanRemoval(FrameworkId framework, RecordTable records) =>
        FrameworkAdmissions.PlanRemoval(framework, records, [1], () => throw new InvalidOperationException("the tombstones were decoded"));

    private FrameworkAdmissions Activate(int limit = 10) =>
        new(_list, new MasterIdentity(Master), new MasterSettings { MaxOpenPerClient = limit }, Now);

    private sealed class StoredList : IFrameworkList
    {
        private readonly Dictionary<FrameworkId, string> _owners = [];

        public ImmutableArray<FrameworkId> Frameworks { get; private set; } = [];

        public IReadOnlyDictionary<FrameworkId, string> Owners => _owners;

        public void Add(FrameworkId framework, string? owner)
        {
            Frameworks = Frameworks.Add(framework);
            if (owner is not null)
            {
                _owners.Add(framework, owner);
            }
        }
    }
}
