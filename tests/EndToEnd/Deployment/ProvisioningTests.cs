using MesosOrleans.Tests.Support;
using Xunit;
using YamlDotNet.Core;
using YamlDotNet.Serialization;
using YamlDotNet.Serialization.NamingConventions;

namespace MesosOrleans.Tests.EndToEnd.Deployment;

/// <summary>The files of which Grafana takes its data source and its dashboards. It cannot be had here, so what it does with them is done here: it reads only fields that it knows, in folders of its container.</summary>
public sealed class ProvisioningTests
{
    private static readonly string Folder = Path.Combine(Repository.Root, "deploy/grafana/provisioning");

    [Fact]
    public void The_data_source_is_the_prometheus_of_the_composed_cluster()
    {
        var source = Assert.Single(Read<DataSourceFile>("datasources").Datasources);

        Assert.Equal(("prometheus", "proxy", DashboardDocument.DataSource), (source.Type, source.Access, source.Uid));
        var services = Compose().Services;
        Assert.Equal("service:prometheus", services["grafana"].NetworkMode);
        Assert.Contains($"--web.listen-address={new Uri(source.Url).Authority}", services["prometheus"].Command);
    }

    [Fact]
    public void The_dashboards_and_these_files_are_where_the_container_looks_for_them()
    {
        var provider = Assert.Single(Read<ProviderFile>("dashboards").Providers);
        var mounts = Compose().Services["grafana"].Volumes.Select(volume => volume.Split(':')).ToDictionary(words => words[1], words => words[0]);

        Assert.Equal("file", provider.Type);
        Assert.Equal("./deploy/grafana/dashboards", mounts[provider.Options.Path]);
        // Where Grafana looks unless it is told otherwise.
        Assert.Equal("./deploy/grafana/provisioning", mounts["/etc/grafana/provisioning"]);
    }

    [Fact]
    public void A_field_that_grafana_does_not_know_is_found() =>
        Assert.Throws<YamlException>(() => Strict().Deserialize<DataSourceFile>("apiVersion: 1\ndatasources: [{name: a, adress: b}]"));

    private static T Read<T>(string kind)
        where T : Provisioned
    {
        var read = Strict().Deserialize<T>(File.ReadAllText(Assert.Single(Directory.GetFiles(Path.Combine(Folder, kind), "*.yml"))));
        Assert.Equal(1, read.ApiVersion);
        return read;
    }

    private static IDeserializer Strict() => new DeserializerBuilder().WithNamingConvention(CamelCaseNamingConvention.Instance).Build();

    private static ComposeFile Compose() => new DeserializerBuilder().WithNamingConvention(CamelCaseNamingConvention.Instance).IgnoreUnmatchedProperties().Build()
        .Deserialize<ComposeFile>(new MergingParser(new Parser(File.OpenText(Path.Combine(Repository.Root, "docker-compose.yml")))));

    private abstract class Provisioned
    {
        public int ApiVersion { get; set; }
    }

    private sealed class DataSourceFile : Provisioned
    {
        public List<DataSource> Datasources { get; set; } = [];
    }

    private sealed class DataSource
    {
        public string Name { get; set; } = "";

        public string Uid { get; set; } = "";

        public string Type { get; set; } = "";

        public string Access { get; set; } = "";

        public string Url { get; set; } = "";

        public bool IsDefault { get; set; }

        public bool Editable { get; set; }
    }

    private sealed class ProviderFile : Provisioned
    {
        public List<Provider> Providers { get; set; } = [];
    }

    private sealed class Provider
    {
        public string Name { get; set; } = "";

        public string Folder { get; set; } = "";

        public string Type { get; set; } = "";

        public bool AllowUiUpdates { get; set; }

        public ProviderOptions Options { get; set; } = new();
    }

    private sealed class ProviderOptions
    {
        public string Path { get; set; } = "";
    }

    private sealed class ComposeFile
    {
        public Dictionary<string, Service> Services { get; set; } = [];
    }

    private sealed class Service
    {
        public List<string> Command { get; set; } = [];

        [YamlMember(Alias = "network_mode", ApplyNamingConventions = false)]
        public string NetworkMode { get; set; } = "";

        public List<string> Volumes { get; set; } = [];
    }
}
