using MesosOrleans.Allocation;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Unit.Quota;
using MesosOrleans.Tests.Unit.Slaves;
using MesosOrleans.Values;
using Xunit;

namespace MesosOrleans.Tests.Unit.Allocation;

public sealed class StarvationTests
{
    private const string Web = "eng/web";

    private readonly QuotaScene _scene = new();
    private readonly Dictionary<OfferId, DateTimeOffset> _deadlines = [];

    [Theory]
    [InlineData(1, Web, 2), InlineData(5, Web, 2), InlineData(5, Web, 60), InlineData(5, "eng/other", 60), InlineData(3, "ads", 2)]
    public void Hung_frameworks_cannot_keep_an_agent_or_a_quota_from_one_with_a_larger_share(int count, string role, int timeout)
    {
        _scene.Quota("eng", limit: "cpus:8");
        Slave("full", "cpus:4;mem:400", used: "cpus:4;mem:400");
        for (var i = 0; i < count; i++)
        {
            Subscribe($"hung{i}", role);
            Slave($"small{i}", "cpus:1;mem:100");
            Run(1, timeout, _ => false);
        }

        Slave("large", "cpus:4;mem:400");
        Subscribe(Web, Web);

        Assert.True(Run(20 * (timeout + 5), timeout, offer => IsOfWeb(offer) && offer.Resources.Cpus == 4));
    }

    [Fact]
    public void A_framework_that_has_recovered_gets_ahead_of_one_that_still_hangs()
    {
        Slave("s", "cpus:4;mem:400", used: "cpus:1;mem:100");
        Subscribe("hung", Web);
        Subscribe(Web, Web);
        Assert.True(Run(10, 2, IsOfWeb));
        _scene.TimeOut(_scene.Offers.Keys.Single());

        Assert.Equal(_scene.Now.AddSeconds(5), _scene.Allocator.NextWake);
        Assert.True(Run(30, 2, IsOfWeb));
    }

    [Fact]
    public void A_framework_is_paused_only_beside_another_and_until_it_revives()
    {
        Slave("s", "cpus(eng/web):4;mem(eng/web):400");
        Subscribe(Web, Web);
        _scene.Offered(Web);
        _scene.TimeOut(_scene.Offers.Keys.Single());
        Assert.False(_scene.Offered(Web).IsEmpty);

        Subscribe("other", "ads");
        _scene.TimeOut(_scene.Offers.Keys.Single());
        Assert.True(_scene.Offered(Web).IsEmpty);

        _scene.Allocator.Revive(new(new(Web), Web));
        Assert.False(_scene.Offered(Web).IsEmpty);
    }

    [Fact]
    public void A_framework_that_answers_between_its_timeouts_does_not_keep_another_paused()
    {
        Slave("s", "cpus(eng/web):4;mem(eng/web):400");
        Subscribe(Web, Web);
        Subscribe("sloppy", "ads");
        _scene.Allocator.RecordTimeout(new(new(Web), Web), _scene.Now);

        _scene.Allocator.RecordTimeout(new(new("sloppy"), "ads"), _scene.Now += TimeSpan.FromSeconds(5));
        _scene.Allocator.Revive(new(new("sloppy"), "ads"));

        Assert.False(_scene.Offered(Web).IsEmpty);
    }

    [Fact]
    public void A_slave_reports_a_timeout_once_and_a_used_up_offer_by_its_deadline()
    {
        var slave = ASlave.Registered();
        var (ignored, used) = (slave.Offer(ASlave.Ann, "cpus:1;mem:32"), slave.Offer(ASlave.Bob, "cpus:1;mem:32"));
        slave.Step(effects => slave.Machine.Rescind(ignored.Id, effects));
        Assert.Equal(ASlave.Ann, Assert.Single(slave.Machine.ReportLedger().TimedOut).FrameworkId);

        slave.Accept(ASlave.Bob, used, ASlave.Task("t")).Step(effects => slave.Machine.Rescind(used.Id, effects));
        Assert.False(slave.Machine.IsLedgerTold);
        Assert.Empty(slave.Machine.ReportLedger().TimedOut);
    }

    [Theory]
    [InlineData("cpus:1.001;mem:101", "gpus:1", "cpus:0.001;mem:1")]
    [InlineData("cpus:4;mem:400", "cpus:1.001;mem:101", "cpus:0.001;mem:1")]
    [InlineData("cpus:4;mem:400;cpus(eng/web):0.001;mem(eng/web):1", "cpus:1;mem:100", "cpus(eng/web):0.001;mem(eng/web):1")]
    public void Only_services_are_offered_the_last_remainder(string total, string limit, string remainder)
    {
        _scene.Quota(Web, limit: limit);
        Slave("s", total, used: "cpus:1;mem:100");
        Subscribe("other", Web);
        Assert.True(_scene.Offered(Web).IsEmpty);

        Subscribe(Web, Web, takesRemainders: true);
        Assert.Equal(Resources.Parse(remainder), _scene.Offered(Web));
        Assert.True(IsOfWeb(_scene.Offers.Values.Single()));
    }

    [Fact]
    public void A_declined_cut_does_not_hide_the_resources_behind_it()
    {
        _scene.Quota(Web, limit: "cpus:1;mem:100");
        Slave("s", "cpus:4;mem:400;cpus(eng):4;mem(eng):400");
        Subscribe(Web, Web, takesRemainders: true);

        _scene.Decline(Web);
        Assert.Equal(Resources.Parse("cpus:1;mem:100"), _scene.Offered(Web));
        _scene.Decline(Web);
        Assert.True(_scene.Offered(Web).IsEmpty);
    }

    [Fact]
    public void Parts_of_a_quota_that_are_declined_together_come_back_as_one_offer()
    {
        _scene.Quota(Web, limit: "cpus:1");
        Slave("small", "cpus:0.5;mem:100");
        _scene.Slaves(10);
        Subscribe(Web, Web, takesRemainders: true);
        _scene.Offered(Web);

        foreach (var id in _scene.Offers.Keys.ToList())
        {
            _scene.Decline(id);
            _scene.Offered(Web);
        }

        Assert.Equal(1, Assert.Single(_scene.Offers).Value.Resources.Cpus);
    }

    private static bool IsOfWeb(OfferProposal offer) => offer.Holder.FrameworkId.Value == Web;

    private void Slave(string name, string total, string? used = null) =>
        _scene.Slave(name, Resources.Parse(total), used is null ? [] : [(Web, Resources.Parse(used))]);

    private void Subscribe(string id, string role, bool takesRemainders = false) => _scene.Intake.Take(new FrameworkReport
    {
        FrameworkId = new(id),
        Roles = [new(role, true)],
        Checkpoint = false,
        Features = ResourceFeatures.All,
        TakesRemainders = takesRemainders,
    });

    /// <summary>Runs until an offer fits. The framework <see cref="Web"/> declines its other offers, and the rest never answer.</summary>
    private bool Run(int seconds, int timeout, Func<OfferProposal, bool> fits)
    {
        for (var end = _scene.Now.AddSeconds(seconds); _scene.Now < end; _scene.Now += TimeSpan.FromSeconds(0.25))
        {
            _scene.Offered(Web);
            if (_scene.Offers.Values.Any(fits))
            {
                return true;
            }

            foreach (var (id, offer) in _scene.Offers.ToList().Where(pair => _scene.Offers.ContainsKey(pair.Key)))
            {
                _deadlines.TryAdd(id, _scene.Now.AddSeconds(timeout));
                if (IsOfWeb(offer))
                {
                    _scene.Decline(id);
                }
                else if (_deadlines[id] <= _scene.Now)
                {
                    _scene.TimeOut(id);
                }
            }
        }

        return false;
    }
}
