using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Deployment;

/// <summary>The installer and the units of systemd. <see cref="PackageTests"/> builds and installs a release.</summary>
public sealed class ReleaseTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task What_is_no_release_is_not_installed_and_the_units_are_valid()
    {
        await using var install = TestProgram.StartCommand([Path.Combine(Repository.Root, "deploy/install.sh"), "silo"]);
        Assert.Equal(1, await install.Exit());
        Assert.Contains("install: this folder is not a release", install.Errors, StringComparison.Ordinal);

        // The programs that they start are not installed here, which is all that may be said against them.
        var said = await Run("cd \"$1/deploy/systemd\" && systemd-analyze verify ./*.service 2>&1 | grep -v 'bin/mesos is not executable' | grep mesos- || true");
        Assert.Equal("", said);
    }

    private async Task<string> Run(string script)
    {
        await using var shell = TestProgram.StartCommand(["bash", "-c", "set -euo pipefail\n" + script, _folder.Path, Repository.Root]);
        var code = await shell.Exit();
        return code == 0 ? shell.Printed : throw new InvalidOperationException($"code {code}: {script}\n{shell.Output}");
    }
}
