using MesosOrleans.Http;
using Xunit;

namespace MesosOrleans.Tests.Unit.Http;

/// <summary>What becomes of a request, by what the endpoint says and by who asks.</summary>
public sealed class HttpDoorTests
{
    public static TheoryData<HttpAccess?, HttpVerdict, HttpVerdict, HttpVerdict> Table => new()
    {
        // The rule, and what nobody, who may read, and who may change get.
        { HttpAccess.Open, HttpVerdict.Open, HttpVerdict.Open, HttpVerdict.Open },
        { HttpAccess.Read, HttpVerdict.Unknown, HttpVerdict.Open, HttpVerdict.Open },
        { HttpAccess.Change, HttpVerdict.Unknown, HttpVerdict.NotAllowed, HttpVerdict.Open },
        { HttpAccess.Known, HttpVerdict.Unknown, HttpVerdict.Open, HttpVerdict.Open },
        { null, HttpVerdict.Closed, HttpVerdict.Closed, HttpVerdict.Closed },
    };

    [Theory, MemberData(nameof(Table))]
    public void Default_is_closed_and_each_rule_lets_through_whom_it_names(HttpAccess? rule, HttpVerdict nobody, HttpVerdict reader, HttpVerdict admin)
    {
        Assert.Equal(nobody, HttpDoor.Judge(true, rule, () => false, null, _ => throw new InvalidOperationException("nobody may nothing")));
        Assert.Equal(reader, HttpDoor.Judge(true, rule, () => false, "bob", access => access is HttpAccess.Read));
        Assert.Equal(admin, HttpDoor.Judge(true, rule, () => false, "ada", _ => true));
    }

    [Theory, MemberData(nameof(Table))]
    public void What_a_foreign_page_sends_is_refused_whoever_looks_at_it(HttpAccess? rule, HttpVerdict nobody, HttpVerdict reader, HttpVerdict admin)
    {
        var expected = nobody is HttpVerdict.Unknown ? HttpVerdict.Foreign : nobody;
        Assert.Equal((expected, true), (HttpDoor.Judge(true, rule, () => true, "ada", _ => true), reader >= HttpVerdict.Open && admin >= HttpVerdict.Open));
    }

    [Theory, InlineData(HttpAccess.Open), InlineData(HttpAccess.Read), InlineData(HttpAccess.Change), InlineData(null)]
    public void Where_HTTP_is_not_authenticated_everybody_is_answered(HttpAccess? rule) =>
        Assert.Equal(HttpVerdict.Open, HttpDoor.Judge(false, rule, () => true, null, _ => false));

    [Fact]
    public void What_wants_a_principal_wants_one_everywhere()
    {
        Assert.Equal(HttpVerdict.Unknown, HttpDoor.Judge(false, HttpAccess.Known, () => false, null, _ => true));
        Assert.Equal(HttpVerdict.Foreign, HttpDoor.Judge(false, HttpAccess.Known, () => true, "ada", _ => true));
        Assert.Equal(HttpVerdict.Open, HttpDoor.Judge(false, HttpAccess.Known, () => false, "ada", _ => false));
    }

    [Theory]
    [InlineData(null, null, null, false, false)]
    [InlineData("http://silo:5050", null, null, true, false)]
    [InlineData("http://silo:5051", null, null, false, true)]
    [InlineData("http://elsewhere", null, null, false, true)]
    [InlineData("null", null, null, false, true)]
    [InlineData(null, "same-origin", "cors", true, false)]
    [InlineData(null, "none", "navigate", true, false)]
    [InlineData(null, "cross-site", "no-cors", false, true)]
    [InlineData(null, "same-site", "no-cors", false, true)]
    [InlineData(null, "cross-site", "navigate", false, false)]
    [InlineData(null, "cross-site", "navigate", true, true)]
    public void A_browser_says_when_another_page_has_made_it_ask(string? origin, string? site, string? mode, bool changes, bool expected) =>
        Assert.Equal(expected, ForeignPage.Sent("silo:5050", origin, site, mode, changes));

    [Theory, InlineData("xn--bcher-kva.test"), InlineData("mesos.xn--p1ai:5050")]
    public void A_page_at_an_international_name_is_not_foreign_to_itself(string host)
    {
        var decoded = Microsoft.AspNetCore.Http.HostString.FromUriComponent(host).Value;

        Assert.False(ForeignPage.Sent(decoded, $"https://{host}", "same-origin", "cors", changes: true));
    }

    [Fact]
    public void A_table_has_an_entry_or_a_family_or_nothing()
    {
        var rules = new RouteRules(new Dictionary<string, HttpAccess> { ["/ui"] = HttpAccess.Read, ["/ui/*"] = HttpAccess.Change, ["/ui/login"] = HttpAccess.Open });

        Assert.Equal(
            [HttpAccess.Read, HttpAccess.Open, HttpAccess.Change, HttpAccess.Change, null, null, null],
            new[] { "/ui", "/ui/login", "ui/site.js", "/ui/login/more", "/uix", "/", null }.Select(rules.Find));
    }
}
