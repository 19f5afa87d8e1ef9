using MesosOrleans.Authentication;
using MesosOrleans.Connection;
using MesosOrleans.Hosting;

namespace MesosOrleans.Bench;

/// <summary>What a silo, its agents and the bench need to authenticate everybody, to ask rules about each task, and to speak TLS; or nothing of it.</summary>
internal sealed class BenchSecurity : IDisposable
{
    private const string Rules = """
        {"permissive": false,
         "register_frameworks": [{"principals": {"values": ["bench"]}, "roles": {"type": "ANY"}}],
         "run_tasks": [{"principals": {"values": ["bench"]}, "users": {"type": "ANY"}}],
         "reserve_resources": [{"principals": {"values": ["bench"]}, "roles": {"type": "ANY"}}],
         "create_volumes": [{"principals": {"values": ["bench"]}, "roles": {"type": "ANY"}}],
         "get_endpoints": [{"principals": {"values": ["bench"]}, "paths": {"type": "ANY"}}]}
        """;

    private readonly DirectoryInfo? _folder;
    private readonly string[] _tls = [];

    /// <param name="isOn">False: nothing of it.</param>
    /// <param name="agents">So many agents get a principal each, as those do that join with a token.</param>
    public BenchSecurity(bool isOn, int agents = 0)
    {
        if (!isOn)
        {
            return;
        }

        _folder = Directory.CreateTempSubdirectory("mesos-bench-");
        Credential = new Credential("bench", Guid.NewGuid().ToString("N"));
        PrivateFile.Write(Path, $"{Credential.Principal} {Credential.Secret}");
        var logins = Enumerable.Range(0, agents).Select(agent => SecurityFiles.LoginOf(agent, Credential)).Append(Credential);
        PrivateFile.Write(AllLogins, string.Concat(logins.Select(login => $"{login.Principal} {login.Secret}\n")));
        var (certificate, key, authority) = BenchCertificate.Write(_folder.FullName);
        Files = new SecurityFiles(Path, certificate, key, authority);
        Tls = Files.LoadTls();
        _tls = [$"--tls_cert={certificate}", $"--tls_key={key}", $"--tls_ca={authority}"];
    }

    /// <summary>Only a client's side, for a cluster that <c>mesos init</c> has set up.</summary>
    public BenchSecurity(Credential login, TlsIdentity tls)
    {
        Credential = login;
        Tls = tls;
    }

    public static BenchSecurity Off { get; } = new(isOn: false);

    /// <summary>Null: off.</summary>
    public Credential? Credential { get; }

    /// <summary>Null: off.</summary>
    public TlsIdentity? Tls { get; }

    /// <summary>Null: off.</summary>
    public SecurityFiles? Files { get; }

    public MasterConnectionOptions Options => new() { Credential = Credential, Tls = Tls };

    public string[] SiloFlags => Credential is null ? [] :
    [
        "--authenticate", "--authenticate_slaves", "--authenticate_http", $"--credentials={AllLogins}", $"--acls={Rules.Trim()}", .. _tls,
    ];

    public string[] AgentFlags =>
        Credential is null ? [] : [$"--credential={Path}", "--authenticate_http", $"--http_credentials={Path}", .. _tls];

    private string Path => System.IO.Path.Combine(_folder!.FullName, "credential");

    private string AllLogins => System.IO.Path.Combine(_folder!.FullName, "credentials");

    /// <summary>A client that the silos and agents accept.</summary>
    public HttpClient NewClient(TimeSpan timeout)
    {
        var http = new HttpClient(Tls?.Handler() ?? new SocketsHttpHandler()) { Timeout = timeout };
        if (Credential is not null)
        {
            http.DefaultRequestHeaders.Add("Authorization", BasicHeader.Write(Credential));
        }

        return http;
    }

    public void Dispose()
    {
        Tls?.Dispose();
        _folder?.Delete(recursive: true);
    }
}
