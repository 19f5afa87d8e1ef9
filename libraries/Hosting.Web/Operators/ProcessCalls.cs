using System.Collections.Immutable;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.FileTrees;
using MesosOrleans.Hosting;
using MesosOrleans.Http;
using MesosOrleans.Operators;
using MesosOrleans.Web;
using MesosOrleans.Wire;

namespace MesosOrleans.AgentHost.Http.Operators;

/// <summary>The calls of operators that concern the process itself, which masters and agents answer alike.</summary>
/// <param name="about">Version and flags.</param>
/// <param name="verbosity">How much is logged.</param>
/// <param name="files">What may be shown.</param>
/// <param name="metrics">The metrics that the request may see and that have a value within the time, by name.</param>
internal sealed class ProcessCalls(
    AboutProcess about, Verbosity verbosity, AttachedFiles files,
    Func<HttpContext, TimeSpan?, Task<SortedDictionary<string, double>>> metrics)
{
    // As the system's S_IFMT has them.
    private const uint File = 0x8000, Directory = 0x4000, Link = 0xA000;

    /// <param name="http">Answered.</param>
    /// <param name="type">Of the call.</param>
    /// <param name="call">With the part that belongs to its type.</param>
    /// <param name="format">Of the answer.</param>
    public async Task Answer(HttpContext http, ProcessCallType type, IProcessCall call, MessageFormat format)
    {
        ProcessResponse? answer = null;
        IResult? other = null;
        switch (type)
        {
            case ProcessCallType.GetHealth:
                answer = new() { Type = ProcessResponseType.GetHealth, GetHealth = new HealthPart(Healthy: true) };
                break;
            case ProcessCallType.GetFlags:
                answer = new() { Type = ProcessResponseType.GetFlags, GetFlags = new FlagsPart { Flags = Flags(http) } };
                break;
            case ProcessCallType.GetVersion:
                answer = new() { Type = ProcessResponseType.GetVersion, GetVersion = new VersionPart(Version()) };
                break;
            case ProcessCallType.GetMetrics:
                var values = await metrics(http, call.GetMetrics!.Timeout);
                answer = new() { Type = ProcessResponseType.GetMetrics, GetMetrics = new MetricsPart { Metrics = [.. values.Select(one => new MetricMessage(one.Key) { Value = one.Value })] } };
                break;
            case ProcessCallType.GetLoggingLevel:
                answer = new() { Type = ProcessResponseType.GetLoggingLevel, GetLoggingLevel = new LoggingLevelPart((uint)verbosity.Level) };
                break;
            case ProcessCallType.SetLoggingLevel:
                other = Raise(call.SetLoggingLevel!);
                break;
            case ProcessCallType.ListFiles:
                other = List(http, call.ListFiles!.Path, out answer);
                break;
            case ProcessCallType.ReadFile:
                other = Read(http, call.ReadFile!, out answer);
                break;
        }

        await (other is null ? ApiCall.Answer(http, ProcessResponseCodec.Instance, answer!, format) : other.ExecuteAsync(http));
    }

    private ImmutableArray<FlagMessage> Flags(HttpContext http) =>
        [.. about.FlagsFor(http).Select(flag => new FlagMessage(flag.Key) { Value = flag.Value })];

    private VersionMessage Version() =>
        new(MesosRelease.OfApis)
        {
            BuildDate = BuildText.Date(about.BuiltAt),
            BuildTime = about.BuiltAt.ToUnixTimeSeconds(),
            GitSha = BuildText.Git.Sha,
            GitBranch = BuildText.Git.Branch,
            GitTag = BuildText.Git.Tag,
        };

    private IResult Raise(SetLoggingLevelCall call)
    {
        if (call.Duration < TimeSpan.Zero || call.Level > int.MaxValue)
        {
            return TypedResults.Text(
                $"Invalid level {call.Level} or duration {call.Duration}: expected a level from 0 on and a duration that is not negative", statusCode: StatusCodes.Status400BadRequest);
        }

        verbosity.Raise((int)call.Level, call.Duration);
        return TypedResults.Ok();
    }

    private IResult? List(HttpContext http, string path, out ProcessResponse? answer)
    {
        answer = null;
        if (BrowseEndpoint.List(http, files, path, out var found) is { } refusal)
        {
            return refusal;
        }

        var (owners, parent) = (new FileOwnerClient(), path.TrimEnd('/'));
        answer = new() { Type = ProcessResponseType.ListFiles, ListFiles = new FilesPart { FileInfos = [.. found.Select(file => Of(parent, file, owners))] } };
        return null;
    }

    private IResult? Read(HttpContext http, ReadFileCall call, out ProcessResponse? answer)
    {
        answer = null;
        if (FilesEndpoint.Open(http, files, call.Path, "read", out var opened) is { } refusal)
        {
            return refusal;
        }

        using var file = opened.File!;
        var isBehind = call.Offset >= (ulong)opened.Length;
        var data = isBehind ? [] : FilesEndpoint.Page(file, (long)call.Offset, (long)Math.Min(call.Length ?? long.MaxValue, long.MaxValue));
        answer = new() { Type = ProcessResponseType.ReadFile, ReadFile = new FileDataPart((ulong)opened.Length, [.. data]) };
        return null;
    }

    private static FileMessage Of(string parent, ListedFile file, FileOwnerClient owners) => new($"{parent}/{file.Name}")
    {
        Nlink = (int)file.Status.Links,
        Size = (ulong)file.Status.Size,
        Mtime = file.Status.Modified - DateTimeOffset.UnixEpoch,
        Mode = (uint)file.Status.Mode | file.Status.Kind switch { FileKind.File => File, FileKind.Directory => Directory, FileKind.Link => Link, _ => 0 },
        Uid = owners.User(file.Status.UserId),
        Gid = owners.Group(file.Status.GroupId),
    };
}
