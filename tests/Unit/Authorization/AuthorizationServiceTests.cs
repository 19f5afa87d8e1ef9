using MesosOrleans.Authorization;
using MesosOrleans.Tests.Unit.Storage;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MesosOrleans.Tests.Unit.Authorization;

/// <summary>The last verdict is remembered, for the other tasks of a batch.</summary>
public sealed class AuthorizationServiceTests
{
    private readonly FakeTimeProvider _time = new();

    [Theory]
    [InlineData("bob", "guest")]
    [InlineData(null, "guest")]
    [InlineData("ann", "root")]
    public void What_one_may_do_is_not_thereby_allowed_to_the_next_who_asks(string? principal, string user)
    {
        var service = Service(OnlyAsGuest("ann"));

        Assert.True(service.Allows(AclAction.RunTasks, "ann", "guest"));
        Assert.False(service.Allows(AclAction.RunTasks, principal, user));
    }

    [Fact]
    public void The_same_question_is_answered_by_the_new_rules_when_the_file_has_changed()
    {
        using var file = new TemporaryFile("acls.json");
        File.WriteAllText(file.Path, OnlyAsGuest("ann"));
        var service = Service(file.Path);
        Assert.True(service.Allows(AclAction.RunTasks, "ann", "guest"));

        File.WriteAllText(file.Path, OnlyAsGuest("robert"));
        _time.Advance(TimeSpan.FromMinutes(1));

        Assert.False(service.Allows(AclAction.RunTasks, "ann", "guest"));
    }

    [Theory]
    [InlineData("http_get", "ips", "urls", true)]
    [InlineData("get_endpoints", "principals", "paths", true)]
    [InlineData("change_endpoints", "principals", "paths", false)]
    public void Rules_about_HTTP_load_without_HTTP_authentication(string action, string subject, string target, bool mayChange)
    {
        var acls = $$$"""{"{{{action}}}": [{"{{{subject}}}": {"type": "NONE"}, "{{{target}}}": {"type": "ANY"}}]}""";

        var service = new AuthorizationService(acls, _time, NullLogger<AuthorizationService>.Instance, authenticatesHttp: false);

        Assert.Equal(mayChange, service.Allows(AclAction.ChangeEndpoints, "ann", "/master/api/v1"));
    }

    private static string OnlyAsGuest(string principal) =>
        $$$"""{"permissive": false, "run_tasks": [{"principals": {"values": ["{{{principal}}}"]}, "users": {"values": ["guest"]}}]}""";

    private AuthorizationService Service(string acls) => new(acls, _time, NullLogger<AuthorizationService>.Instance);
}
