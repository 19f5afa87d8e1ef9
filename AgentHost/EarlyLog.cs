namespace MesosOrleans.AgentHost;

/// <summary>
/// The log of what starts before the host that has the real one: it keeps all but debug messages until <see cref="PassTo"/>, and from then
/// on is that log. Safe for many threads.
/// </summary>
internal sealed class EarlyLog : ILoggerFactory
{
    private readonly Lock _gate = new();
    private readonly List<Action<ILoggerFactory>> _kept = [];
    private volatile ILoggerFactory? _real;

    /// <summary>Writes what was kept, in its order.</summary>
    /// <param name="real">Stays the caller's.</param>
    public void PassTo(ILoggerFactory real)
    {
        lock (_gate)
        {
            _kept.ForEach(step => step(real));
            _kept.Clear();
            _real = real;
        }
    }

    /// <inheritdoc/>
    public ILogger CreateLogger(string categoryName) => _real?.CreateLogger(categoryName) ?? new Logger(this, categoryName);

    /// <inheritdoc/>
    public void AddProvider(ILoggerProvider provider) => WhenReal(real => real.AddProvider(provider));

    /// <inheritdoc/>
    public void Dispose()
    {
    }

    private void WhenReal(Action<ILoggerFactory> step)
    {
        lock (_gate)
        {
            if (_real is { } real)
            {
                step(real);
            }
            else
            {
                _kept.Add(step);
            }
        }
    }

    private sealed class Logger : ILogger
    {
        private readonly EarlyLog _early;
        private volatile ILogger? _real;

        public Logger(EarlyLog early, string category)
        {
            _early = early;
            early.WhenReal(real => _real = real.CreateLogger(category));
        }

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => _real?.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => _real?.IsEnabled(logLevel) ?? logLevel >= LogLevel.Information;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (_real is { } real)
            {
                real.Log(logLevel, eventId, state, exception, formatter);
            }
            else if (IsEnabled(logLevel))
            {
                // The caller may use its state again.
                var text = formatter(state, exception);
                _early.WhenReal(_ => _real!.Log(logLevel, eventId, text, exception, static (kept, _) => kept));
            }
        }
    }
}
