using MesosOrleans.Hosting;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Unit.Hosting;

public sealed class SurroundingsTests
{
    [Theory, InlineData("copytruncate"), InlineData("create"), InlineData("nocreate")]
    public void The_log_file_holds_only_the_lines_after_a_rotation(string mode)
    {
        using var folder = new TemporaryFolder();
        var path = $"{folder.Path}/agent.log";
        using var log = new LogFileWriter(path);
        log.WriteLine("before");

        if (mode == "copytruncate") File.Copy(path, path + ".1");
        else File.Move(path, path + ".1");
        if (mode != "nocreate") File.WriteAllText(path, "");
        log.WriteLine("after");

        Assert.Equal(("before\n", "after\n"), (File.ReadAllText(path + ".1"), File.ReadAllText(path)));
    }

    [Theory]
    [InlineData("/tmp", "/tmp"), InlineData("/tmp/mesos", "/tmp"), InlineData("/var/tmp/a/b", "/var/tmp")]
    [InlineData("/tmpfiles", null), InlineData("/var/lib/mesos/tmp", null)]
    public void A_work_directory_is_temporary_by_its_place(string path, string? root) =>
        Assert.Equal(root, TemporaryWorkDirectory.RootOf(path));
}
