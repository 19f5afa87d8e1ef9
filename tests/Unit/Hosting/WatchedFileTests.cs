using System.Globalization;
using MesosOrleans.Hosting;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MesosOrleans.Tests.Unit.Hosting;

public sealed class WatchedFileTests : IDisposable
{
    private readonly string _path = Path.Combine(Path.GetTempPath(), $"watched-{Guid.NewGuid():N}");
    private readonly FakeTimeProvider _time = new();
    private readonly Warnings _log = new();

    public void Dispose() => File.Delete(_path);

    [Fact]
    public void A_file_that_comes_later_counts_from_then_on_and_its_absence_is_told_once()
    {
        var store = new WatchedFileStore<int>(_path, text => int.Parse(text, CultureInfo.InvariantCulture), -1, _time, _log);
        Assert.Equal(-1, store.Current);
        Assert.Equal(-1, AfterASecond(store));
        Assert.Equal(1, _log.Count);

        File.WriteAllText(_path, "7");
        Assert.Equal(-1, store.Current);
        Assert.Equal(7, AfterASecond(store));

        File.Delete(_path);
        Assert.Equal(7, AfterASecond(store));
        Assert.Equal(2, _log.Count);
    }

    private int AfterASecond(WatchedFileStore<int> store)
    {
        _time.Advance(TimeSpan.FromSeconds(1));
        return store.Current;
    }

    private sealed class Warnings : ILogger
    {
        public int Count { get; private set; }

        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Count += logLevel == LogLevel.Warning ? 1 : 0;
    }
}
