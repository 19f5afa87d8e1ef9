using MesosOrleans.Authentication;
using MesosOrleans.Flags;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MesosOrleans.Tests.Unit.Authentication;

public sealed class CredentialsStoreTests : IDisposable
{
    private const UnixFileMode Owner = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly string _path = Path.GetTempFileName();
    private readonly FakeTimeProvider _time = new();
    private readonly Lines _log = new();

    public void Dispose() => File.Delete(_path);

    [Theory, InlineData("#ada s3cret\n", 0), InlineData("""{"credentials": []}""", 0), InlineData("", 1)]
    public void The_last_login_can_be_revoked_but_not_by_a_truncated_file(string text, int left)
    {
        File.WriteAllText(_path, "ada s3cret\n");
        var store = new CredentialsStore(_path, _time, _log);

        File.WriteAllText(_path, text);
        _time.Advance(TimeSpan.FromMinutes(1));

        Assert.Equal(left, store.Current.Count);
    }

    [Fact]
    public void A_changed_file_is_read_again()
    {
        Write("ada s3cret");
        var store = new CredentialsStore(_path, _time, _log);
        Assert.Equal("s3cret", store.Current["ada"].Secret);

        Write("ada another\nbob hush");
        _time.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal("another", store.Current["ada"].Secret);
        Assert.Equal("hush", store.Current["bob"].Secret);
    }

    [Fact]
    public void A_file_that_is_not_sound_any_more_leaves_the_last_one_in_force_and_says_so_without_secrets()
    {
        Write("ada s3cret");
        var store = new CredentialsStore(_path, _time, _log);

        Write("ada another hush");
        _time.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal("s3cret", store.Current["ada"].Secret);
        var warning = Assert.Single(_log.Warnings);
        Assert.Contains("line 1 has 3 words", warning, StringComparison.Ordinal);
        Assert.DoesNotContain("hush", warning, StringComparison.Ordinal);
    }

    [Theory, InlineData(UnixFileMode.OtherRead), InlineData(UnixFileMode.GroupRead)]
    public void A_file_that_others_can_read_draws_a_warning_at_the_start_and_when_it_has_changed(UnixFileMode others)
    {
        Write("ada s3cret");
        var store = new CredentialsStore(_path, _time, _log);
        _ = CredentialsStore.WatchOne(_path, _time, _log);
        Assert.Empty(_log.Warnings);

        File.SetUnixFileMode(_path, Owner | others);
        _ = new CredentialsStore(_path, _time, _log);
        _ = CredentialsStore.WatchOne(_path, _time, _log);
        Assert.Equal(2, _log.Warnings.Count);

        File.WriteAllText(_path, "ada another");
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal("another", store.Current["ada"].Secret);

        Assert.Equal(3, _log.Warnings.Count);
        Assert.All(_log.Warnings, warning => Assert.Equal($"{_path}, which holds a secret, can be read by others: its mode should be 0600", warning));
    }

    [Fact]
    public void The_key_of_a_certificate_that_others_can_read_draws_the_warning_too()
    {
        Write("key");
        var flags = new FlagSet("sample", "Has a key.", [.. TlsFlags.All]).Parse([$"--tls_key={_path}"]);
        TlsFlags.CheckKey(flags, _log);
        Assert.Empty(_log.Warnings);

        File.SetUnixFileMode(_path, Owner | UnixFileMode.GroupRead);
        TlsFlags.CheckKey(flags, _log);

        Assert.Single(_log.Warnings);
    }

    [Fact]
    public void The_one_credential_of_an_agent_is_what_its_file_says_now()
    {
        Write("agents s3cret");
        var credential = CredentialsStore.WatchOne(_path, _time, _log);
        Assert.Equal(new Credential("agents", "s3cret"), credential());

        Write("agents another");
        _time.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(new Credential("agents", "another"), credential());
    }

    [Fact]
    public void A_file_that_is_not_there_is_named()
    {
        var refusal = Assert.Throws<CredentialsException>(() => new CredentialsStore("/nonexistent/credentials", _time, _log));

        Assert.Contains("/nonexistent/credentials", refusal.Message, StringComparison.Ordinal);
    }

    private void Write(string text)
    {
        File.WriteAllText(_path, text);
        File.SetUnixFileMode(_path, Owner);
    }

    private sealed class Lines : ILogger
    {
        public List<string> Warnings { get; } = [];

        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (logLevel == LogLevel.Warning)
            {
                Warnings.Add(formatter(state, exception));
            }
        }
    }
}
