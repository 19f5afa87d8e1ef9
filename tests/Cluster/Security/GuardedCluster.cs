using System.Net;
using System.Text.Json.Nodes;
using MesosOrleans.Authentication;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster;

/// <summary>A silo that authenticates everybody, with rules about bob, who may read, but no sandbox, and change nothing, and an agent of the principal agents.</summary>
public sealed class GuardedCluster : IAsyncLifetime
{
    public static readonly Credential Ada = new("ada", "ada-s3cret");
    public static readonly Credential Bob = new("bob", "bob-s3cret");
    public static readonly Credential Agents = new("agents", "agents-s3cret");

    private const string Rules = """
        {
          "register_frameworks": [{"principals": {"values": ["bob"]}, "roles": {"values": ["*"]}}, {"principals": {"values": ["bob"]}, "roles": {"type": "NONE"}}],
          "run_tasks": [{"principals": {"values": ["bob"]}, "users": {"values": ["nobody"]}}, {"principals": {"values": ["bob"]}, "users": {"type": "NONE"}}],
          "kill_tasks": [{"principals": {"values": ["bob"]}, "framework_principals": {"type": "NONE"}}],
          "shutdown_frameworks": [{"principals": {"values": ["bob"]}, "framework_principals": {"type": "NONE"}}],
          "access_sandboxes": [{"principals": {"values": ["bob"]}, "users": {"type": "NONE"}}],
          "change_endpoints": [{"principals": {"values": ["bob"]}, "paths": {"type": "NONE"}}],
          "manage_access": [{"principals": {"values": ["ada", "bob"]}, "logins": {"type": "ANY"}}],
          "get_endpoints": [{"principals": {"values": ["agents"]}, "paths": {"type": "NONE"}}]
        }
        """;

    /// <summary>They last ten minutes.</summary>
    private static readonly TimeSpan LongerThanSessions = TimeSpan.FromMinutes(11);

    private static readonly HttpClient Http = new() { Timeout = TimeSpan.FromMinutes(1) };

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mesos-test-");

    /// <summary>The file of the silo.</summary>
    public string Credentials => Path.Combine(_folder.FullName, "credentials");

    /// <summary>A session of ada's whose time is over: the silo gave it while its clock was slow, and the clock was set right since.</summary>
    public string ExpiredSession { get; private set; } = null!;

    public TestCluster Cluster { get; private set; } = null!;

    /// <summary>Flags of a silo that has the principals of the tests, and writes their file.</summary>
    public static string Write(string folder)
    {
        var path = Path.Combine(folder, "credentials");
        File.WriteAllText(path, $"ada {Ada.Secret}\nbob {Bob.Secret}\nagents {Agents.Secret}\n");
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        File.WriteAllText(Path.Combine(folder, "agent"), "agents agents-s3cret");
        return path;
    }

    public async ValueTask InitializeAsync()
    {
        var credentials = Write(_folder.FullName);
        var clock = new SlowClock(_folder.FullName, LongerThanSessions);
        TestProgram.Variables.Value = clock.Variables;
        Cluster = await TestCluster.Start(
            0, "--authenticate", "--authenticate_slaves", "--authenticate_http", $"--credentials={credentials}", $"--acls={Rules}", "--roles=ads", "--allocation_interval=200ms");
        TestProgram.Variables.Value = null;
        Cluster.Reader = Ada;
        ExpiredSession = await Session(Ada);
        clock.SetRight();
        await Eventually.Holds("the session is over", async () => (await Ask("/master/roles.json", BearerHeader.Write(ExpiredSession))).StatusCode == HttpStatusCode.Unauthorized);
        await Cluster.StartAgent($"--credential={Path.Combine(_folder.FullName, "agent")}", "--authenticate_http", $"--http_credentials={credentials}");
    }

    /// <summary>A session of a principal.</summary>
    public async Task<string> Session(Credential credential)
    {
        using var answer = await Ask("/master/session", BasicHeader.Write(credential));
        return (string)JsonNode.Parse(await answer.EnsureSuccessStatusCode().Content.ReadAsStringAsync())!["session"]!;
    }

    /// <summary>The session of somebody who has been taken out of the credentials since.</summary>
    public async Task<string> EndedSession()
    {
        var former = await File.ReadAllTextAsync(Credentials);
        var passing = new Credential("passing", "s3cret");
        await File.WriteAllTextAsync(Credentials, $"{former}{passing.Principal} {passing.Secret}\n");
        await Eventually.Holds("the new principal is known", async () => (await Ask("/master/session", BasicHeader.Write(passing))).IsSuccessStatusCode);
        var session = await Session(passing);
        await File.WriteAllTextAsync(Credentials, former);
        await Eventually.Holds("it is known no more", async () => (await Ask("/master/roles.json", BearerHeader.Write(session))).StatusCode == HttpStatusCode.Unauthorized);
        return session;
    }

    private async Task<HttpResponseMessage> Ask(string path, string authorization)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"http://{Cluster.Master}{path}");
        request.Headers.Add("Authorization", authorization);
        return await Http.SendAsync(request);
    }

    public async ValueTask DisposeAsync()
    {
        var silo = Cluster.Silo.Pid;
        await Cluster.DisposeAsync();
        SlowClock.CleanUpAfter(silo);
        _folder.Delete(recursive: true);
    }
}
