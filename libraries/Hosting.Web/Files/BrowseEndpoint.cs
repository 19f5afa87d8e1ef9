using System.Collections.Immutable;
using System.Text.Json.Serialization;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.FileTrees;
using MesosOrleans.Http;
using MesosOrleans.Web;
using Microsoft.AspNetCore.Http.HttpResults;

namespace MesosOrleans.AgentHost.Http;

/// <summary>
/// <c>/files/browse.json</c>: what is in a directory of a sandbox; <c>/files/debug.json</c>: the names under which files can be asked for and where they
/// really are. Parameters, answers and codes of Mesos 0.19 (<c>src/files/files.cpp</c>), JSONP too. A link is shown as one (<c>l</c>), where Mesos shows what
/// it leads to.
/// </summary>
internal static class BrowseEndpoint
{
    public static void MapBrowse(this IEndpointRouteBuilder app, AttachedFiles files)
    {
        const string Jsonp = "jsonp=NAME: wraps the answer in NAME(...);";
        foreach (var route in FileRoutes.Of("browse"))
        {
            app.Map(route, (HttpContext http, string? path, string? jsonp) =>
                JsonResult.ProblemOf(jsonp) ?? Browse(http, files, path, jsonp))
                .WithAccess(HttpAccess.Read, RouteAccess.AccessMesosLogs)
                .WithHelp(route, "Lists a directory of a sandbox or log.", "path=PATH: its virtual path. " + Jsonp);
        }

        foreach (var route in FileRoutes.Of("debug"))
        {
            app.Map(route, (HttpContext http, string? jsonp) => JsonResult.ProblemOf(jsonp) ?? Debug(http, files, jsonp))
                .WithAccess(HttpAccess.Read, RouteAccess.AccessMesosLogs).WithHelp(route, "Maps the virtual paths to real ones.", Jsonp);
        }
    }

    /// <summary>What is in a directory; or why it is not shown.</summary>
    public static IResult? List(HttpContext http, AttachedFiles files, string? path, out ImmutableArray<ListedFile> found)
    {
        found = [];
        if (string.IsNullOrEmpty(path))
        {
            return Text(StatusCodes.Status400BadRequest, "Expecting 'path=value' in query.\n");
        }

        if (files.Find(path) is not { } address)
        {
            return TypedResults.NotFound();
        }

        if (SandboxReader.Refuse(http, address) is { } forbidden)
        {
            return forbidden;
        }

        var listing = SandboxListStore.Of(address);
        found = [.. listing.Files];
        return listing.Refusal switch
        {
            FileRefusal.None => null,
            FileRefusal.Absent => TypedResults.NotFound(),
            FileRefusal.Outside => Text(StatusCodes.Status500InternalServerError, FileRoutes.Outside(path)),
            _ => Text(StatusCodes.Status500InternalServerError, $"Failed to open '{path}'.\n"),
        };
    }

    private static IResult Browse(HttpContext http, AttachedFiles files, string? path, string? jsonp)
    {
        if (List(http, files, path, out var found) is { } refusal)
        {
            return refusal;
        }

        var owners = new FileOwnerClient();
        var parent = path!.TrimEnd('/');
        return Answer(JsonAnswer.Of([.. found.Select(file => BrowsedFile.Of(parent, file, owners))], BrowseJson.Readable.ImmutableArrayBrowsedFile, jsonp));
    }

    private static FileContentHttpResult Debug(HttpContext http, AttachedFiles files, string? jsonp)
    {
        var names = files.Names();
        names.Keys.Where(name => files.Find(name) is { } file && !SandboxReader.Shows(http, file)).ToList()
            .ForEach(hidden => names.Remove(hidden));
        return Answer(JsonAnswer.Of(names, BrowseJson.Readable.SortedDictionaryStringString, jsonp));
    }

    private static FileContentHttpResult Answer(JsonAnswer answer) => TypedResults.Bytes(answer.Body, answer.ContentType);

    private static ContentHttpResult Text(int code, string message) => TypedResults.Text(message, statusCode: code);
}

/// <summary>One entry of the answer of <c>/files/browse.json</c>.</summary>
internal sealed record BrowsedFile(
    [property: JsonPropertyName("gid")] string Group,
    [property: JsonPropertyName("mode")] string Mode,
    [property: JsonPropertyName("mtime")] long Modified,
    [property: JsonPropertyName("nlink")] uint Links,
    [property: JsonPropertyName("path")] string Path,
    [property: JsonPropertyName("size")] long Size,
    [property: JsonPropertyName("uid")] string User)
{
    public static BrowsedFile Of(string parent, ListedFile file, FileOwnerClient owners) => new(
        owners.Group(file.Status.GroupId), ModeText.Of(file.Status), file.Status.Modified.ToUnixTimeSeconds(), file.Status.Links,
        $"{parent}/{file.Name}", file.Status.Size, owners.User(file.Status.UserId));
}

/// <summary>The reflection-free JSON of these.</summary>
[JsonSerializable(typeof(ImmutableArray<BrowsedFile>))]
[JsonSerializable(typeof(SortedDictionary<string, string>))]
internal sealed partial class BrowseJson : JsonSerializerContext
{
    public static BrowseJson Readable { get; } = new(JsonAnswer.Options());
}
