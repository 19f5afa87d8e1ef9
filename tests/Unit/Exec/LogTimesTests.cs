using MesosOrleans.AgentHost.Http;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Unit.Exec;

public sealed class LogTimesTests
{
    private readonly LogTimes _times = new();

    [Fact]
    public void A_day_of_output_is_found_within_a_tenth_of_its_age_and_never_too_late()
    {
        const int Day = 86_400;
        var start = DateTimeOffset.UnixEpoch;
        for (var second = 0; second <= Day; second += 5) Record("log", second, start.AddSeconds(second));

        foreach (var age in (int[])[7, 60, 600, 3600, 80_000])
        {
            Assert.InRange(_times.SizeAt("log", start.AddSeconds(Day - age))!.Value, Day - age - 5 - (age / 10), Day - age);
        }
    }

    [Fact]
    public void A_log_is_entered_at_its_noted_size_and_whole_if_the_agent_has_no_note()
    {
        using var folder = new TemporaryFolder();
        var log = new SandboxAddress(folder.Path, folder.File("stdout", "old\nnew\n"), null);
        var later = TimeProvider.System.GetUtcNow().AddHours(1);
        File.SetLastWriteTimeUtc(log.File, later.AddHours(1).UtcDateTime);
        Assert.Equal(0, RotatedFiles.FindTime(log, later, _times)!.Offset);

        Record(RotatedFiles.Measure(log)!.Value.Identity, 4, later);

        Assert.Equal(4, RotatedFiles.FindTime(log, later, _times)!.Offset);
        Assert.Equal(8, RotatedFiles.FindTime(log, later.AddHours(2), _times)!.Offset);
    }

    private void Record(string file, long size, DateTimeOffset now) => _times.Record(new Dictionary<string, long> { [file] = size }, now);
}
