using MesosOrleans.Authorization;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MesosOrleans.Tests.Unit.Authorization;

public sealed class EndpointAliasesTests
{
    [Theory, InlineData("/files/read"), InlineData("/files/read.json")]
    public void A_rule_about_one_spelling_of_a_files_endpoint_holds_for_both(string path)
    {
        const string Rules = """
            {"get_endpoints": [
              {"principals": {"values": ["ada"]}, "paths": {"values": ["/files/read"]}},
              {"principals": {"type": "NONE"}, "paths": {"values": ["/files/read.json"]}}]}
            """;
        var service = new AuthorizationService(Rules, TimeProvider.System, NullLogger<AuthorizationService>.Instance);

        Assert.True(service.AllowsEndpoint("ada", path));
        Assert.False(service.AllowsEndpoint("bob", path));
        Assert.True(service.AllowsEndpoint("bob", "/files/browse"));
    }
}
