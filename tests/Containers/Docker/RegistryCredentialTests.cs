using MesosOrleans.ExternalContainerizer;
using MesosOrleans.ExternalContainerizer.Docker;
using Xunit;

namespace MesosOrleans.Tests.Containers.Docker;

public sealed class RegistryCredentialTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mesos-registry-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void A_link_to_credentials_is_followed_only_inside_the_sandbox()
    {
        File.WriteAllText($"{_folder}/login", """{"example.org": {"auth": "YTpi"}}""");
        var inner = Directory.CreateDirectory($"{_folder}/inner").FullName;
        File.CreateSymbolicLink($"{_folder}/.dockercfg", "login");
        File.CreateSymbolicLink($"{inner}/.dockercfg", "../login");

        Assert.NotNull(RegistryCredentialStore.Find("example.org", _folder, null, TextWriter.Null));
        Assert.Throws<ContainerizerException>(() => RegistryCredentialStore.Find("example.org", inner, null, TextWriter.Null));
    }
}
