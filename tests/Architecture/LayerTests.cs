using System.Xml.Linq;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Architecture;

/// <summary>Dependencies point one way, and shared code is a library.</summary>
public sealed class LayerTests
{
    /// <summary>A project may reference these, and whatever they may reference. Test suites and benchmarks may reference any.</summary>
    private static readonly Dictionary<string, string[]> Below = new()
    {
        ["Generators"] = [],
        ["Generics"] = [],
        ["Linux"] = [],
        ["Routing"] = [],
        ["Router"] = ["Routing", "Hosting", "Linux"],
        ["Hosting"] = ["ZooKeeper"],
        ["Libprocess"] = [],
        ["ZooKeeper"] = [],
        ["ReplicatedLog"] = ["Hosting", "Linux"],
        ["Protocol"] = ["Hosting"],
        ["Grains.Interfaces"] = ["Hosting", "Linux"],
        ["Hosting.Web"] = ["Api", "Libprocess", "Linux"],
        ["Machines"] = ["Grains.Interfaces"],
        ["Api"] = ["Grains.Interfaces"],
        ["AgentLink"] = ["Api"],
        ["Rules"] = ["Api"],
        ["VolumeSteps"] = [],
        ["VolumeHelper"] = ["VolumeSteps", "Linux"],
        ["Services"] = ["Api", "Routing", "VolumeSteps"],
        ["Grains"] = ["Rules", "AgentLink", "ReplicatedLog", "Machines"],
        ["Silo"] = ["Grains", "Services", "Hosting.Web", "Libprocess", "Clients"],
        ["AgentHost"] = ["AgentLink", "Hosting.Web", "Linux", "Libprocess", "Machines", "Router", "VolumeSteps"],
        ["Launcher"] = ["Linux"],
        ["CommandExecutor"] = ["Protocol", "Linux"],
        ["ExternalContainerizer"] = ["Protocol", "Linux"],
        ["Clients"] = ["Api"],
        ["Cli"] = ["Clients", "Linux"],
        ["Scaffold"] = [],
        ["Support"] = ["Scaffold", "AgentLink", "Libprocess"],
        ["LogContract"] = ["Grains"],
        ["Simulator"] = ["Silo", "AgentHost", "Cli"],
        ["CrashSafe"] = ["Grains.Interfaces"],
    };

    public static TheoryData<string> Projects => [.. File.ReadAllText(Path.Combine(Repository.Root, "MesosOrleans.sln")).Split('"')
        .Where(word => word.EndsWith(".csproj", StringComparison.Ordinal)).Select(path => path.Replace('\\', '/'))];

    [Theory, MemberData(nameof(Projects))]
    public void A_project_compiles_only_its_own_files_and_references_only_those_below_it(string path)
    {
        var project = XDocument.Load(Path.Combine(Repository.Root, path));
        var name = Path.GetFileNameWithoutExtension(path);
        var referenced = project.Descendants("ProjectReference")
            .Where(reference => (string?)reference.Attribute("ReferenceOutputAssembly") != "false")
            .Select(reference => Path.GetFileNameWithoutExtension((string)reference.Attribute("Include")!));
        var allowed = path.Split('/')[0] switch
        {
            _ when Below.ContainsKey(name) => Reachable(name),
            "tests" or "bench" => referenced,
            "examples" => Reachable("CrashSafe"),
            _ => throw new InvalidOperationException($"{name} is new: add it to {nameof(Below)}"),
        };

        Assert.Equal(
            name == "Grains.Interfaces" ? ["../libraries/Protocol/*/*.cs"] : [],
            project.Descendants("Compile").Select(item => (string?)item.Attribute("Include") ?? item.ToString()));
        Assert.Empty(referenced.Except(allowed));
    }

    private static IEnumerable<string> Reachable(string name) => Below[name].SelectMany(Reachable).Append(name);
}
