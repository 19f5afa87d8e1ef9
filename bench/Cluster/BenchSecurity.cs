using MesosOrleans.Authentication;
using MesosOrleans.Connection;

namespace MesosOrleans.Bench;

/// <summary>What a silo, its agents and the bench need to authenticate everybody, to ask rules about each task, and to speak TLS; or nothing of it.</summary>
internal sealed class BenchSecurity : IDisposable
{
    private const string Rules = """
        {"permissive": false, "register_frameworks": [{"principals": {"values": ["bench"]}, "roles": {"type": "ANY"}}], "run_tasks": [{"principals": {"values": ["bench"]}, "users": {"type": "ANY"}}]}
        """;

    private readonly DirectoryInfo? _folder;
    private readonly string[] _tls = [];

    public BenchSecurity(bool isOn)
    {
        if (!isOn)
        {
            return;
        }

        _folder = Directory.CreateTempSubdirectory("mesos-bench-");
        Credential = new Credential("bench", Guid.NewGuid().ToString("N"));
        File.WriteAllText(Path, $"{Credential.Principal} {Credential.Secret}");
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(Path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }

        var (certificate, key, authority) = BenchCertificate.Write(_folder.FullName);
        Tls = TlsIdentity.Load(certificate, key, authority);
        _tls = [$"--tls_cert={certificate}", $"--tls_key={key}", $"--tls_ca={authority}"];
    }

    /// <summary>Null: off.</summary>
    public Credential? Credential { get; }

    /// <summary>Null: off.</summary>
    public TlsIdentity? Tls { get; }

    public string[] SiloFlags => Credential is null ? [] : ["--authenticate", "--authenticate_slaves", "--authenticate_http", $"--credentials={Path}", $"--acls={Rules.Trim()}", .. _tls];

    public string[] AgentFlags => Credential is null ? [] : [$"--credential={Path}", "--authenticate_http", .. _tls];

    private string Path => System.IO.Path.Combine(_folder!.FullName, "credential");

    public void Dispose()
    {
        Tls?.Dispose();
        _folder?.Delete(recursive: true);
    }
}
