using System.Net;
using MesosOrleans.Silo.Membership;
using Orleans.Configuration;
using Xunit;

namespace MesosOrleans.Tests.Unit.Membership;

public sealed class DeathVoteTests
{
    private const int Voter = 0, Suspect = 1, Third = 2;

    private static readonly DateTime Now = new(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc);
    private static readonly ClusterMembershipOptions Options = new() { NumVotesForDeathDeclaration = 2, DeathVoteExpirationTimeout = TimeSpan.FromMinutes(2) };

    [Theory, InlineData(3), InlineData(4), InlineData(9)]
    public void One_of_three_or_more_only_votes(int silos) => Assert.Equal(DeathVerdict.Vote, Judge(Members(silos)));

    [Theory, InlineData(3), InlineData(9)]
    public void The_second_voter_declares(int silos) => Assert.Equal(DeathVerdict.Declare, Judge(Voted(Members(silos), Third, TimeSpan.FromSeconds(119))));

    [Fact]
    public void One_of_two_declares_alone() => Assert.Equal(DeathVerdict.Declare, Judge(Members(2)));

    [Fact]
    public void Silos_that_are_dead_are_no_members()
    {
        var members = Members(3);
        members[Third].Status = SiloStatus.Dead;

        Assert.Equal(DeathVerdict.Declare, Judge(members));
    }

    [Fact]
    public void Nobody_votes_twice() => Assert.Equal(DeathVerdict.Leave, Judge(Voted(Members(3), Voter, TimeSpan.Zero)));

    [Theory, InlineData(Voter), InlineData(Third)]
    public void A_vote_that_has_expired_is_none(int whose) => Assert.Equal(DeathVerdict.Vote, Judge(Voted(Members(3), whose, TimeSpan.FromMinutes(2))));

    [Theory]
    [InlineData(Suspect, SiloStatus.ShuttingDown), InlineData(Suspect, SiloStatus.Dead), InlineData(Suspect, SiloStatus.Joining)]
    [InlineData(Voter, SiloStatus.ShuttingDown), InlineData(Voter, SiloStatus.Dead), InlineData(Voter, SiloStatus.Joining)]
    public void Only_an_active_member_votes_and_only_on_another(int who, SiloStatus status)
    {
        var members = Voted(Members(4), Third, TimeSpan.Zero);
        members[who].Status = status;

        Assert.Equal(DeathVerdict.Leave, Judge(members));
    }

    private static DeathVerdict Judge(MembershipEntry[] members) => DeathVote.Judge(members, members[Voter].SiloAddress, members[Suspect].SiloAddress, Now, Options);

    private static MembershipEntry[] Members(int count) =>
        [.. Enumerable.Range(1, count).Select(port => new MembershipEntry { SiloAddress = SiloAddress.New(IPAddress.Loopback, port, 1), Status = SiloStatus.Active })];

    private static MembershipEntry[] Voted(MembershipEntry[] members, int who, TimeSpan ago)
    {
        members[Suspect].AddSuspector(members[who].SiloAddress, Now - ago);
        return members;
    }
}
