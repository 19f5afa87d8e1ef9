using MesosOrleans.Cli.Local;
using MesosOrleans.Hosting;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Unit.Cli.Local;

public sealed class LocalCredentialTests
{
    private static readonly Uri Silo = new("http://127.0.0.1:7000");

    [Theory]
    [InlineData("127.0.0.1:7000", true), InlineData("localhost:7000", true)]
    [InlineData("127.0.0.1:7001", false), InlineData("other.example:7000", false)]
    public void The_login_is_private_and_goes_only_to_its_own_silo(string master, bool isFound)
    {
        using var folder = new TemporaryFolder();
        var path = Path.Combine(folder.Path, LocalCredential.FileName);
        File.WriteAllText(path, "left by a crash");
        using (var credential = new LocalCredential(path))
        {
            credential.Bind(Silo);
            Assert.False(SecretFileStore.IsOpen(path));
            Assert.Equal(isFound ? Silo : null, LocalCredential.Find(path, new($"http://{master}"))?.Address);
            File.Copy(path, path + "s");
            Assert.Null(LocalCredential.Find(path + "s", Silo));
        }

        Assert.Null(LocalCredential.Find(path, Silo));
    }
}
