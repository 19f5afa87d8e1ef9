using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MesosOrleans.Authentication;
using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster;

/// <summary>Every endpoint that a running silo and a running agent say they have, times everybody who may ask.</summary>
public sealed partial class HttpAccessTests(GuardedCluster guarded) : IClassFixture<GuardedCluster>
{
    private static readonly HttpClient Http = new(new HttpClientHandler { AllowAutoRedirect = false, UseCookies = false }) { Timeout = TimeSpan.FromMinutes(1) };

    private Uri Silo => new($"http://{guarded.Cluster.Master}");

    [Fact]
    public async Task Every_endpoint_of_a_silo_answers_those_whom_its_rule_names_and_nobody_else()
    {
        var routes = (await guarded.Cluster.Get("/master/access.json")).AsArray();
        var ended = await guarded.EndedSession();
        var reader = await guarded.Session(GuardedCluster.Bob);
        (string Name, Func<int, string?> Header, string[] Rules)[] callers =
        [
            ("nobody", _ => null, ["open"]),
            // Each another one: who fails twice waits longer.
            ("a wrong secret", index => BasicHeader.Write(new Credential($"stranger-{index}", "guess")), ["open"]),
            ("a forged session", _ => BearerHeader.Write(Forged()), ["open"]),
            ("an ended session", _ => BearerHeader.Write(ended), ["open"]),
            ("an expired session", _ => BearerHeader.Write(guarded.ExpiredSession), ["open"]),
            ("who may read", _ => BasicHeader.Write(GuardedCluster.Bob), ["open", "read", "known", "framework"]),
            ("who may read, by a session", _ => BearerHeader.Write(reader), ["open", "read", "known", "framework"]),
            ("who may nothing", _ => BasicHeader.Write(GuardedCluster.Agents), ["open", "known", "framework"]),
            ("who may everything", _ => BasicHeader.Write(GuardedCluster.Ada), ["open", "read", "change", "known", "framework"]),
        ];

        await Try(Silo, routes, callers, least: 60);
    }

    [Fact]
    public async Task Every_endpoint_of_an_agent_answers_those_whom_its_rule_names_and_nobody_else()
    {
        var agent = new Uri(await guarded.Cluster.Agents[0].Line("agent ready: "));
        var slave = (string)(await guarded.Cluster.Slaves())[0]!["id"]!;
        var pass = (string)(await guarded.Cluster.Get($"/master/passes?slave={slave}"))["passes"]![slave]!;
        var ada = new AgentReader("ada", SandboxRights.All);
        var other = AgentPass.Make(GuardedCluster.Agents, new SlaveId("another"), ada, DateTimeOffset.UtcNow);
        var expired = AgentPass.Make(GuardedCluster.Agents, new SlaveId(slave), ada, DateTimeOffset.UtcNow - AgentPass.Lifetime);
        var routes = JsonNode.Parse(await (await Ask(new Uri(agent, "/slave(1)/access.json"), "GET", BearerHeader.Write(pass))).Content.ReadAsStringAsync())!.AsArray();
        (string Name, Func<int, string?> Header, string[] Rules)[] callers =
        [
            ("nobody", _ => null, ["open"]),
            ("a wrong secret", _ => BasicHeader.Write(GuardedCluster.Ada with { Secret = "guess" }), ["open"]),
            ("the pass of another agent", _ => BearerHeader.Write(other), ["open"]),
            ("an expired pass", _ => BearerHeader.Write(expired), ["open"]),
            ("a session, which is for silos", _ => BearerHeader.Write(Forged()), ["open"]),
            ("a pass", _ => BearerHeader.Write(pass), ["open", "read"]),
            ("who is in its own list", _ => BasicHeader.Write(GuardedCluster.Ada), ["open", "read", "change"]),
        ];

        await Try(agent, routes, callers, least: 15);
        await guarded.Cluster.Agents[0].Says("Principal ada could not be authenticated over HTTP");
        await guarded.Cluster.Agents[0].Says("Refused: principal ada, action change, object /logging/toggle");
    }

    [Fact]
    public async Task A_sandbox_is_shown_by_its_agent_and_by_the_web_ui_to_those_alone_who_may_read_it()
    {
        await using var framework = await TestFramework.Subscribe(guarded.Cluster.Master, options: new SchedulerOptions { Credential = GuardedCluster.Ada });
        await framework.Launch(TestFramework.Command("writer", "echo written"));
        var slave = (await framework.Reaches("writer", TaskState.Finished)).SlaveId!.Value.Value;
        var id = framework.Scheduler.FrameworkId;
        var agent = new Uri(await guarded.Cluster.Agents[0].Line("agent ready: "));
        foreach (var (reader, may) in new[] { (GuardedCluster.Ada, true), (GuardedCluster.Bob, false) })
        {
            var passes = await Ask(new Uri(Silo, $"/master/passes?slave={slave}"), "GET", BasicHeader.Write(reader));
            var pass = BearerHeader.Write((string)JsonNode.Parse(await passes.Content.ReadAsStringAsync())!["passes"]![slave]!);
            foreach (var question in new[] { "browse.json?path=", "read.json?offset=0&path=", "download.json?path=" })
            {
                var path = $"/slaves/{slave}/frameworks/{id}/executors/writer/runs/latest{(question.StartsWith('b') ? "" : "/stdout")}";
                Assert.Equal(may ? HttpStatusCode.OK : HttpStatusCode.Forbidden, (await Ask(new Uri(agent, $"/files/{question}{path}"), "GET", pass)).StatusCode);
                var later = question.Replace(".json", "", StringComparison.Ordinal) + path[$"/slaves/{slave}".Length..];
                using var answer = await Ask(new Uri(agent, "/files/" + later), "GET", pass);
                Assert.Equal(may ? HttpStatusCode.OK : HttpStatusCode.Forbidden, answer.StatusCode);
            }

            var expected = may ? "written" : "Principal bob may not read the sandboxes of user ";
            await Eventually.Holds($"the web UI, which learns of the task a moment later, answers {expected}", async () =>
            {
                using var page = await Ask(new Uri(Silo, $"/ui/download?framework={id}&task=writer&path=stdout"), "GET", BasicHeader.Write(reader));
                return page.StatusCode == (may ? HttpStatusCode.OK : HttpStatusCode.Forbidden) && (await page.Content.ReadAsStringAsync()).Contains(expected, StringComparison.Ordinal);
            });
        }
    }

    [Fact]
    public async Task Somebody_logs_in_looks_and_logs_out()
    {
        var asked = await Ask(new Uri(Silo, "/ui/slaves?sort=cpus"), "GET", null);
        Assert.Equal((HttpStatusCode.Redirect, "/ui/login?to=%2Fui%2Fslaves%3Fsort%3Dcpus"), (asked.StatusCode, asked.Headers.Location!.ToString()));
        var page = await (await Ask(new Uri(Silo, asked.Headers.Location), "GET", null)).Content.ReadAsStringAsync();
        Assert.Contains("value=\"/ui/slaves?sort=cpus\"", page, StringComparison.Ordinal);

        Assert.Equal(HttpStatusCode.Unauthorized, (await LogIn("ada", "guess", "/ui")).StatusCode);
        Assert.Equal(HttpStatusCode.Forbidden, (await LogIn("ada", GuardedCluster.Ada.Secret, "/ui", "http://elsewhere.example")).StatusCode);
        Assert.Equal("/ui", (await LogIn("ada", GuardedCluster.Ada.Secret, "//elsewhere.example")).Headers.Location!.ToString());
        var entered = await LogIn("ada", GuardedCluster.Ada.Secret, "/ui/slaves");
        Assert.Equal((HttpStatusCode.SeeOther, "/ui/slaves"), (entered.StatusCode, entered.Headers.Location!.ToString()));
        var set = Assert.Single(entered.Headers.GetValues("Set-Cookie"));
        Assert.Contains("httponly", set, StringComparison.OrdinalIgnoreCase);
        Assert.Contains("samesite=lax", set, StringComparison.OrdinalIgnoreCase);

        var cookie = set.Split(';')[0];
        Assert.Equal(HttpStatusCode.OK, (await Ask(new Uri(Silo, "/ui/slaves"), "GET", null, ("Cookie", cookie))).StatusCode);
        Assert.Equal(HttpStatusCode.NoContent, (await Ask(new Uri(Silo, "/ui/session"), "GET", null, ("Cookie", cookie))).StatusCode);
        Assert.Equal(HttpStatusCode.Forbidden, (await Ask(new Uri(Silo, "/ui/slaves"), "GET", null, ("Cookie", cookie), ("Origin", "http://elsewhere.example"))).StatusCode);
        Assert.Equal(HttpStatusCode.Forbidden, (await Ask(new Uri(Silo, "/logging/toggle"), "GET", null, ("Cookie", cookie), ("Sec-Fetch-Site", "cross-site"))).StatusCode);
        Assert.Equal(HttpStatusCode.Unauthorized, (await Ask(new Uri(Silo, "/ui/session"), "GET", null, ("Cookie", cookie[..^4] + "AAAA"))).StatusCode);

        var left = await Ask(new Uri(Silo, "/ui/logout"), "POST", null, ("Cookie", cookie));
        Assert.Contains("expires=Thu, 01 Jan 1970", Assert.Single(left.Headers.GetValues("Set-Cookie")), StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    public async Task The_command_line_shows_its_credential_to_silos_and_a_pass_to_agents()
    {
        var master = $"--master={guarded.Cluster.Master}";
        await using var unknown = TestProgram.Start("Cli", "state", master);
        Assert.Equal(1, await unknown.Exit());
        Assert.Contains("give --credential=PATH", unknown.Errors, StringComparison.Ordinal);

        var path = Path.Combine(guarded.Cluster.Folder, "bob");
        await File.WriteAllTextAsync(path, $"bob {GuardedCluster.Bob.Secret}");
        foreach (var (mode, told) in new[] { (UnixFileMode.None, ""), (UnixFileMode.OtherRead, $"{path}, which holds a secret, can be read by others: its mode should be 0600") })
        {
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | mode);
            await using var shown = TestProgram.Start("Cli", "ps", master, $"--credential={path}");
            Assert.Equal((0, told), (await shown.Exit(), shown.Errors));
        }
    }

    private static async Task Try(Uri process, JsonArray routes, (string Name, Func<int, string?> Header, string[] Rules)[] callers, int least)
    {
        var (tried, allowed, refused) = (0, new List<string>(), new List<string>());
        foreach (var (name, header, rules) in callers)
        {
            var verdicts = await Task.WhenAll(routes.Select(async (route, index) =>
            {
                var path = Parameters().Replace((string)route!["route"]!, "x");
                var method = (string?)route["methods"]!.AsArray().FirstOrDefault() ?? "GET";
                using var answer = await Ask(new Uri(process, "/" + path.TrimStart('/')), method, header(index));
                // Executors have secrets of their own, which their endpoint asks for by itself.
                var isRefused = (answer.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden && !answer.Headers.WwwAuthenticate.ToString().Contains("mesos-agent-executor", StringComparison.Ordinal))
                    || answer.Headers.Location?.ToString().StartsWith("/ui/login?", StringComparison.Ordinal) is true;
                return (What: $"{method} {path} by {name}: {(int)answer.StatusCode}", IsRefused: isRefused, IsRight: isRefused != rules.Contains((string)route["access"]!));
            }));
            tried += verdicts.Length;
            allowed.AddRange(verdicts.Where(one => !one.IsRight && !one.IsRefused).Select(one => one.What));
            refused.AddRange(verdicts.Where(one => !one.IsRight && one.IsRefused).Select(one => one.What));
        }

        Console.WriteLine($"{routes.Count} endpoints, {tried} combinations, {allowed.Count} wrongly allowed, {refused.Count} wrongly refused");
        Assert.Empty(routes.Where(route => (string)route!["access"]! == "nobody").Select(route => (string)route!["route"]!));
        Assert.True(routes.Count >= least, $"only {routes.Count} endpoints");
        Assert.Equal([], allowed);
        Assert.Equal([], refused);
    }

    private Task<HttpResponseMessage> LogIn(string principal, string secret, string to, string? origin = null)
    {
        var form = new FormUrlEncodedContent([new("principal", principal), new("secret", secret), new("to", to)]);
        var request = new HttpRequestMessage(HttpMethod.Post, new Uri(Silo, "/ui/login")) { Content = form };
        if (origin is not null)
        {
            request.Headers.Add("Origin", origin);
        }

        return Http.SendAsync(request);
    }

    /// <summary>As a silo would sign it, with the key of none.</summary>
    private static string Forged() => "0011223344556677.9999999999.9999999999.AAAA.YWRh.AAAA";

    private static Task<HttpResponseMessage> Ask(Uri address, string method, string? authorization, params (string Name, string Value)[] headers)
    {
        var request = new HttpRequestMessage(new HttpMethod(method), address);
        foreach (var (name, value) in authorization is null ? headers : [("Authorization", authorization), .. headers])
        {
            request.Headers.Add(name, value);
        }

        return Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
    }

    [GeneratedRegex(@"\{[^}]*\}")]
    private static partial Regex Parameters();
}
