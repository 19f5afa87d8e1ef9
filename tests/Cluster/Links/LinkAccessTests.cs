using System.Net;
using System.Net.WebSockets;
using MesosOrleans.Authentication;
using MesosOrleans.Connection;
using MesosOrleans.Links;
using MesosOrleans.Protocol;
using MesosOrleans.Sessions;
using MesosOrleans.Tests.Support;
using MesosOrleans.Values;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Links;

/// <summary>Who may make the calls of an agent.</summary>
[Collection(SharedGuardedCluster.Name)]
public sealed class LinkAccessTests(GuardedCluster guarded)
{
    private static readonly SlaveInfo Machine = new() { Hostname = "linked", Resources = Resources.Parse("cpus:0.001;mem:1") };

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string Master => guarded.Cluster.Master;

    [Fact]
    public async Task A_link_without_a_login_can_do_nothing()
    {
        var slave = await RealSlave();
        await using var link = await Connect(null);
        var calls = link.Calls;
        Func<Task>[] attempts =
        [
            () => calls.Admit(Guid.NewGuid(), Machine),
            () => calls.Register(new() { Info = Machine with { Id = slave } }),
            () => calls.Confirm(slave, Epoch.None),
            () => calls.Report(slave, Epoch.None, new(Guid.NewGuid(), 0, [])),
            () => calls.Unregister(slave, Epoch.None),
            () => calls.ReportMachine(slave, Epoch.None, new()),
            () => calls.ShareMemory(slave, Epoch.None, []),
            () => calls.PullRoutes(slave, Epoch.None, new(default, [], false, []), null!),
            () => calls.AuthorizeExec(slave, new() { User = "root" }),
            () => calls.IsDriver(slave, new("f"), "pid", "source", key: null),
        ];

        foreach (var attempt in attempts)
        {
            await Assert.ThrowsAsync<NotAuthenticatedException>(attempt);
        }

        await Assert.ThrowsAsync<LinkException>(() => link.Link!.Channel.Call(LinkProtocol.CheckIn, "{}"));
    }

    [Fact, Trait("Invariant", "12 one user cannot stop another")]
    public async Task Another_principal_cannot_take_over_an_agent_and_another_agent_cannot_move_its_session()
    {
        await using var framework = await TestFramework.Subscribe(Master, options: new() { Credential = GuardedCluster.Ada });
        var offer = await framework.Offer();
        await using var bob = await Connect(GuardedCluster.Bob);
        await using var otherAgent = await Connect(GuardedCluster.Agents);
        otherAgent.Link!.Claim = otherAgent.Link.Claim with { Number = long.MaxValue };

        Assert.Equal(Receipt.UnknownSession, await otherAgent.Calls.Confirm(offer.SlaveId, offer.SlaveEpoch));
        await Assert.ThrowsAsync<NotAuthorizedException>(() => bob.Calls.Confirm(offer.SlaveId, offer.SlaveEpoch));
        await Assert.ThrowsAsync<NotAuthorizedException>(() => bob.Calls.Unregister(offer.SlaveId, offer.SlaveEpoch));
        await Assert.ThrowsAsync<NotAuthorizedException>(() => bob.Calls.Register(new() { Info = Machine with { Id = offer.SlaveId } }));
    }

    [Fact]
    public async Task A_wrong_secret_is_refused_and_a_right_one_is_not_taken_in_the_clear()
    {
        var refusal = await Assert.ThrowsAsync<NotAuthenticatedException>(() => Connect(new("nobody-known", "guess")));
        await using var link = await Connect(null);

        var reply = await link.Link!.Channel.Call(LinkProtocol.ShowSecret, new("agents", GuardedCluster.Agents.Secret));

        Assert.Equal("Master refused authentication of principal nobody-known", refusal.Message);
        Assert.IsType<AuthenticationReply.Error>(reply);
        await Assert.ThrowsAsync<NotAuthenticatedException>(() => link.Calls.Admit(Guid.NewGuid(), Machine));
    }

    [Fact]
    public async Task A_link_takes_no_large_frame_and_no_other_token_before_its_login()
    {
        await using var link = await Connect(null);
        var channel = link.Link!.Channel;

        Assert.False(await channel.Call(LinkProtocol.Resume, await guarded.Session(GuardedCluster.Ada)));
        await Assert.ThrowsAsync<LinkException>(() => channel.Call(LinkProtocol.Resume, new string('x', 3 << 20)));
        Assert.NotNull(channel.CloseReason);
    }

    [Fact]
    public async Task A_client_cannot_pass_its_call_off_as_a_relayed_one()
    {
        var slave = await RealSlave();
        await using var connection = await MasterConnection.Connect(Master, cancel: Cancel);

        RequestContext.Set("mesos.relayed", GuardedCluster.Agents.Principal);

        await Assert.ThrowsAsync<NotSupportedException>(() => connection.Client.Slave(slave).Confirm(Epoch.None));
    }

    [Fact]
    public async Task The_gateway_refuses_even_an_agent_with_the_right_login_and_names_the_link()
    {
        await using var connection = await MasterConnection.Connect(Master, new() { Credential = GuardedCluster.Agents }, Cancel);

        // An agent would end its tasks after a NotAuthorizedException.
        var refusal = await Assert.ThrowsAsync<NotSupportedException>(() => connection.Client.Registrar().Admit(Guid.NewGuid(), Machine));

        Assert.Contains("/master/link", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_changed_secret_serves_a_running_agent_across_links_but_admits_none_and_a_deleted_one_closes_the_link()
    {
        var others = await File.ReadAllTextAsync(guarded.Credentials, Cancel);
        var passing = new Credential("linking", "first");
        try
        {
            await File.WriteAllTextAsync(guarded.Credentials, $"{others}linking first\n", Cancel);
            await Eventually.Holds("the principal is known", async () =>
                await Record.ExceptionAsync(() => guarded.Session(passing)) is null);
            await using var link = await Connect(passing);
            var first = link.Link!;

            await File.WriteAllTextAsync(guarded.Credentials, $"{others}linking second\n", Cancel);
            await Eventually.Holds("the secret has changed", async () =>
                await Record.ExceptionAsync(() => guarded.Session(passing with { Secret = "second" })) is null);
            await Assert.ThrowsAsync<NotAuthenticatedException>(() => first.Admit(Guid.NewGuid(), Machine));
            Assert.Equal(Receipt.UnknownSession, await first.Confirm(new SlaveId("unknown"), Epoch.None));

            first.Channel.Close("the test breaks it");
            await Eventually.Holds("the agent has another link", () => link.Link != first);
            var second = link.Link!;
            await Assert.ThrowsAsync<NotAuthenticatedException>(() => second.Admit(Guid.NewGuid(), Machine));
            Assert.Equal(Receipt.UnknownSession, await second.Confirm(new SlaveId("unknown"), Epoch.None));

            await File.WriteAllTextAsync(guarded.Credentials, others, Cancel);
            await Eventually.Holds("the link is closed", () => !second.IsOpen);
        }
        finally
        {
            await File.WriteAllTextAsync(guarded.Credentials, others, Cancel);
        }
    }

    [Fact]
    public async Task A_web_page_and_a_plain_request_get_no_link()
    {
        using var page = new ClientWebSocket();
        page.Options.CollectHttpResponseDetails = true;
        page.Options.SetRequestHeader("Origin", $"http://{Master}");
        using var http = new HttpClient();

        await Assert.ThrowsAsync<WebSocketException>(() => page.ConnectAsync(new($"ws://{Master}/master/link"), Cancel));
        using var answer = await http.GetAsync(new Uri($"http://{Master}/master/link"), Cancel);

        Assert.Equal(HttpStatusCode.Forbidden, page.HttpStatusCode);
        Assert.Equal(HttpStatusCode.UpgradeRequired, answer.StatusCode);
        Assert.Equal("No link: this route takes only the WebSockets of agents.\n", await answer.Content.ReadAsStringAsync(Cancel));
    }

    private async Task<SlaveId> RealSlave()
    {
        var slaves = await guarded.Cluster.Slaves();
        return new((string)slaves[0]!["id"]!);
    }

    private Task<AgentLink> Connect(Credential? credential) => AgentLink.Open(Master, new() { Credential = credential }, cancel: Cancel);
}
