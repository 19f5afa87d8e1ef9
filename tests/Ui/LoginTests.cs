using MesosOrleans.Authentication;
using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;
using MesosOrleans.Tests.Support;
using Microsoft.Playwright;
using Xunit;

namespace MesosOrleans.Tests.Ui;

/// <summary>What people see of a cluster that wants to know them.</summary>
[Collection(WatchedClusterGroup.Name)]
public sealed class LoginTests(WatchedCluster watched) : IAsyncLifetime
{
    private const string Rules = """
        {
          "change_endpoints": [{"principals": {"values": ["bob"]}, "paths": {"type": "NONE"}}],
          "kill_tasks": [{"principals": {"values": ["eve"]}, "framework_principals": {"type": "NONE"}}]
        }
        """;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mesos-test-");
    private TestCluster _cluster = null!;
    private TestFramework _framework = null!;

    private string Credentials => Path.Combine(_folder.FullName, "credentials");

    private string TaskPage => $"/ui/tasks/{_framework.Scheduler.FrameworkId}/web";

    public async ValueTask InitializeAsync()
    {
        await File.WriteAllTextAsync(Credentials, "ada a-s3cret\nbob b-s3cret\neve e-s3cret\nagents g-s3cret\n");
        var agent = Path.Combine(_folder.FullName, "agent");
        await File.WriteAllTextAsync(agent, "agents g-s3cret");
        _cluster = await TestCluster.Start(
            0, "--authenticate", "--authenticate_slaves", "--authenticate_http", $"--credentials={Credentials}", $"--acls={Rules}", "--allocation_interval=200ms", "--cluster=guarded");
        await _cluster.StartAgent($"--credential={agent}", "--authenticate_http");
        _framework = await TestFramework.Subscribe(
            _cluster.Master, new FrameworkInfo { Name = "shop", FailoverTimeout = 600 }, new SchedulerOptions { Credential = new Credential("ada", "a-s3cret") });
        await _framework.Launch(TestFramework.Command("web", "echo hello from web; exec sleep 1000"));
        await _framework.Reaches("web", TaskState.Running);
    }

    public async ValueTask DisposeAsync()
    {
        if (_framework is not null)
        {
            await _framework.DisposeAsync();
        }

        if (_cluster is not null)
        {
            await _cluster.DisposeAsync();
        }

        _folder.Delete(recursive: true);
    }

    [Fact]
    public async Task Each_sees_what_the_rules_let_them_do_and_nobody_sees_anything()
    {
        await using var reader = await LogIn("bob", "b-s3cret");
        await Window.Sees(reader.Page.GetByText("bob"));
        await Window.SeesNo(Kill(reader));
        await reader.Reads("exec sleep 1000");
        // The silo reads the sandbox with a pass that it makes for who looks.
        await reader.Go($"{TaskPage}?view=file&path=stdout");
        await reader.ReadsInFile("hello from web");

        await using var refused = await LogIn("eve", "e-s3cret");
        await AskToKill(refused);
        await Window.Sees(refused.Page.GetByText("not authorized").Or(refused.Page.GetByText("may not")));
        Assert.Empty(_framework.EndsOf("web"));

        await using var admin = await LogIn("ada", "a-s3cret");
        await AskToKill(admin);
        Assert.Equal(TaskState.Killed, (await _framework.Reaches("web", TaskState.Killed)).State);

        await admin.Page.GetByRole(AriaRole.Button, new() { Name = "Log out" }).ClickAsync();
        await Window.Sees(admin.Page.GetByLabel("Secret"));
        await admin.Page.GotoAsync("/ui/slaves");
        await Window.Sees(admin.Page.GetByLabel("Secret"));

        // A page that is open ends with its principal.
        await File.WriteAllTextAsync(Credentials, "ada a-s3cret\nagents g-s3cret\n");
        await Window.Sees(reader.Page.GetByLabel("Secret"));
    }

    [Fact]
    public async Task A_page_whose_login_has_ended_waits_for_a_slow_reload()
    {
        await using var window = await LogIn("bob", "b-s3cret");
        var (reloads, polls) = (0, 0);
        var answer = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        // The reload gets its answer only after the old page has had several chances to start another one.
        window.Page.Request += (_, request) =>
        {
            if (request.Url.EndsWith("/master/health", StringComparison.Ordinal) && Interlocked.Increment(ref polls) == 6)
                answer.SetResult();
        };
        await window.Page.RouteAsync($"**{TaskPage}", async route =>
        {
            Interlocked.Increment(ref reloads);
            await answer.Task;
            await route.ContinueAsync();
        });

        await File.WriteAllTextAsync(Credentials, "ada a-s3cret\nagents g-s3cret\n");

        await Window.Sees(window.Page.GetByLabel("Secret"));
        Assert.Equal(1, reloads);
    }

    private async Task<Window> LogIn(string principal, string secret)
    {
        var window = await watched.Open(_cluster);
        await window.Page.GotoAsync(TaskPage);
        await window.Page.GetByLabel("Principal").FillAsync(principal);
        await window.Page.GetByLabel("Secret").FillAsync(secret);
        await window.Picture("login");
        await window.Page.GetByRole(AriaRole.Button, new() { Name = "Log in" }).ClickAsync();
        await window.Live();
        Assert.EndsWith(TaskPage, window.Page.Url, StringComparison.Ordinal);
        return window;
    }

    private static ILocator Kill(Window window) => window.Page.GetByRole(AriaRole.Button, new() { Name = "Kill", Exact = true });

    private static async Task AskToKill(Window window)
    {
        await Kill(window).ClickAsync();
        await window.Page.GetByRole(AriaRole.Button, new() { Name = "Kill the task" }).ClickAsync();
    }
}
