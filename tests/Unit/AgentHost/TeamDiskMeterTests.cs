using System.Security.Cryptography;
using MesosOrleans.AgentHost.Teams;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Unit.AgentHost;

public sealed class TeamDiskMeterTests : IDisposable
{
    private const int Megabyte = 1 << 20;

    private readonly TemporaryFolder _sandbox = new();
    private readonly TeamDiskMeter _meter = new(new("/", TimeSpan.FromSeconds(1), 0.1m, LogBytes: 3 * Megabyte));
    private readonly byte[] _data = RandomNumberGenerator.GetBytes(Megabyte);

    public void Dispose() => _sandbox.Dispose();

    [Theory]
    [InlineData("stdout stdout.1 stderr", 0)]
    [InlineData("stdout stdout.1 stdout.2 stdout.3 stderr", 2)]
    [InlineData("stdout stdout.csv", 1)]
    [InlineData("logs/stdout stderr.1/data", 2)]
    public void Only_logs_within_the_rotation_are_free(string files, long megabytes)
    {
        foreach (var path in files.Split(' ').Select(name => Path.Combine(_sandbox.Path, name)))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllBytes(path, _data);
        }

        Assert.Equal(megabytes, _meter.SandboxBytesOf(_sandbox.Path, bytesPerFile: 0) / Megabyte);
    }

    [Fact]
    public void A_mount_such_as_an_images_root_does_not_count()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "mounts need root");
        using var mount = new SmallDisk($"{_sandbox.Path}/root");
        File.WriteAllBytes($"{_sandbox.Path}/root/file", _data);

        Assert.Equal(0, _meter.SandboxBytesOf(_sandbox.Path, bytesPerFile: 0));
    }

    [Fact]
    public async Task A_log_that_grows_and_rotates_during_the_measuring_does_not_count()
    {
        var log = Path.Combine(_sandbox.Path, "stdout");
        var writing = Task.Run(
            () =>
            {
                for (var round = 0; round < 100; round++)
                {
                    File.WriteAllBytes(log, _data);
                    File.Move(log, log + ".1", overwrite: true);
                }
            },
            TestContext.Current.CancellationToken);

        var most = 0L;
        while (!writing.IsCompleted) most = Math.Max(most, _meter.SandboxBytesOf(_sandbox.Path, bytesPerFile: 0));

        await writing;
        Assert.Equal(0, most);
    }
}
