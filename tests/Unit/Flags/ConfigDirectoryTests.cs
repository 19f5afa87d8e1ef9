using MesosOrleans.Flags;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Unit.Flags;

public sealed class ConfigDirectoryTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Files_override_variables_and_the_command_line_overrides_files()
    {
        var values = Read(
            "master=file:1", "ip=\uFEFF# rack 1\r\n127.0.0.3 \r\n", "?no-switch_user=", "?quiet=", ".port.swp=x",
            "attributes/rack=r1\n", "attributes/os=linux\n", "attributes/empty=", "resources/cpus(ads)=4\n");

        string[] names = ["master", "ip", "switch_user", "quiet", "attributes", "resources"];
        Assert.Equal(["h:1", "127.0.0.3", "false", "true", "os:linux;rack:r1", "cpus(ads):4"], names.Select(name => values.Shown[name]));
        Assert.Empty(values.Warnings);
    }

    [Theory, InlineData("port~"), InlineData("attributes/rack.bak"), InlineData("?no-logger"), InlineData("logbufsecs")]
    public void A_file_without_effect_is_named(string file) =>
        Assert.Contains($"{_folder.Path}/{file} has no effect", Assert.Single(Read($"{file}=1").Warnings), StringComparison.Ordinal);

    [Fact]
    public void A_discovered_address_overrides_a_weaker_source() =>
        Assert.Equal("127.0.0.4", Read("ip_discovery_command=echo 127.0.0.$((2 + 2))").Shown["ip"]);

    [Theory]
    [InlineData("/prot: unknown flag --prot; did you mean --port?", "prot=1")]
    [InlineData("/port): 'x' is not a port", "port=x")]
    [InlineData("/hooks is not supported", "hooks=m")]
    [InlineData("/quiet both set --quiet", "quiet=true", "?no-quiet=")]
    [InlineData("/config_dir: this flag cannot be set by a file", "config_dir=x")]
    [InlineData("cannot read --config_dir=", "attributes/a/b=c")]
    [InlineData("'exit 3' exited with 3", "ip_discovery_command=exit 3")]
    [InlineData("'eth0' is not an address", "ip_discovery_command=echo eth0")]
    [InlineData("is open to other machines", "ip_discovery_command=echo 192.0.2.1")]
    [InlineData("both set the address", "ip_discovery_command=true", "ip=127.0.0.1")]
    public void A_bad_file_stops_the_start(string message, params string[] files) =>
        Assert.Contains(message, Assert.Throws<FlagException>(() => Read(files)).Message, StringComparison.Ordinal);

    private FlagValues Read(params string[] files)
    {
        foreach (var parts in files.Select(file => $"{_folder.Path}/{file}".Split('=', 2)))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(parts[0])!);
            File.WriteAllText(parts[0], parts[1]);
        }

        var environment = new Dictionary<string, string?> { ["MESOS_CONFIG_DIR"] = _folder.Path, ["MESOS_IP"] = "127.0.0.2" };
        return AgentFlags.Set.Parse(["--master=h:1"], environment, readFile: File.ReadAllText);
    }
}
