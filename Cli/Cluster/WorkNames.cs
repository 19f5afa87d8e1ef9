using System.Net;
using MesosOrleans.Api;
using MesosOrleans.Cli.Transport;
using MesosOrleans.Tasks;

namespace MesosOrleans.Cli.Cluster;

/// <summary>The names of services and jobs, which come before any part of a task's ID.</summary>
internal static class WorkNames
{
    public const string Framework = "services";

    /// <summary>The service or job of a task, such as <c>shop/db</c>, or null.</summary>
    public static string? Of(FoundTask found) =>
        found.Framework.Name == Framework ? TaskNames.Parse(found.Task.Id)?.Work : null;

    /// <summary>Reads the state, and also the names if a word may mean a service or job that has no task.</summary>
    public static async Task<StateDocument> ReadState(MasterHttp master, IEnumerable<string> words, CancellationToken cancel)
    {
        var state = await master.State(cancel);
        var tasks = TaskFinder.All(state, null);
        var isClear = words.All(word => PartialId.IsShortId(word)
            || tasks.Any(one => one.Task.Id == word.Split('/')[^1] || Of(one) == word.TrimStart('/')));
        if (isClear || !state.Frameworks.Any(one => one.Name == Framework)) return state;
        var lists = await Task.WhenAll(List(master, "services", cancel), List(master, "jobs", cancel));
        state.WorkNames = [.. lists.SelectMany(list => list).Select(one => one.Id.TrimStart('/'))];
        return state;
    }

    /// <summary>A member's names are resolved in its team's group. A copy's number, as in <c>db#0</c>, stays.</summary>
    public static async Task<string> Qualify(MasterHttp master, string name, CancellationToken cancel)
    {
        var work = name.Split('#')[0];
        if (master.Credential is null || !work.Trim('/').Split('/', '.').All(part => part is [_, ..] && part.All(IsOfName))) return name;

        var id = (await master.Get($"v2/names/{work.Trim('/')}", cancel)).Read<NameAnswer>().Id[1..];
        return id == work.Trim('/') ? name : id + name[work.Length..];

        static bool IsOfName(char letter) => char.IsAsciiLetterOrDigit(letter) || letter == '-';
    }

    /// <summary>Lists the <c>services</c> or the <c>jobs</c>.</summary>
    public static async Task<IEnumerable<(string Id, string? Cmd)>> List(MasterHttp master, string kind, CancellationToken cancel)
    {
        try
        {
            var answer = await master.Get($"v2/{kind}", cancel);
            return kind == "jobs"
                ? answer.Read<JobList>().Jobs.Select(job => (job.Id, job.Cmd))
                : answer.Read<ServiceList>().Services.Select(service => (service.Id, service.Cmd));
        }
        catch (SiloException e) when (e.Status is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden or HttpStatusCode.NotFound)
        {
            // This caller can see no such work. After any other failure, a name could wrongly match a part of another task's ID.
            return [];
        }
    }
}
