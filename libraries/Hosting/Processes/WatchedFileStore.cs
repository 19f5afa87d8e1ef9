using MesosOrleans.Flags;
using Microsoft.Extensions.Logging;

namespace MesosOrleans.Hosting;

/// <summary>
/// What a file says, read again when it has changed: at most every second, and only when it is asked. A file that cannot be read any more, or does not make sense, leaves in force what was read last, and is told of once.
/// </summary>
/// <typeparam name="T">What it says.</typeparam>
public sealed partial class WatchedFileStore<T>
{
    private static readonly TimeSpan Look = TimeSpan.FromSeconds(1);

    private readonly string _path;
    private readonly Func<string, T> _parse;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly Lock _gate = new();
    private T _current;
    private (DateTime, long) _version;
    private long? _lookedAt;
    private string? _problem;

    /// <summary>Reads the file.</summary>
    /// <param name="path">Of the file.</param>
    /// <param name="parse">Makes sense of its text, or throws a <see cref="FormatException"/> whose message has no secret in it.</param>
    /// <param name="time">Times how often it is looked at.</param>
    /// <param name="log">Told of changes and of what is wrong.</param>
    /// <exception cref="FormatException">It makes no sense.</exception>
    /// <exception cref="IOException">It cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">It may not be read.</exception>
    public WatchedFileStore(string path, Func<string, T> parse, TimeProvider time, ILogger log)
    {
        (_path, _parse, _time, _log) = (path, parse, time, log);
        // The version first: what is written meanwhile is another one.
        _version = VersionOf(path);
        _current = parse(Read());
        _lookedAt = time.GetTimestamp();
    }

    /// <summary>Reads the file at the first question, and until it can be read says something else.</summary>
    /// <param name="path">Of the file.</param>
    /// <param name="parse">Makes sense of its text, or throws a <see cref="FormatException"/> whose message has no secret in it.</param>
    /// <param name="untilRead">What counts until it has been read.</param>
    /// <param name="time">Times how often it is looked at.</param>
    /// <param name="log">Told of changes and of what is wrong.</param>
    public WatchedFileStore(string path, Func<string, T> parse, T untilRead, TimeProvider time, ILogger log) =>
        (_path, _parse, _current, _time, _log) = (path, parse, untilRead, time, log);

    /// <summary>What counts now.</summary>
    public T Current
    {
        get
        {
            lock (_gate)
            {
                if (_lookedAt is not { } last || _time.GetElapsedTime(last) >= Look)
                {
                    _lookedAt = _time.GetTimestamp();
                    LookAgain();
                }

                return _current;
            }
        }
    }

    private void LookAgain()
    {
        try
        {
            var version = VersionOf(_path);
            if (version != _version)
            {
                _current = _parse(Read());
                _version = version;
                LogRead(_log, _path);
            }

            _problem = null;
        }
        catch (Exception e) when (e is FormatException or IOException or UnauthorizedAccessException)
        {
            if (_problem != e.Message)
            {
                _problem = e.Message;
                Action<ILogger, string, string> write = _version == default ? LogNotYetRead : LogKept;
                write(_log, _path, e.Message);
            }
        }
    }

    private string Read() => SavedText.Read(_path, warning => LogUndecodable(_log, warning));

    private static (DateTime, long) VersionOf(string path)
    {
        var file = new FileInfo(path);
        return (file.LastWriteTimeUtc, file.Length);
    }

    [LoggerMessage(50, LogLevel.Information, "Loaded {Path}, which is new or has changed")]
    private static partial void LogRead(ILogger log, string path);

    [LoggerMessage(51, LogLevel.Warning, "The previous content of {Path} stays in force, because it cannot be reloaded: {Reason}")]
    private static partial void LogKept(ILogger log, string path, string reason);

    [LoggerMessage(52, LogLevel.Warning, "{Warning}")]
    private static partial void LogUndecodable(ILogger log, string warning);

    [LoggerMessage(53, LogLevel.Warning, "{Path} cannot be read yet: {Reason}")]
    private static partial void LogNotYetRead(ILogger log, string path, string reason);
}
