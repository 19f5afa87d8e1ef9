using System.Net;
using System.Text.Json.Nodes;
using MesosOrleans.Api;
using MesosOrleans.Cli.Cluster;
using MesosOrleans.Cli.Commands;
using MesosOrleans.Cli.Listings;
using MesosOrleans.Cli.Problems;
using MesosOrleans.Cli.Tasks;
using MesosOrleans.Cli.Transport;
using MesosOrleans.Connection;
using MesosOrleans.Flags;
using MesosOrleans.Http;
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

    private readonly string _group;
    private readonly CancellationTokenSource _cancel;
    private readonly MasterHttp _client;
    private readonly HashSet<string> _reported = [];
    private bool _hasAnswer;

    public ServiceSession(string group, FlagValues values, CancellationToken interrupt)
    {
        (_group, Values) = (group, values);
        _client = new MasterHttp(values);
        _cancel = CancellationTokenSource.CreateLinkedTokenSource(interrupt);
    }

    public FlagValues Values { get; }

    public MasterHttp Master => _client;

    /// <summary>Ends at an interrupt, or after <see cref="Timeout"/>.</summary>
    public CancellationToken Cancel => _cancel.Token;

    /// <summary>The first argument. If it names a member's work, this is the full name.</summary>
    public string Work { get => field ?? Values.Positional[0]; private set; }

    /// <summary><see cref="Work"/>, escaped for a route.</summary>
    public string Name => RouteOf(Work);

    /// <summary>Declares a subcommand. Its <paramref name="usage"/> is its name and arguments, with optional ones in brackets.</summary>
    public static Command Command(
        string group, string usage, string summary, Func<ServiceSession, Task> run, ArgumentKind names, params Flag[] own)
    {
        var words = usage.Split(' ');
        var arguments = words.Length > 1 ? string.Join(' ', words[1..]) : null;
        var takes = arguments switch { null => ArgumentKind.Nothing, "[FILE]" => ArgumentKind.Files, _ => names };
        var namesWork = group is "service" or "job" or "volumes" && words is [_, "NAME" or "COPY" or "SERVICE", ..];
        return new(words[0], summary, args => Run(group, Flags(), args, namesWork ? RunQualified : run), Flags, takes);

        async Task RunQualified(ServiceSession session)
        {
            session.Work = await WorkNames.Qualify(session.Master, session.Work, session.Cancel);
            await run(session);
        }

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

    public static void Warn(IEnumerable<string> warnings)
    {
        foreach (var warning in warnings) Report($"warning: {warning}");
    }

    public void Print(string text, string json) => Console.Out.Write(Values.Get(ClusterFlags.Json) ? json.TrimEnd() + "\n" : text);

    /// <summary>Prints the text, or with <c>--json</c> the answer's array of that name.</summary>
    public void PrintList(string text, SiloAnswer answer, string name) => Print(text, ListingText.Json(Cells.Items(answer.Json(), name)));

    /// <summary>Once a silo has answered, this waits through an outage.</summary>
    public Task<SiloAnswer> Get(string route) =>
        _hasAnswer ? Receive(_client.Transport.Poll("v2/" + route, _cancel.Token), locate: null) : Send(HttpMethod.Get, route);

    public async Task<T> Read<T>(string route) => (await Get(route)).Read<T>();

    /// <summary>As <see cref="Get"/>, but null for 404.</summary>
    public async Task<SiloAnswer?> Find(string route)
    {
        try
        {
            return await Get(route);
        }
        catch (SiloException e) when (e.Status == HttpStatusCode.NotFound)
        {
            return null;
        }
    }

    /// <summary><paramref name="locate"/> turns the path of an invalid field into the place where the user wrote it.</summary>
    public Task<SiloAnswer> Send(HttpMethod method, string route, JsonNode? body = null, Func<string, string>? locate = null)
    {
        var json = body is null ? null : RequestJson.ToBytes(body);
        return Receive(_client.Transport.Send(new(method, "v2/" + route, json), _cancel.Token), locate);
    }

    public Task Pause() => Task.Delay(PollInterval, _cancel.Token);

    /// <summary>Why the work waits, or null. The explanation is an extra, so a failure to get it does not fail the command.</summary>
    public async Task<string?> Explain(WaitQuery query)
    {
        try
        {
            return await query.Ask(_client, _cancel.Token) is { } why && Cells.Of(why, "waiting") == "yes"
                ? Cells.Of(why, "summary")
                : null;
        }
        catch (Exception e) when (e is CliException or MasterUnreachableException)
        {
            return null;
        }
    }

    public Task<Problem[]> ProblemsOf(string kind, string name) => _client.ProblemsOf(kind, name, _cancel.Token);

    /// <summary>Prints why the tasks of a service or job fail, once for each cause.</summary>
    public async Task ReportProblems(string kind, string name)
    {
        foreach (var problem in await ProblemsOf(kind, name))
        {
            if (problem.Task is null) continue;

            // The silo leaves the output out if the agent is slow, so a problem is shown again when its output arrives.
            var key = $"{name} {problem.Kind == Problem.Starting} {problem.Cause.Split(": ", 2)[^1]}";
            var isNew = _reported.Add(key);
            var hasNewOutput = (problem.Stderr ?? problem.Stdout ?? problem.Log) is [_, ..] && _reported.Add($"output of {key}");
            if (isNew || hasNewOutput) await Console.Error.WriteAsync(ProblemText.Of(problem));
        }
    }

    public void Dispose()
    {
        _client.Dispose();
        _cancel.Dispose();
    }

    private async Task<SiloAnswer> Receive(Task<SiloAnswer> request, Func<string, string>? locate)
    {
        try
        {
            var answer = await request;
            _hasAnswer = true;
            return answer;
        }
        catch (SiloException e) when (e.Error is { } error)
        {
            throw Reword(e, error, locate);
        }
        catch (SiloException e) when (e.Status == HttpStatusCode.NotFound)
        {
            throw new CliException("this master has no service scheduler: check --master, or upgrade the silos");
        }
    }

    private SiloException Reword(SiloException refusal, ErrorAnswer answer, Func<string, string>? locate)
    {
        string[] errors =
        [
            .. from detail in answer.Details ?? []
               from error in detail.Errors
               let path = detail.Path
               select TerminalText.Escape(path == "/" ? error : $"{locate?.Invoke(path) ?? path}: {error}"),
        ];
        if (errors.Length > 0 && locate is not null)
        {
            return new(refusal.Answer, string.Join("\n  ", errors.Prepend("the definition is not valid:")), ExitCodes.BadUsage);
        }

        var message = answer.Deployments is [var running, ..]
            ? $"deployment {running.Id} is still under way: wait for it, or cancel it with --force"
            : string.Join('\n', errors.DefaultIfEmpty(answer.Message));
        return new(refusal.Answer, message + refusal.Code switch
        {
            RefusalCodes.NotFound when _group == "volumes" => "\n'mesos volumes list' and 'mesos volumes operations' show the names.",
            RefusalCodes.NotFound or RefusalCodes.NoRoute => $"\n'mesos {_group} list' shows the full names.",
            RefusalCodes.Forbidden when locate is not null =>
                "\nUse your own role and user, which 'mesos whoami' shows, and a name that no other owner's work has.",
            _ => "",
        });
    }

    public static async Task<int> Run(string group, FlagSet flags, string[] args, Func<ServiceSession, Task> command)
    {
        if (!ProgramFlags.Read(flags, args, out var values, out var code))
        {
            return code;
        }

        using var interrupt = new Interrupt();
        using var session = new ServiceSession(group, values, interrupt.Token);
        if (flags.Flags.Contains(Timeout) && values.Get(Timeout) is { } timeout)
        {
            session._cancel.CancelAfter(timeout);
        }

        try
        {
            await command(session);
            return ExitCodes.Ok;
        }
        catch (OperationCanceledException) when (session._cancel.IsCancellationRequested && flags.Flags.Contains(Timeout))
        {
            throw new CliException(
                $"stopped waiting; work that has begun goes on, and 'mesos {group} list' shows it; 'mesos status' names any problem",
                interrupt.Token.IsCancellationRequested ? ExitCodes.Interrupted : ExitCodes.TimedOut);
        }
    }
}
