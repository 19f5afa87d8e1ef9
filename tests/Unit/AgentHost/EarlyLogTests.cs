using MesosOrleans.AgentHost;
using Xunit;

namespace MesosOrleans.Tests.Unit.AgentHost;

public sealed class EarlyLogTests
{
    [Fact]
    public void Messages_from_before_the_real_log_reach_it_in_their_order_and_afterwards_all_does()
    {
        using var early = new EarlyLog();
        using var lines = new Lines();
        using var real = new LoggerFactory([lines]);
        var (connection, credentials) = (early.CreateLogger("connection"), early.CreateLogger("credentials"));

        Say(credentials, LogLevel.Warning, "others may read it");
        Say(connection, LogLevel.Debug, "not kept");
        Say(connection, LogLevel.Information, "linked");
        Say(connection, LogLevel.Error, "no master");
        early.PassTo(real);
        Say(connection, LogLevel.Information, "connected");
        Say(early.CreateLogger("session"), LogLevel.Information, "registered");

        Assert.Equal(
            [
                "Warning credentials: others may read it", "Information connection: linked", "Error connection: no master",
                "Information connection: connected", "Information session: registered",
            ],
            lines.All);
    }

    private static void Say(ILogger log, LogLevel level, string text) => log.Log(level, default, text, null, static (state, _) => state);

    private sealed class Lines : ILoggerProvider
    {
        public List<string> All { get; } = [];

        public ILogger CreateLogger(string categoryName) => new Logger(All, categoryName);

        public void Dispose()
        {
        }
    }

    private sealed class Logger(List<string> lines, string category) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            lines.Add($"{logLevel} {category}: {formatter(state, exception)}");
    }
}
