using MesosOrleans.Failover;
using MesosOrleans.Protocol;
using MesosOrleans.Sessions;
using MesosOrleans.Tests.Unit.Slaves;
using Xunit;

namespace MesosOrleans.Tests.Unit.Failover;

public sealed class SlaveCensusTests
{
    private static readonly FrameworkId Ann = ASlave.Ann, Bob = ASlave.Bob;
    private static readonly SlaveId One = new("S-1"), Two = new("S-2");

    private readonly SlaveCensus _census = new(Guid.NewGuid);
    private DateTimeOffset _now = DateTimeOffset.UnixEpoch;

    [Fact]
    public void Frameworks_share_a_round_and_each_reads_its_own_slaves_and_the_unreachable_ones()
    {
        var (ann, bob) = (Read(Ann), Read(Bob));
        Pass(slave => slave == One ? new(CensusState.Confirmed, [Ann]) : CensusAnswer.AskDirectly);

        Assert.Equal([One, Two], Read(Ann, ann).Slaves);
        Assert.Equal([Two], Read(Bob, bob).Slaves);
        Assert.True(Read(Bob, bob).IsComplete);
        Assert.False(_census.TryBeginPass(_now.AddSeconds(5)));
    }

    [Fact]
    public void Only_an_absent_agent_is_asked_again_and_the_search_waits_for_it()
    {
        var page = Read(Ann);
        Pass(slave => slave == One ? new(CensusState.Confirmed, [Ann]) : CensusAnswer.Pending);
        page = Read(Ann, page);
        Assert.Equal((One, false), (Assert.Single(page.Slaves), page.IsComplete));

        Assert.Equal([Two], Pass(_ => new(CensusState.Confirmed, [Ann])));
        page = Read(Ann, page);
        Assert.Equal((Two, true), (Assert.Single(page.Slaves), page.IsComplete));
    }

    [Fact]
    public void A_search_that_begins_during_a_round_needs_the_next_one()
    {
        Read(Ann);
        CensusPage? late = null;
        Pass(_ =>
        {
            late ??= Read(Bob);
            return new(CensusState.Confirmed, []);
        });

        Assert.False(Read(Bob, late).IsComplete);
        Assert.Equal(2, Pass(_ => new(CensusState.Confirmed, [])).Length);
        Assert.True(Read(Bob, late).IsComplete);
    }

    [Fact]
    public void A_slave_names_tasks_and_offers_and_needs_its_agents_confirmation_for_each_round()
    {
        var slave = ASlave.Registered().Launch(Ann, "t");
        slave.Offer(Bob, "cpus:1;mem:32");
        var round = new Epoch(Guid.NewGuid(), 1);
        var answer = slave.Machine.AnswerCensus(round, out var needsPing);
        Assert.Equal([Ann, Bob], answer.Frameworks);
        Assert.Equal((CensusState.Pending, true), (answer.State, needsPing));

        slave.Machine.Back(slave.Machine.Questions);
        Assert.Equal(CensusState.Confirmed, slave.Machine.AnswerCensus(round, out _).State);
        Assert.Equal(CensusState.Pending, slave.Machine.AnswerCensus(round with { Number = 2 }, out _).State);
    }

    private CensusPage Read(FrameworkId framework, CensusPage? last = null) => _census.Read(framework, last?.Next ?? default, _now);

    private SlaveId[] Pass(Func<SlaveId, CensusAnswer> answer)
    {
        Assert.True(_census.TryBeginPass(_now = _now.AddSeconds(1)));
        if (_census.NeedsRegistry)
        {
            _census.BeginRound([One, Two]);
        }

        var asked = _census.Pending();
        Array.ForEach(asked, slave => _census.Record(slave, answer(slave)));
        _census.EndPass(_now);
        return asked;
    }
}
