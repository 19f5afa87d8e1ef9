using System.Globalization;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using MesosOrleans.Connection;
using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Support.Postgres;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Secure;

/// <summary>A cluster with everything that keeps strangers out: certificates on every connection, authentication of everybody, ACLs. Made as the documentation says.</summary>
public sealed class EverythingOnTests : IAsyncLifetime
{
    private const string Rules = """
        {
          "permissive": false,
          "register_frameworks": [{"principals": {"values": ["ada"]}, "roles": {"values": ["*"]}}],
          "run_tasks": [{"principals": {"values": ["ada"]}, "users": {"type": "ANY"}}],
          "access_sandboxes": [{"principals": {"values": ["ada"]}, "users": {"type": "ANY"}}],
          "get_endpoints": [{"principals": {"values": ["ada"]}, "paths": {"type": "ANY"}}]
        }
        """;

    private readonly TemporaryFolder _folder = new();
    private readonly List<TestProgram> _programs = [];
    private readonly int _http = FreePorts.Next(), _silos = FreePorts.Next(), _gateway = FreePorts.Next(), _other = FreePorts.Next();
    private PostgresServer _database = null!;

    private string[] Trust => [$"--tls_ca={PathOf("certs/ca.crt")}"];

    private string[] Ada => [.. Of("ada"), $"--credential={PathOf("ada")}", $"--master=127.0.0.1:{_http.ToString(CultureInfo.InvariantCulture)}"];

    public async ValueTask InitializeAsync()
    {
        await Certify("silo", "silo1", "127.0.0.1", "localhost");
        await Certify("silo", "silo2", "127.0.0.1", "localhost");
        await Certify("agent", "agent1", "127.0.0.1", "localhost");
        await Certify("client", "ada");
        Write("credentials", "ada a-s3cret\nagents g-s3cret\n");
        Write("ada", "ada a-s3cret");
        Write("agents", "agents g-s3cret");
        Write("acls", Rules);
        _database = await PostgresServer.Start();
        var database = await _database.CreateDatabase("mesos");
        string[] silo = ["--authenticate", "--authenticate_slaves", "--authenticate_http", $"--credentials={PathOf("credentials")}", $"--acls={PathOf("acls")}", $"--cluster_database={database}",
            "--silo_probe_timeout=2secs"];
        await Start("Silo", "silo1", [.. silo, $"--port={_http}", $"--silo_port={_silos}", $"--gateway_port={_gateway}"]);
        // Joins only if each of the two reaches the other.
        await Start("Silo", "silo2", [.. silo, $"--port={_other}"]);
        await Start("AgentHost", "agent1", [$"--master=127.0.0.1:{_http}", $"--credential={PathOf("agents")}", "--authenticate_http", "--port=0", "--resources=cpus:2;mem:512",
            "--registration_backoff_factor=50ms"]);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var program in _programs)
        {
            await program.DisposeAsync();
        }

        if (_database is not null)
        {
            await _database.DisposeAsync();
        }

        _folder.Dispose();
    }

    [Fact, Trait("Category", "Long")]
    public async Task Who_has_a_certificate_and_a_secret_runs_a_task_and_who_lacks_either_gets_nowhere()
    {
        string[] task = ["execute", "--name=one", "--command=echo out", "--resources=cpus:1;mem:64"];
        var run = await Mesos.Run([.. task, .. Ada]);
        Assert.Equal((0, "out"), (run.Code, run.Printed.Trim()));
        var listed = await Mesos.Run(["ps", .. Ada]);
        Assert.Equal((0, ""), (listed.Code, listed.Errors));

        string master = $"--master=127.0.0.1:{_http}", credential = $"--credential={PathOf("ada")}";
        await Refused("does not answer at a port of TLS", [.. task, master, credential]);
        Assert.Equal(0, (await Mesos.Run([.. task, master, credential, .. Trust])).Code);
        await Refused("no secret", [.. task, master, .. Of("ada")]);
        await Refused("nobody's reading", ["state", master, .. Trust]);
        // What the other silo says it has heard of the first.
        Assert.Equal(0, (await Mesos.Run(["state", $"--master=127.0.0.1:{_other}", credential, .. Trust])).Code);

        using var https = new HttpClient(TlsIdentity.Load(null, null, PathOf("certs/ca.crt")).Handler());
        Assert.Equal(HttpStatusCode.Unauthorized, (await https.GetAsync(new Uri($"https://127.0.0.1:{_http}/master/state.json"))).StatusCode);
        using var strange = new HttpClient();
        await Assert.ThrowsAsync<HttpRequestException>(() => strange.GetAsync(new Uri($"https://127.0.0.1:{_http}/master/health")));

        // The ports of Orleans: a certificate is not enough to be a silo.
        await IsEnded(_gateway, null);
        await IsEnded(_silos, null);
        await IsEnded(_silos, "ada");
        await IsEnded(_silos, "agent1");
    }

    private static async Task Refused(string why, string[] command)
    {
        var answer = await Mesos.Run(command);
        Assert.True(answer is { Code: 1, Printed: "", Errors.Length: > 0 }, $"{why}: {answer}");
    }

    /// <summary>That a port ends the connection of who shows this certificate: over TLS 1.3 a client learns only when it reads that it was refused. Who is taken would wait for the other side to go on.</summary>
    private async Task IsEnded(int port, string? name)
    {
        using var socket = new TcpClient();
        await socket.ConnectAsync(IPAddress.Loopback, port);
        await using var stream = new SslStream(socket.GetStream());
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.ImportFromPemFile(PathOf("certs/ca.crt"));
        using var shown = name is null ? null : X509Certificate2.CreateFromPemFile(PathOf($"certs/{name}.crt"), PathOf($"certs/{name}.key"));
        try
        {
            await stream.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
            {
                TargetHost = "127.0.0.1",
                ClientCertificates = shown is null ? [] : [shown],
                CertificateChainPolicy = policy,
            });
            Assert.Equal(0, await stream.ReadAsync(new byte[1]).AsTask().WaitAsync(TimeSpan.FromMinutes(1)));
        }
        catch (Exception e) when (e is IOException or AuthenticationException)
        {
            // Ended without a word, or with that of TLS.
        }
    }

    private async Task Start(string program, string name, string[] flags)
    {
        var started = TestProgram.Start(program, [.. Of(name), .. flags, $"--work_dir={PathOf(name + ".work")}"]);
        _programs.Add(started);
        await started.Line($"{(program == "Silo" ? "silo" : "agent")} ready: https://");
    }

    private string[] Of(string name) => [.. Trust, $"--tls_cert={PathOf($"certs/{name}.crt")}", $"--tls_key={PathOf($"certs/{name}.key")}"];

    private async Task Certify(params string[] arguments)
    {
        await using var script = TestProgram.StartCommand([Path.Combine(Repository.Root, "deploy/certificates.sh"), PathOf("certs"), .. arguments]);
        Assert.True(await script.Exit() == 0, script.Output);
    }

    private void Write(string name, string text)
    {
        File.WriteAllText(PathOf(name), text);
        File.SetUnixFileMode(PathOf(name), UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }

    private string PathOf(string name) => Path.Combine(_folder.Path, name);
}
