using System.Text.RegularExpressions;
using MesosOrleans.Cli.Listings;

namespace MesosOrleans.Cli.Cluster;

/// <summary>The names of services and jobs, which come before any part of a task's ID.</summary>
internal static partial class WorkNames
{
    private const string Framework = "services";

    /// <summary>The service or job of a task, such as <c>shop/db</c>, or null.</summary>
    public static string? Of(FoundTask found) =>
        found.Framework.Name == Framework && TaskId().Match(found.Task.Id) is { Success: true } id ? id.Value.Replace('_', '/') : null;

    /// <summary>Reads the state, and also the names if a word may mean a service or job that has no task.</summary>
    public static async Task<StateDocument> ReadState(MasterHttp master, IEnumerable<string> words, CancellationToken cancel)
    {
        var state = await master.State(cancel);
        var tasks = TaskFinder.All(state, null);
        var isClear = words.All(word => PartialId.IsShortId(word)
            || tasks.Any(one => one.Task.Id == word.Split('/')[^1] || Of(one) == word.TrimStart('/')));
        if (isClear || !state.Frameworks.Any(one => one.Name == Framework)) return state;
        try
        {
            state.WorkNames = [.. (await Task.WhenAll(List("services"), List("jobs"))).SelectMany(names => names)];
        }
        catch (CliException)
        {
            // The ACLs keep this principal from /v2, so it has no services that it could mean.
        }

        return state;

        async Task<IEnumerable<string>> List(string kind) =>
            Cells.Items(await master.Json($"v2/{kind}", cancel), kind).Select(one => Cells.Of(one, "id").TrimStart('/'));
    }

    [GeneratedRegex(@"^.+(?=\.(instance-[0-9a-f-]{36}\._app|run-\d+-\d+\._job)\.\d+$)")]
    private static partial Regex TaskId();
}
