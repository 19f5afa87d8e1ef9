using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using MesosOrleans.Api;
using MesosOrleans.Cli.Listings;
using MesosOrleans.Cli.Transport;

namespace MesosOrleans.Cli.Services;

/// <summary>The services and jobs whose names begin with a group's name.</summary>
internal sealed record WorkGroup(string Name, ServiceAnswer[] Services, JobAnswer[] Jobs)
{
    private const int MaxNamed = 5;

    public IEnumerable<string> Members => Services.Select(service => service.Id[1..]).Concat(Jobs.Select(job => job.Id));

    /// <summary>Returns null if the caller sees nothing in such a group.</summary>
    /// <param name="name">The group.</param>
    /// <param name="get">Reads a route below <c>/v2</c>.</param>
    public static async Task<WorkGroup?> Find(string name, Func<string, Task<SiloAnswer>> get)
    {
        name = name.Trim('/');
        try
        {
            var services = (await get("services")).Read<ServiceList>().Services;
            var jobs = (await get("jobs")).Read<JobList>().Jobs;
            var group = new WorkGroup(name, Array.FindAll(services, one => Holds(one.Id[1..])), Array.FindAll(jobs, one => Holds(one.Id)));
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
        ["services"] = JsonSerializer.SerializeToNode(new(Services), ApiJson.Of<ServiceList>())!["services"]!.DeepClone(),
        ["jobs"] = JsonSerializer.SerializeToNode(new(Jobs), ApiJson.Of<JobList>())!["jobs"]!.DeepClone(),
    }.ToJsonString();
}
