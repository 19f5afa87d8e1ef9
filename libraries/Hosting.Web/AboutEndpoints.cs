using System.Text.Json.Serialization;
using MesosOrleans.Authentication;
using MesosOrleans.Http;

namespace MesosOrleans.Web;

/// <summary>What silo and agent say of themselves alike.</summary>
/// <param name="Flags">Flag to text, of all flags that have a value; secrets masked.</param>
/// <param name="BuiltAt">When the program was built.</param>
internal sealed record AboutProcess(IReadOnlyDictionary<string, string> Flags, DateTimeOffset BuiltAt)
{
    public SortedDictionary<string, string> FlagsFor(HttpContext http)
    {
        var hidden = VisibleFlags.HiddenBy(http.Features.Get<ViewRights>());
        return new(Flags.ExceptBy(hidden, flag => flag.Key).ToDictionary(), StringComparer.Ordinal);
    }
}

/// <summary><c>/version</c> and <c>/flags</c>, as Mesos has them since 0.28.</summary>
internal static class AboutEndpoints
{
    private const string Jsonp = "jsonp=NAME: wraps the answer in NAME(...);";

    private static readonly AboutJson Json = new(JsonAnswer.Options());

    public static void MapAbout(this WebApplication app, MesosPath paths, AboutProcess about)
    {
        var (version, flags) = ($"/{paths.Actors[0]}/version", $"/{paths.Actors[0]}/flags");
        var git = BuildText.Git;
        var built = new VersionDocument(BuildText.Date(about.BuiltAt), about.BuiltAt.ToUnixTimeSeconds(), "", git.Branch, git.Sha, git.Tag, MesosRelease.OfApis);
        app.Map(version, IResult (string? jsonp) => JsonResult.Of(built, Json.VersionDocument, jsonp))
            .WithAccess(RouteAccess.Public)
            .WithHelp(version, "The Mesos version whose APIs this program serves, and when this program was built.", Jsonp);
        app.Map(flags, IResult (HttpContext http, string? jsonp) => JsonResult.Of(new(about.FlagsFor(http)), Json.FlagsDocument, jsonp))
            .WithAccess(HttpAccess.Read, RouteAccess.ViewFlags).WithHelp(flags, "The flags that have a value; secrets are masked.", Jsonp);
    }
}

/// <summary>The answer of <c>/version</c>; the keys are in sorted order.</summary>
internal sealed record VersionDocument(
    [property: JsonPropertyName("build_date")] string BuildDate,
    [property: JsonPropertyName("build_time")] double BuildTime,
    [property: JsonPropertyName("build_user")] string BuildUser,
    [property: JsonPropertyName("git_branch"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? GitBranch,
    [property: JsonPropertyName("git_sha"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? GitSha,
    [property: JsonPropertyName("git_tag"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? GitTag,
    [property: JsonPropertyName("version")] string Version);

/// <summary>The answer of <c>/flags</c>.</summary>
internal sealed record FlagsDocument([property: JsonPropertyName("flags")] SortedDictionary<string, string> Flags);

/// <summary>The reflection-free JSON of these.</summary>
[JsonSerializable(typeof(VersionDocument))]
[JsonSerializable(typeof(FlagsDocument))]
internal sealed partial class AboutJson : JsonSerializerContext;
