using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using System.Xml.Linq;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Architecture;

/// <summary>
/// Only <c>TlsSettings</c> and <c>HttpClients</c> create what has .NET's network defaults. The test reads compiled code, because
/// <c>new()</c> names no type, and because the analyzer for banned APIs has only one list, which the rules use.
/// </summary>
public sealed class NetworkDefaultsTests
{
    /// <summary>The members that bring such defaults, and the types that may use them.</summary>
    private static readonly Dictionary<string, string[]> Users = new()
    {
        ["HttpClient..ctor"] = ["HttpClients"],
        ["SocketsHttpHandler..ctor"] = ["HttpClients"],
        ["SslClientAuthenticationOptions..ctor"] = ["TlsSettings"],
        ["SslServerAuthenticationOptions..ctor"] = ["TlsSettings"],
        ["SslStreamCertificateContext.Create"] = ["TlsSettings"],
        ["X509Chain..ctor"] = ["TlsSettings"],
        ["X509ChainPolicy..ctor"] = ["TlsSettings"],

        // These pass the options of TlsSettings on.
        ["SslStream.AuthenticateAsClientAsync"] = ["TlsIdentity", "FtpConnection", "CloneCheck"],
        ["SslStream.AuthenticateAsServerAsync"] = ["TlsIdentity"],
        ["ListenOptionsHttpsExtensions.UseHttps"] = ["TlsListening", "HttpFrontend"],
        ["NpgsqlDataSourceBuilder..ctor"] = ["PostgresHost"],

        // It connects through a handler of HttpClients.
        ["ClientWebSocket..ctor"] = ["LinkConnector"],

        // BufferedDataSource never opens its connection.
        ["NpgsqlConnection..ctor"] = ["ClusterProbe", "BufferedDataSource"],

        // The exporter builds its own client, for the collector that the operator names.
        ["OpenTelemetryBuilderOtlpExporterExtensions.UseOtlpExporter"] = ["ExportHosting"],

        // A child process would inherit every variable. The own environment of the executor and the volume helper is their task's.
        ["ProcessStartInfo..ctor"] = ["ChildEnvironment"],
        ["Process.Start"] = ["ActionRunner", "ChildProcess", "InitCommand", "IpDiscovery", "MachineProbe"],
        ["Environment.GetEnvironmentVariables"] = ["ChildEnvironment", "ProgramFlags", "Command", "NestedProcess", "ToolProcess"],

        ["HttpClientHandler..ctor"] = [],
        ["HttpClientFactoryServiceCollectionExtensions.AddHttpClient"] = [],
        ["WebClient..ctor"] = [],
        ["WebRequest.Create"] = [],
        ["WebRequest.CreateHttp"] = [],
        ["SmtpClient..ctor"] = [],
        ["SslStream.AuthenticateAsClient"] = [],
        ["SslStream.AuthenticateAsServer"] = [],
        ["X509Chain.Create"] = [],
        ["X509Certificate2.Verify"] = [],
        ["NpgsqlDataSource.Create"] = [],
        ["NpgsqlSlimDataSourceBuilder..ctor"] = [],
    };

    [Fact]
    public void TLS_settings_HTTP_clients_and_the_environments_of_children_are_built_in_one_place()
    {
        var allowed = Users.SelectMany(member => member.Value.Select(type => $"{type} uses {member.Key}"));

        var found = ProductAssemblies().SelectMany(UsesIn).Distinct();

        Assert.Equal(string.Join('\n', allowed.Order()), string.Join('\n', found.Order()));
    }

    private static IEnumerable<string> ProductAssemblies()
    {
        var configuration = new DirectoryInfo(AppContext.BaseDirectory).Name;
        foreach (var row in LayerTests.Projects)
        {
            if (row.Data.Split('/') is ["tests" or "bench" or "examples" or "deploy", ..] or [_, "Generators", ..]) continue;
            var project = Path.GetFileNameWithoutExtension(row.Data);
            var name = XDocument.Load(Path.Combine(Repository.Root, row.Data)).Descendants("AssemblyName").Single().Value;
            yield return Path.Combine(AppContext.BaseDirectory, "../..", project, configuration, $"{name}.dll");
        }
    }

    private static List<string> UsesIn(string assembly)
    {
        using var file = new PEReader(File.OpenRead(assembly));
        var metadata = file.GetMetadataReader();
        var members = metadata.MemberReferences.Select(handle => (Name: NameOf(metadata, handle), Token: MetadataTokens.GetToken(handle)))
            .Where(member => Users.ContainsKey(member.Name)).ToList();
        var uses = new List<string>();
        foreach (var method in metadata.MethodDefinitions.Select(metadata.GetMethodDefinition))
        {
            if (method.RelativeVirtualAddress == 0) continue;
            var code = file.GetMethodBody(method.RelativeVirtualAddress).GetILBytes()!;
            var type = metadata.GetTypeDefinition(method.GetDeclaringType());
            while (type.IsNested) type = metadata.GetTypeDefinition(type.GetDeclaringType());
            uses.AddRange(members.Where(one => Calls(code, one.Token)).Select(one => $"{metadata.GetString(type.Name)} uses {one.Name}"));
        }

        return uses;
    }

    private static bool Calls(byte[] code, int token) => new[] { ILOpCode.Call, ILOpCode.Callvirt, ILOpCode.Newobj }
        .Any(instruction => code.AsSpan().IndexOf([(byte)instruction, .. BitConverter.GetBytes(token)]) >= 0);

    private static string NameOf(MetadataReader metadata, MemberReferenceHandle handle)
    {
        var member = metadata.GetMemberReference(handle);
        if (member.Parent.Kind != HandleKind.TypeReference) return "";
        var type = metadata.GetTypeReference((TypeReferenceHandle)member.Parent);
        return $"{metadata.GetString(type.Name)}.{metadata.GetString(member.Name)}";
    }
}
