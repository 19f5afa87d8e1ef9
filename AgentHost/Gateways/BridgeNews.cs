using MesosOrleans.Links;

namespace MesosOrleans.AgentHost.Gateways;

/// <summary>Collects the events and log lines of the bridge's Orleans client until the agent fetches them.</summary>
internal sealed class BridgeNews : ILoggerProvider
{
    /// <summary>Lines pile up only while the agent is frozen. The oldest ones then go.</summary>
    private const int LinesMax = 1_000;

    private readonly Lock _gate = new();
    private readonly Queue<BridgeLogLine> _lines = [];
    private volatile TaskCompletionSource _arrival = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _hasChanged;
    private bool _wasLost;

    /// <summary>Ends when there is something to take.</summary>
    public Task Arrival => _arrival.Task;

    public void RecordChange() => Record(() => _hasChanged = true);

    public void RecordLoss() => Record(() => _wasLost = true);

    public BridgeStatus Take(IGateway gateway)
    {
        lock (_gate)
        {
            var status = new BridgeStatus(gateway.ClusterId, [.. gateway.Masters], gateway.Refusal, _hasChanged, _wasLost, [.. _lines]);
            _hasChanged = false;
            _wasLost = false;
            _lines.Clear();
            _arrival = new(TaskCreationOptions.RunContinuationsAsynchronously);
            return status;
        }
    }

    public ILogger CreateLogger(string categoryName) => new Logger(this, categoryName);

    public void Dispose()
    {
    }

    private void RecordLine(BridgeLogLine line) => Record(() =>
    {
        _lines.Enqueue(line);
        if (_lines.Count > LinesMax)
        {
            _lines.Dequeue();
        }
    });

    private void Record(Action change)
    {
        lock (_gate)
        {
            change();
            _arrival.TrySetResult();
        }
    }

    private sealed class Logger(BridgeNews news, string category) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            var text = formatter(state, exception);
            news.RecordLine(new(category, logLevel, eventId.Id, exception is null ? text : $"{text}: {exception.Message}"));
        }
    }
}
