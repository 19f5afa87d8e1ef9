using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MesosOrleans.Cli.Cluster;
using MesosOrleans.Cli.Commands;
using MesosOrleans.Cli.Tasks;
using MesosOrleans.Connection;
using MesosOrleans.Flags;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Services;

/// <summary>One run of <c>mesos service</c> or <c>mesos job</c>: its flags, its requests to <c>/v2</c> and its output.</summary>
internal sealed class ServiceSession : IDisposable
{
    public static readonly Flag<bool> Wait = Flag.Bool("wait", true, "Shows progress until the work has ended.").FromCommandLineOnly();

    public static readonly Flag<TimeSpan?> Timeout = Flag.OptionalValue("timeout",
        FlagKinds.Duration(TimeSpan.FromMilliseconds(1), TimeSpan.FromDays(49), TimeSpan.FromMinutes(10)),
        "Stops waiting after this time and exits with 124. The work goes on.").FromCommandLineOnly();

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>A command that waits outlasts a failover, but a script must not hang on a cluster that is gone.</summary>
    private static readonly TimeSpan OutageTimeout = TimeSpan.FromMinutes(10);

    private readonly CancellationTokenSource _cancel;
    private OperatorClient _client;
    private bool _hasAnswer;

    private ServiceSession(FlagValues values, CancellationToken interrupt)
    {
        Values = values;
        _client = new OperatorClient(values);
        _cancel = CancellationTokenSource.CreateLinkedTokenSource(interrupt);
    }

    public FlagValues Values { get; }

    /// <summary>The first argument, escaped for a route.</summary>
    public string Name => RouteOf(Values.Positional[0]);

    /// <summary>Declares a subcommand. Its <paramref name="usage"/> is its name and arguments, with optional ones in brackets.</summary>
    public static Command Command(
        string group, string usage, string summary, Func<ServiceSession, Task> run, ArgumentKind names, params Flag[] own)
    {
        var words = usage.Split(' ');
        var arguments = words.Length > 1 ? string.Join(' ', words[1..]) : null;
        var takes = arguments switch { null => ArgumentKind.Nothing, "[FILE]" => ArgumentKind.Files, _ => names };
        return new(words[0], summary, args => Run(group, Flags(), args, run), Flags, takes);

        FlagSet Flags() => new FlagSet($"mesos {group} {words[0]}", summary,
            [ClusterFlags.Master, .. ClusterFlags.Access, ClusterFlags.Json, .. own], arguments).WithRule(Validate);

        string? Validate(FlagValues values) =>
            values.Positional.Length >= words.Length || values.Positional.Length < words.Skip(1).Count(word => word[0] != '[')
                ? $"expected 'mesos {group} {usage}'"
                : own.Contains(Wait) && !values.Get(Wait) && values.IsGiven(Timeout) ? "--timeout has no effect with --no-wait: remove one"
                : null;
    }

    /// <summary>Refuses empty parts and dots, which would lead to another route, such as that of all services.</summary>
    public static string RouteOf(string name) =>
        name.Trim('/').Split('/') is var parts && parts.Any(part => part.Trim() is "" or "." or "..")
            ? throw new CliException($"'{name}' is not a name: expected one such as web", ExitCodes.BadUsage)
            : string.Join('/', parts.Select(Uri.EscapeDataString));

    public static void Report(string line) => Console.Error.WriteLine(TerminalText.Escape(line));

    public void Print(string text, string json) => Console.Out.Write(Values.Get(ClusterFlags.Json) ? json.TrimEnd() + "\n" : text);

    /// <summary>Once a silo has answered, this waits through an outage.</summary>
    public async Task<JsonElement> Get(string route)
    {
        var began = TimeProvider.System.GetTimestamp();
        for (var isFirst = true; ; isFirst = false)
        {
            try
            {
                return await Send(HttpMethod.Get, route);
            }
            catch (Exception e) when (e is MasterUnreachableException or CliException { IsTransient: true }
                && _hasAnswer && TimeProvider.System.GetElapsedTime(began) < OutageTimeout)
            {
                if (isFirst)
                {
                    Report("the masters do not answer; waiting for them");
                }

                // A new client asks ZooKeeper for the leader again.
                _client.Dispose();
                _client = new OperatorClient(Values);
                await Task.Delay(5 * PollInterval, _cancel.Token);
            }
        }
    }

    /// <summary>As <see cref="Get"/>, but null for 404.</summary>
    public async Task<JsonElement?> Find(string route)
    {
        try
        {
            return await Get(route);
        }
        catch (CliException e) when (e.IsNotFound)
        {
            return null;
        }
    }

    /// <summary><paramref name="locate"/> turns the path of an invalid field into the place where the user wrote it.</summary>
    public async Task<JsonElement> Send(HttpMethod method, string route, JsonNode? body = null, Func<string, string>? locate = null)
    {
        try
        {
            var json = body is null ? null : Encoding.UTF8.GetBytes(body.ToJsonString());
            var answer = JsonElement.Parse(await _client.Send(method, "v2/" + route, json, _cancel.Token));
            _hasAnswer = true;
            return answer;
        }
        catch (CliException e) when (e.Message.StartsWith('{'))
        {
            throw Reword(e, locate);
        }
        catch (CliException e) when (e.IsNotFound)
        {
            throw new CliException("this master has no service scheduler: check --master, or upgrade the silos");
        }
    }

    public Task Pause() => Task.Delay(PollInterval, _cancel.Token);

    /// <summary>Why the work waits, or null. The explanation is an extra, so a failure to get it does not fail the command.</summary>
    public async Task<string?> Explain(WaitQuery query)
    {
        try
        {
            return await query.Ask(_client.Master, _cancel.Token) is { } answer && answer.Is("waiting") ? answer.Text("summary") : null;
        }
        catch (Exception e) when (e is CliException or MasterUnreachableException)
        {
            return null;
        }
    }

    public void Dispose()
    {
        _client.Dispose();
        _cancel.Dispose();
    }

    private static CliException Reword(CliException refusal, Func<string, string>? locate)
    {
        var answer = JsonElement.Parse(refusal.Message);
        string[] errors =
        [
            .. from detail in answer.Items("details")
               from error in detail.Items("errors")
               let path = detail.Cell("path")
               select TerminalText.Escape(path == "/" ? $"{error}" : $"{locate?.Invoke(path) ?? path}: {error}"),
        ];
        if (errors.Length > 0 && locate is not null)
        {
            return new(string.Join("\n  ", errors.Prepend("the definition is not valid:")), ExitCodes.BadUsage);
        }

        var message = answer.Items("deployments") is [var running, ..]
            ? $"deployment {running.Cell("id")} is still under way: wait for it, or cancel it with --force"
            : string.Join('\n', errors.DefaultIfEmpty(answer.Cell("message").Replace("App '", "Service '", StringComparison.Ordinal)));
        return new(message) { IsTransient = refusal.IsTransient, IsNotFound = refusal.IsNotFound };
    }

    private static async Task<int> Run(string group, FlagSet flags, string[] args, Func<ServiceSession, Task> command)
    {
        if (!ProgramFlags.Read(flags, args, out var values, out var code))
        {
            return code;
        }

        using var interrupt = new Interrupt();
        using var session = new ServiceSession(values, interrupt.Token);
        if (flags.Flags.Contains(Timeout) && values.Get(Timeout) is { } timeout)
        {
            session._cancel.CancelAfter(timeout);
        }

        try
        {
            await command(session);
            return ExitCodes.Ok;
        }
        catch (OperationCanceledException) when (session._cancel.IsCancellationRequested && flags.Flags.Contains(Wait))
        {
            throw new CliException($"stopped waiting; work that has begun goes on, and 'mesos {group} list' shows it",
                interrupt.Token.IsCancellationRequested ? ExitCodes.Interrupted : ExitCodes.TimedOut);
        }
        catch (JsonException e)
        {
            throw new CliException($"the answer is not a silo's ({e.Message}); check --master");
        }
    }
}
