using MesosOrleans.ExternalContainerizer;
using MesosOrleans.ExternalContainerizer.Docker;
using MesosOrleans.ExternalContainerizer.Plans;
using Xunit;

namespace MesosOrleans.Tests.Containers.Docker;

public sealed class RegistryCredentialTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mesos-registry-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void A_link_to_credentials_is_followed_only_inside_the_sandbox()
    {
        var image = ImageName.Parse("docker:///example.org/app")!;
        File.WriteAllText($"{_folder}/login", """{"example.org": {"auth": "YTpi"}}""");
        var inner = Directory.CreateDirectory($"{_folder}/inner").FullName;
        File.CreateSymbolicLink($"{_folder}/.dockercfg", "login");
        File.CreateSymbolicLink($"{inner}/.dockercfg", "../login");

        Assert.NotNull(RegistryCredentialStore.Find(image, _folder, null));
        Assert.Throws<ContainerizerException>(() => RegistryCredentialStore.Find(image, inner, null));
    }
}
