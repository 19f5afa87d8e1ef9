using System.Collections.Immutable;
using System.Globalization;
using MesosOrleans.Allocation;
using MesosOrleans.Protocol;
using MesosOrleans.Quota;
using MesosOrleans.Slaves;
using MesosOrleans.Values;
using Xunit;

namespace MesosOrleans.Tests.Unit.Quota;

/// <summary>An allocator with real slave ledgers. Each role has one framework of the same name.</summary>
internal sealed class QuotaScene
{
    private readonly Dictionary<string, (SlaveLedger Ledger, Guid Activation)> _slaves = [];
    private int _offerCount;

    public QuotaScene() => Intake = new AllocatorIntake(Allocator);

    public HierarchicalAllocator Allocator { get; } =
        new(new AllocatorSettings(new Dictionary<string, double> { ["*"] = 1 }, TimeSpan.FromSeconds(1)) { ImplicitRoles = true });

    public AllocatorIntake Intake { get; }

    public DateTimeOffset Now { get; set; } = DateTimeOffset.UnixEpoch;

    public Dictionary<OfferId, OfferProposal> Offers { get; } = [];

    public static RoleQuota QuotaOf(string guarantee = "", string limit = "") =>
        new() { Guarantees = Amounts(guarantee), Limits = Amounts(limit) };

    public static ImmutableDictionary<string, double> Amounts(string text) => text.Split(';', StringSplitOptions.RemoveEmptyEntries)
        .Select(item => item.Split(':'))
        .ToImmutableDictionary(item => item[0], item => double.Parse(item[1], CultureInfo.InvariantCulture));

    public void Quota(string role, string guarantee = "", string limit = "") =>
        Allocator.SetQuotas(QuotaRules.Apply(Allocator.Quotas, new([new(role, QuotaOf(guarantee, limit))])));

    public void Framework(string role, ResourceFeatures features = ResourceFeatures.All) =>
        Allocator.SetFramework(new(role), [(role, true)], false, features);

    public void Frameworks(params string[] roles) => Array.ForEach(roles, role => Framework(role));

    /// <summary>Adds the slaves s0, s1 and so on.</summary>
    public void Slaves(int count, string each = "cpus:4;mem:400")
    {
        for (var i = 0; i < count; i++)
        {
            Slave($"s{i}", Resources.Parse(each));
        }
    }

    /// <summary>A slave registers, or registers again without its offers.</summary>
    public void Slave(string name, Resources total, params (string Role, Resources Resources)[] used)
    {
        Offers.Where(offer => offer.Value.SlaveId.Value == name).ToList().ForEach(offer => Offers.Remove(offer.Key));
        var ledger = (_slaves[name] = (new SlaveLedger(), Guid.NewGuid())).Ledger;
        ledger.Reset(total);
        Array.ForEach(used, use => ledger.Use(new(new(use.Role), use.Role), use.Resources));
        Report(name);
    }

    /// <summary>Allocates until nothing more is proposed, and returns all that the role's framework is offered.</summary>
    public Resources Offered(string role)
    {
        for (var round = 0; Allocator.Allocate(Now) is { Count: > 0 } proposals; round++)
        {
            Assert.True(round < 100, "the allocator never stops proposing");
            foreach (var proposal in proposals)
            {
                var id = new OfferId($"{_offerCount++}");
                Assert.True(_slaves[proposal.SlaveId.Value].Ledger.TryOffer(id, proposal.Holder, proposal.Resources));
                Offers.Add(id, proposal);
            }

            proposals.Select(proposal => proposal.SlaveId.Value).Distinct().ToList().ForEach(Report);
        }

        return Offers.Values.Where(offer => offer.Holder.Role == role).Aggregate(Resources.Empty, (sum, offer) => sum + offer.Resources);
    }

    public double[] Cpus(params string[] roles) => [.. roles.Select(role => Offered(role).Cpus)];

    public void Decline(string role) => Answer(role, (ledger, offer) => ledger.Refuse(offer.Holder, offer.Resources, 3600, 0));

    public void Launch(string role) => Answer(role, (ledger, offer) => ledger.Use(offer.Holder, offer.Resources));

    public void TimeOut(OfferId id)
    {
        var slave = Offers[id].SlaveId.Value;
        Offers.Remove(id);
        _slaves[slave].Ledger.TimeOut(id);
        Report(slave);
    }

    public void Decline(OfferId id)
    {
        var chosen = Offers[id];
        End(offer => offer == chosen, (ledger, offer) => ledger.Refuse(offer.Holder, offer.Resources, 3600, 0));
    }

    /// <summary>Carries out the allocator's plan, and returns the number of slaves in it.</summary>
    public int Rescind()
    {
        var plan = Allocator.PlanRescinds();
        End(offer => plan.Contains(offer.SlaveId), (_, _) => { });
        return plan.Count;
    }

    private void Answer(string role, Action<SlaveLedger, OfferProposal> answer)
    {
        Offered(role);
        End(offer => offer.Holder.Role == role, answer);
    }

    private void End(Predicate<OfferProposal> isChosen, Action<SlaveLedger, OfferProposal> then)
    {
        foreach (var (id, offer) in Offers.Where(offer => isChosen(offer.Value)).ToArray())
        {
            var ledger = _slaves[offer.SlaveId.Value].Ledger;
            Offers.Remove(id);
            ledger.Take(id);
            then(ledger, offer);
            Report(offer.SlaveId.Value);
        }
    }

    private void Report(string name)
    {
        var (ledger, activation) = _slaves[name];
        Intake.Take(ledger.Report(new(name), activation, !ledger.Total.IsEmpty, true), Now);
    }
}
