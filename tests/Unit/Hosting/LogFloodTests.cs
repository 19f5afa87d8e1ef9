using MesosOrleans.Hosting;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MesosOrleans.Tests.Unit.Hosting;

public sealed class LogFloodTests : IDisposable
{
    private const string Ours = "MesosOrleans.Slaves.SlaveGrain", OfOrleans = "Orleans.Runtime.CallbackData";
    private const int Many = LogFlood.Burst + 70;

    private readonly FakeTimeProvider _time = new();
    private readonly StringWriter _written = new();
    private readonly LogProvider _provider;

    public LogFloodTests() => _provider = new LogProvider([_written], _time);

    private string[] Lines => _written.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries);

    public void Dispose()
    {
        _provider.Dispose();
        _written.Dispose();
    }

    [Theory]
    [InlineData(OfOrleans, LogLevel.Warning, false, LogFlood.Burst)]
    [InlineData(Ours, LogLevel.Warning, true, LogFlood.Burst)]
    [InlineData(Ours, LogLevel.Warning, false, Many)]
    [InlineData(OfOrleans, LogLevel.Error, true, Many)]
    [InlineData(OfOrleans, LogLevel.Information, false, Many)]
    public void Only_warnings_of_Orleans_and_those_with_an_exception_are_left_out_of_a_flood(string category, LogLevel level, bool hasException, int written)
    {
        Say(_provider.CreateLogger(category), Many, level, exception: hasException ? new TimeoutException("late") : null);
        Assert.Equal(written, Lines.Count(line => line.Contains("said", StringComparison.Ordinal)));
    }

    [Fact]
    public void The_next_line_of_the_kind_says_how_many_were_left_out_and_other_kinds_are_not_concerned()
    {
        var log = _provider.CreateLogger(OfOrleans);
        Say(log, Many);
        Say(log, 1, kind: 2);
        _time.Advance(TimeSpan.FromSeconds(1));
        Say(log, Many);

        Assert.Equal(
            ["said 2", "said 1 [70 like this were left out]", .. Enumerable.Repeat("said 1", LogFlood.PerSecond - 1)],
            Lines[LogFlood.Burst..].Select(line => line[line.IndexOf("said", StringComparison.Ordinal)..]));
    }

    private static void Say(ILogger log, int times, LogLevel level = LogLevel.Warning, int kind = 1, Exception? exception = null)
    {
        var (id, said) = (new EventId(kind), $"said {kind}");
        for (var i = 0; i < times; i++)
            log.Log(level, id, said, exception, static (text, _) => text);
    }
}
