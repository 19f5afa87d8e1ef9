using System.Text.Json;

namespace MesosOrleans.Cli.Listings;

/// <summary>The lists that there are. Pure.</summary>
internal static class AllListings
{
    private const string State = "master/state.json";

    private static readonly Column Cpus = Cells.Resource("CPUS", "cpus");
    private static readonly Column Mem = Cells.Resource("MEM", "mem");
    private static readonly Column Disk = Cells.Resource("DISK", "disk");

    public static readonly Listing Tasks = new(
        "tasks", "Lists the tasks of a cluster.", State,
        static (state, withEnded) =>
            from framework in Frameworks(state, withEnded)
            from task in Cells.Items(framework, "tasks").Concat(Cells.Items(framework, "unreachable_tasks"))
                .Concat(withEnded ? Cells.Items(framework, "completed_tasks") : [])
            select task,
        [
            Cells.Text("ID", "id"), Cells.Text("NAME", "name"), Cells.Text("FRAMEWORK", "framework_id"), Cells.Text("STATE", "state"),
            Cells.Text(Shown.AgentHeader, "slave_id"), Cpus, Mem,
        ],
        "Includes recently ended tasks.", ["framework_id", "slave_id"]);

    public static readonly Listing Slaves = new(
        "slaves", "Lists the agents of a cluster.", State,
        static (state, _) => Cells.Items(state, "slaves"),
        [
            Cells.Text("ID", "id"), Cells.Text("HOST", "hostname"), Cells.Address("ADDRESS", "pid"), Cpus, Mem, Disk,
            Cells.Resource("PORTS", "ports"), Cells.Pairs("ATTRIBUTES", "attributes"), Cells.Text("STATE", "state"),
        ],
        null, []);

    public static readonly Listing Agents = Slaves with { Name = "agents" };

    public static readonly Listing Offers = new(
        "offers", "Lists outstanding offers.", State,
        static (state, _) => Frameworks(state, false).SelectMany(framework => Cells.Items(framework, "offers")),
        [
            Cells.Text("ID", "id"), Cells.Text("FRAMEWORK", "framework_id"), Cells.Text(Shown.AgentHeader, "slave_id"), Cpus, Mem, Disk,
            Cells.Resource("PORTS", "ports"),
        ],
        null, ["framework_id", "slave_id"]);

    public static readonly Listing OfFrameworks = new(
        "frameworks", "Lists the frameworks of a cluster.", State, Frameworks,
        [
            Cells.Text("ID", "id"), Cells.Text("NAME", "name"), Cells.Text("USER", "user"), Cells.Text("ROLE", "role"), Cells.Text("ACTIVE", "active"),
            Cells.Count("TASKS", "tasks"), Cells.Count("OFFERS", "offers"), Cpus, Mem,
        ],
        "Includes recently ended frameworks.", []);

    public static readonly Listing Roles = new(
        "roles", "Lists roles with their weights, resources and quota.", "master/roles",
        static (document, _) => Cells.Items(document, "roles"),
        [
            Cells.Text("NAME", "name"), Cells.Text("WEIGHT", "weight"), Cells.Count("FRAMEWORKS", "frameworks"), Cpus, Mem, Disk,
            Cells.Pairs("RESERVED", "reserved"), Cells.Within("quota", Cells.Pairs("GUARANTEE", "guarantee")),
            Cells.Within("quota", Cells.Pairs("LIMIT", "limit")),
        ],
        null, []);

    private static IEnumerable<JsonElement> Frameworks(JsonElement state, bool withEnded) =>
        Cells.Items(state, "frameworks").Concat(withEnded ? Cells.Items(state, "completed_frameworks") : []);
}
