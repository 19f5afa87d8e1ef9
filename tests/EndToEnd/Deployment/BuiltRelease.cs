using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Deployment;

/// <summary>The files of <c>deploy/release.sh</c>. <c>MESOS_TEST_PACKAGES</c> names a folder that has them already.</summary>
public sealed class BuiltRelease : IAsyncLifetime
{
    private static readonly TimeSpan BuildLimit = TimeSpan.FromMinutes(30);

    private readonly TemporaryFolder _folder = new();

    public string Path { get; private set; } = Environment.GetEnvironmentVariable("MESOS_TEST_PACKAGES") ?? "";

    public async ValueTask InitializeAsync()
    {
        if (Path.Length > 0) return;

        // The copy keeps the checkout's build as it is. It is then deleted, so no package can depend on it.
        await using var build = TestShell.Start(
            """
            set -euo pipefail
            mkdir "$2/src" && cd "$1"
            tar --exclude=./artifacts --exclude=./.git --exclude=obj --exclude=./bin -cf - . | tar -C "$2/src" -xf -
            MESOS_COMMIT=0123456789abcdef "$2/src/deploy/release.sh"
            mv "$2/src/artifacts/release" "$2" && rm -rf "$2/src"
            """,
            Repository.Root, _folder.Path);
        try
        {
            Assert.True(await build.Exit(BuildLimit) == 0, build.Output);
        }
        catch (TimeoutException)
        {
            // Disposal would end only the shell, and leave the compilers running.
            using var shell = System.Diagnostics.Process.GetProcessById(build.Pid);
            shell.Kill(entireProcessTree: true);
            throw;
        }

        Path = _folder.Path + "/release";
    }

    public ValueTask DisposeAsync()
    {
        _folder.Dispose();
        return ValueTask.CompletedTask;
    }
}
