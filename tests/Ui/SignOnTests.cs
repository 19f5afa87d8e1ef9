using System.Text.Json.Nodes;
using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Support.Commands;
using Microsoft.Playwright;
using Xunit;

namespace MesosOrleans.Tests.Ui;

/// <summary>Single sign-on of a cluster from <c>mesos init</c>, with a browser and npm's <c>oidc-provider</c>.</summary>
[Collection(WatchedClusterGroup.Name)]
public sealed class SignOnTests(WatchedCluster watched) : IAsyncDisposable
{
    private const string Secret = "#s3cret +with:odd%letters";

    private readonly Operator _mesos = new();
    private readonly int _providerPort = FreePorts.Next();
    private TestProgram? _provider;
    private string _origin = "";

    public async ValueTask DisposeAsync()
    {
        if (_provider is not null) await _provider.DisposeAsync();

        await _mesos.DisposeAsync();
    }

    [Fact]
    public async Task People_get_the_rights_of_their_groups_in_the_browser_and_the_terminal()
    {
        var silo = await StartCluster();
        await SetUp();

        // The first tab's login is still open when the second one begins.
        await using var ada = await watched.OpenSecure(_origin);
        await ada.Page.GotoAsync("/ui/jobs");
        await ada.Picture("login-with-provider");
        await ada.Page.GetByText("Use single sign-on").ClickAsync();
        await Window.Sees(ada.Page.GetByLabel("Account"));
        await (await ada.Page.Context.NewPageAsync()).GotoAsync("/ui/login/sso");
        await Enter(ada, "1");
        await ada.Live();
        Assert.Equal($"{_origin}/ui/jobs", ada.Page.Url);
        await Window.Sees(ada.Page.GetByText("sso/ada"));

        await LogInAtTerminal(ada, "ada");
        await ada.Picture("login-code");
        var whoami = await _mesos.Run("whoami", "ada");
        Assert.StartsWith("sso/ada (member; roles shop; Unix users daemon) until", whoami, StringComparison.Ordinal);
        await _mesos.Run("service run --name=web --command='sleep 1000' --no-wait", "ada");
        await _mesos.Run("secret set key", "ada", "x");
        await _mesos.Refused("manage_access", "sso show", "ada");
        await _mesos.Refused("register_frameworks", "secret set key --role=ads", "ada", "x");
        await ada.Go("/ui/services/web");
        await ada.Go("/ui/users");
        await ada.Reads("manage_access");
        await _mesos.Run("team add shop --limit=mem:2048");
        await _mesos.Run("quota set shop/test --limit=mem:512");
        await ada.Go("/ui/teams");
        await ada.Reads("/teams/shop");
        await ada.Reads("shop/test");
        await ada.Picture("teams");
        await AnOperatorSeesTheUsers();
        Assert.Matches("sso/ada .* single sign-on", await _mesos.Run("audit"));

        await RefusalsSayWhy();
        await TheProviderFails(silo, ada);

        await _mesos.Run("sso map /teams/shop --kind=reader");
        Assert.StartsWith("sso/ada (reader)", await _mesos.Run("whoami", "ada"), StringComparison.Ordinal);
        await _mesos.Run("user remove sso/ada");
        await _mesos.Refused("mesos login --sso", "whoami", "ada");

        // The open page goes to the login by itself, which would interrupt the test's next navigation.
        await Window.Sees(ada.Page.GetByLabel("Principal"));

        await _mesos.Run("key rotate");
        await _mesos.Run("sso set --login_lifetime=20secs");
        await LogInAtTerminal(ada, "ada");
        await Eventually.Holds("the login ends", async () => (await _mesos.Try("whoami", "ada")).Code != 0);
        await ada.Page.GotoAsync("/ui/jobs");
        await Window.Sees(ada.Page.GetByLabel("Principal"));
        Assert.DoesNotContain("s3cret", _mesos.Transcript + await _mesos.Run("sso show --json"), StringComparison.Ordinal);
    }

    private async Task AnOperatorSeesTheUsers()
    {
        var login = System.Text.Json.Nodes.JsonNode.Parse(await File.ReadAllTextAsync($"{_mesos.Folder}/admin/mesos/login/credential"))!;
        await using var admin = await watched.OpenSecure(_origin);
        await admin.Page.GotoAsync("/ui/users");
        await admin.Page.GetByLabel("Principal").FillAsync((string)login["principal"]!);
        await admin.Page.GetByLabel("Secret").FillAsync((string)login["secret"]!);
        await admin.Button("Log in").ClickAsync();
        await admin.Reads("sso/ada");
        await admin.Pictures("users");
    }

    private static async Task Enter(Window window, string account)
    {
        await window.Page.GetByLabel("Account").FillAsync(account);
        await window.Button("Continue").ClickAsync();
    }

    private static Task IsTold(Window window, string text) =>
        Assertions.Expect(window.Page.GetByRole(AriaRole.Alert)).ToContainTextAsync(text);

    private async Task<TestProgram> StartCluster()
    {
        await _mesos.Run($"init --work_dir=silo {Operator.OnLoopback()}");
        _origin = $"https://{(await _mesos.Json("cluster list"))[0]!["masters"]}";
        var script = $"{Repository.Root}/deploy/certificates.sh";
        await using var certificates = TestShell.Start("cd $1; $2 tls silo provider 127.0.0.1 localhost", _mesos.Folder, script);
        Assert.True(await certificates.Exit() == 0, certificates.Output);

        // A cookie could not hold all these groups.
        var groups = Enumerable.Range(0, 300).Select(number => (JsonNode)$"department-with-a-long-name-{number}").Append("/teams/shop");
        _mesos.Write("client.secret", Secret + "\r\n");
        _mesos.Write("accounts.json", $$"""
            {
              "1": {"preferred_username": "Ada", "groups": {{new JsonArray([.. groups]).ToJsonString()}} },
              "2": {"preferred_username": "admin", "groups": "/teams/shop"},
              "3": {"preferred_username": "eve", "groups": ["guests"]},
              "4": {"preferred_username": "bob"}
            }
            """);
        await StartProvider();
        return await _mesos.Start("silo --work_dir=silo");
    }

    private async Task StartProvider(string userInfo = "plain")
    {
        _provider = TestProgram.StartCommand(
        [
            "env", $"--chdir={_mesos.Folder}", "node", $"{Repository.Root}/tests/Ui/oidc-provider.mjs",
            $"{Repository.Root}/artifacts/oidc-provider", $"{_providerPort}", $"{_origin}/ui/login/callback", userInfo,
        ]);
        await _provider.Says("provider ready");
    }

    private async Task SetUp()
    {
        var set = "sso set --client_id=mesos --client_secret=wrong --issuer=https://";
        await _mesos.Refused("--provider_ca", $"{set}localhost:{_providerPort}");
        await _mesos.Refused("names the issuer 'https://localhost:", $"{set}127.0.0.1:{_providerPort} --provider_ca=tls/ca.crt");
        var shown = await _mesos.Run($"{set}localhost:{_providerPort}/ --provider_ca=tls/ca.crt --url={_origin}");
        Assert.Contains($"{_origin}/ui/login/callback", shown, StringComparison.Ordinal);
        await _mesos.Run("sso map /teams/shop --roles=shop --unix_users=daemon");

        await using var early = await Begin("1");
        await IsTold(early, "check --client_id and --client_secret");
        await _mesos.Run("sso set --client_secret=file://client.secret");
    }

    private async Task RefusalsSayWhy()
    {
        await using var guest = await Begin("3");
        await IsTold(guest, "None of your groups has rights in this cluster: guests.");
        await guest.Picture("login-refused");
        await using var loner = await Begin("4");
        await IsTold(loner, "names no group of yours in the claim 'groups'");
        await using var cancelled = await Begin("");
        await IsTold(cancelled, "access_denied <b>cancelled</b>");

        // This person has the name of the local operator, and comes by another address than that of --url.
        await using var namesake = await watched.OpenSecure(_origin.Replace("127.0.0.1", "localhost", StringComparison.Ordinal));
        await namesake.Page.GotoAsync("/ui/login/code");
        await Enter(namesake, "2");
        await _mesos.Run("login", "namesake", await namesake.Page.Locator("code").InnerTextAsync());
        Assert.StartsWith("sso/admin (member", await _mesos.Run("whoami", "namesake"), StringComparison.Ordinal);

        await guest.Page.GotoAsync(namesake.Page.Url);
        await IsTold(guest, "begun in another browser");
        await namesake.Page.ReloadAsync();
        await IsTold(namesake, "already used");
    }

    private async Task TheProviderFails(TestProgram silo, Window ada)
    {
        await _provider!.Kill9();
        await _provider.DisposeAsync();
        _provider = null;

        // An open page would reload at some time after the restart, and could interrupt a navigation.
        await ada.Page.GotoAsync("about:blank");
        await Operator.Stop(silo);
        await _mesos.Start("silo --work_dir=silo");
        await _mesos.Run("whoami", "ada");

        await using var admin = await watched.OpenSecure(_origin);
        await admin.Page.GotoAsync("/ui/login/sso");
        await IsTold(admin, "cannot be reached");
        var login = JsonNode.Parse(await File.ReadAllTextAsync($"{_mesos.Folder}/admin/mesos/login/credential"))!;
        await admin.Page.GetByLabel("Principal").FillAsync("admin");
        await admin.Page.GetByLabel("Secret").FillAsync((string)login["secret"]!);
        await admin.Button("Log in").ClickAsync();
        await admin.Live();

        // The provider returns with another signing key, and now signs its UserInfo. A second login does not end the first.
        await StartProvider("signed");
        await ada.Page.GotoAsync("/ui/login/sso");
        await Enter(ada, "1");
        await ada.Live();
        await _mesos.Run("whoami", "ada");
    }

    private async Task<Window> Begin(string account)
    {
        var window = await watched.OpenSecure(_origin);
        await window.Page.GotoAsync("/ui/login/sso");
        await Enter(window, account);
        return window;
    }

    /// <summary>The provider still knows the browser, and asks nothing.</summary>
    private async Task LogInAtTerminal(Window window, string user)
    {
        await using var command = _mesos.Begin($"login --sso --master={new Uri(_origin).Authority}", user);
        await window.Page.GotoAsync(await command.Says("https://"));
        var code = await window.Page.Locator("code").InnerTextAsync();
        await _mesos.Run($"login --sso --master={new Uri(_origin).Authority}", user, code);
    }
}
