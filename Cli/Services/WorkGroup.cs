using System.Net;
using System.Text.Json.Nodes;
using MesosOrleans.Api;
using MesosOrleans.Cli.Listings;
using MesosOrleans.Cli.Transport;

namespace MesosOrleans.Cli.Services;

/// <summary>The services and jobs whose names begin with a group's name.</summary>
internal sealed record WorkGroup(string Name, ServiceAnswer[] Services, JobAnswer[] Jobs)
{
    private const int MaxNamed = 5;

    /// <summary>The silo's answers. The typed ones lack fields, and a definition without those must never be saved.</summary>
    public required (SiloAnswer Services, SiloAnswer Jobs) Answers { get; init; }

    public IEnumerable<string> Members => Services.Select(service => service.Id[1..]).Concat(Jobs.Select(job => job.Id));

    /// <summary>Returns null if the caller sees nothing in such a group.</summary>
    /// <param name="name">The group.</param>
    /// <param name="get">Reads a route below <c>/v2</c>.</param>
    public static async Task<WorkGroup?> Find(string name, Func<string, Task<SiloAnswer>> get)
    {
        name = name.Trim('/');
        try
        {
            var services = await get("services");
            var jobs = await get("jobs");
            var ownServices = Array.FindAll(services.Read<ServiceList>().Services, one => Holds(one.Id[1..]));
            var ownJobs = Array.FindAll(jobs.Read<JobList>().Jobs, one => Holds(one.Id));
            var group = new WorkGroup(name, ownServices, ownJobs) { Answers = (services, jobs) };
            return group.Members.Any() ? group : null;
        }
        catch (SiloException e) when (e.Status is HttpStatusCode.NotFound or HttpStatusCode.Forbidden
            or HttpStatusCode.Unauthorized)
        {
            return null;
        }

        bool Holds(string id) => id.StartsWith(name + "/", StringComparison.Ordinal);
    }

    public string Advice() => $"'{Name}' is a group; name one of its members, such as {string.Join(", ", Members.Take(MaxNamed))}";

    public string Text() => DefinitionText.Lines([("group", Shown.Service("/" + Name))])
        + (Services is [] ? "" : "\n" + ServiceText.Table(Services))
        + (Jobs is [] ? "" : "\n" + JobText.Table(Jobs));

    public string Json() => new JsonObject
    {
        ["id"] = "/" + Name,
        ["services"] = Select(Answers.Services, "services", [.. Services.Select(service => service.Id)]),
        ["jobs"] = Select(Answers.Jobs, "jobs", [.. Jobs.Select(job => job.Id)]),
    }.ToJsonString();

    private static JsonArray Select(SiloAnswer answer, string list, HashSet<string> ids)
    {
        var wanted = answer.Json().GetProperty(list).EnumerateArray().Where(one => ids.Contains(one.GetProperty("id").GetString()!));
        return new([.. wanted.Select(one => JsonObject.Create(one))]);
    }
}
