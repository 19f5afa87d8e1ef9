using System.Collections.Immutable;
using System.Text;
using MesosOrleans.Operators;
using MesosOrleans.Quota;
using MesosOrleans.Wire;
using Xunit;
using static MesosOrleans.Tests.Unit.Quota.QuotaScene;

namespace MesosOrleans.Tests.Unit.Quota;

public sealed class QuotaRulesTests
{
    private static readonly ImmutableDictionary<string, RoleQuota> Existing =
        [new("eng", QuotaOf("cpus:4", "mem:100")), new("eng/db/eu", QuotaOf("cpus:3")), new("ml", QuotaOf("gpus:9"))];

    private static readonly UsageReport Usage =
        new(new() { ["ads"] = new() { Consumed = new() { ["cpus"] = 2 } } }, new() { ["cpus"] = 10, ["mem"] = 1000 });

    [Theory]
    [InlineData("ads", "cpus:6", "", false, null)]
    [InlineData("ads/eu", "cpus:6.001", "", false, "'cpus:10.001' exceed cluster capacity 'cpus:10'")]
    [InlineData("ads", "cpus:7", "", true, null)]
    [InlineData("ml", "gpus:8", "", false, null)]
    [InlineData("ads", "", "cpus:2", false, null)]
    [InlineData("ads", "", "cpus:1", false, "already consuming 'cpus:2'")]
    [InlineData("ads", "", "cpus:1", true, null)]
    [InlineData("*", "cpus:2", "cpus:1", true, "within role '*' exceed its limit")]
    [InlineData("eng/web", "cpus:1", "", false, null)]
    [InlineData("eng/web", "cpus:2", "", true, "of role 'eng' must cover its children's 'cpus:5'")]
    [InlineData("eng/web", "mem:101", "", true, "within role 'eng' exceed its limit 'mem:100'")]
    [InlineData("eng/../x", "cpus:1", "", true, "is not valid")]
    [InlineData("", "cpus:1", "", true, "is not valid")]
    public void An_update_must_fit_the_tree_and_unless_forced_the_cluster(
        string role, string guarantee, string limit, bool force, string? problem)
    {
        var update = new QuotaUpdate([new(role, QuotaOf(guarantee, limit))], force);
        var refusal = QuotaRules.Validate(Existing, update, Usage, new() { ImplicitRoles = true });
        Assert.Contains(problem ?? "accepted", refusal?.Message ?? "accepted", StringComparison.Ordinal);
    }

    [Fact]
    public void A_role_outside_the_listed_roles_can_lose_its_quota_but_get_none()
    {
        Assert.Null(QuotaRules.Validate(Existing, QuotaRequests.Removal("ml"), Usage, new()));
        Assert.NotNull(QuotaRules.Validate(Existing, new([new("ml", QuotaOf("cpus:1"))]), Usage, new()));
    }

    [Theory, InlineData(-1), InlineData(double.NaN), InlineData(double.PositiveInfinity), InlineData(1.01e12)]
    public void An_amount_out_of_range_is_refused(double amount)
    {
        var update = new UpdateQuotaCall { QuotaConfigs = [new("ads") { Limits = [new("cpus", new(amount))] }] };
        var call = new MasterCall { Type = MasterCallType.UpdateQuota, UpdateQuota = update };
        Assert.Contains("'cpus' is ", Assert.Throws<MessageException>(() => QuotaRequests.Read(call)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "not empty")]
    [InlineData("{CPU},{CPU}", "named twice")]
    [InlineData("""{"name":"zones","type":"SET","set":{"item":["a"]}}""", "not a scalar")]
    [InlineData("""{CPU,"role":"ads"}""", "reservation")]
    [InlineData("""{CPU,"revocable":{}}""", "revocable")]
    public void The_older_request_takes_only_plain_scalars(string resources, string problem)
    {
        var json = $$"""{"role":"ads","guarantee":[{{resources}}]}"""
            .Replace("CPU", """ "name":"cpus","type":"SCALAR","scalar":{"value":1}""", StringComparison.Ordinal);
        var request = QuotaRequestCodec.Instance.FromJson(Encoding.UTF8.GetBytes(json), Dialect.V1);
        Assert.Contains(problem, Assert.Throws<MessageException>(() => QuotaRequests.Read(request)).Message, StringComparison.Ordinal);
    }
}
