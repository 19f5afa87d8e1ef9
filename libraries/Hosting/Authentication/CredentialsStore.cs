using System.Collections.Immutable;
using MesosOrleans.Hosting;
using Microsoft.Extensions.Logging;

namespace MesosOrleans.Authentication;

/// <summary>A credentials file, read again when it has changed. One that others can read draws a warning (rule 19.8).</summary>
public sealed class CredentialsStore
{
    private readonly WatchedFileStore<ImmutableDictionary<string, Credential>> _file;

    /// <summary>Reads the file.</summary>
    /// <param name="path">Of the file.</param>
    /// <param name="time">Times how often it is looked at.</param>
    /// <param name="log">Told of changes and of what is wrong.</param>
    /// <exception cref="CredentialsException">It cannot be read, or is not sound.</exception>
    public CredentialsStore(string path, TimeProvider time, ILogger log)
    {
        // After the first read, commenting out the last login revokes it. A blank file may just be in the middle of being written.
        _file = Watch(path, text => Parse(text, mayBeEmpty: _file is not null && !string.IsNullOrWhiteSpace(text)), time, log);
    }

    /// <summary>Those in force now, by principal.</summary>
    public ImmutableDictionary<string, Credential> Current => _file.Current;

    /// <summary>The one credential of a program's file, as it is now.</summary>
    /// <exception cref="CredentialsException">The file cannot be read, or does not hold exactly one.</exception>
    public static Credential ReadOne(string path, ILogger log) => WatchOne(path, TimeProvider.System, log)();

    /// <summary>The one credential of a program's file, as it is whenever that is asked for.</summary>
    /// <param name="path">Of the file.</param>
    /// <param name="time">Times how often it is looked at.</param>
    /// <param name="log">Told of changes and of what is wrong.</param>
    /// <exception cref="CredentialsException">The file cannot be read, or does not hold exactly one.</exception>
    public static Func<Credential> WatchOne(string path, TimeProvider time, ILogger log)
    {
        var file = Watch(path, CredentialsText.ParseOne, time, log);
        return () => file.Current;
    }

    private static WatchedFileStore<T> Watch<T>(string path, Func<string, T> parse, TimeProvider time, ILogger log)
    {
        try
        {
            // Whoever writes it anew may forget its mode.
            return new WatchedFileStore<T>(
                path,
                text =>
                {
                    SecretFileStore.Check(path, log);
                    return parse(text);
                },
                time,
                log);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException)
        {
            throw Unusable(path, e);
        }
    }

    private static ImmutableDictionary<string, Credential> Parse(string text, bool mayBeEmpty) =>
        CredentialsText.Parse(text, mayBeEmpty).ToImmutableDictionary(credential => credential.Principal, StringComparer.Ordinal);

    private static CredentialsException Unusable(string path, Exception reason) => new($"the credentials file {path} cannot be used: {reason.Message}", reason);
}
