using System.Text.RegularExpressions;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Teams;

/// <summary>The handlers below <c>/v2</c> match their own paths, so the silo's list of routes lacks them and this reads the code.</summary>
public sealed partial class MarathonRouteTableTests
{
    [Fact]
    public void Every_case_of_a_handler_is_in_the_table_of_rights()
    {
        var routes = (
            from file in Directory.EnumerateFiles(Path.Combine(Repository.Root, "Silo/Http"), "*Routes.cs", SearchOption.AllDirectories)
            let resource = Path.GetFileName(file)[..^"Routes.cs".Length].ToLowerInvariant()
            from match in Case().Matches(File.ReadAllText(file))
            from method in match.Groups["method"].Captures
            from path in Paths(match.Groups["parts"].Value)
            let root = resource switch
            {
                "deployment" => "(deployments|queue)",
                "authority" => "ca",
                "volume" => "volume-operations",
                "queue" => "queue-grants",
                _ => resource + "s",
            }
            select $"^{method} /v2/{root}(/JOB)?{path}$").ToList();

        Assert.Contains(routes, route => route.EndsWith("/resume$", StringComparison.Ordinal));
        Assert.All(routes, route => Assert.Contains(RightsTable.Rows, row => Regex.IsMatch($"{row.Method} {row.Route}", route)));
    }

    private static IEnumerable<string> Paths(string pattern) =>
        (pattern is ['[', .., ']'] ? pattern[1..^1].Replace("[_, ..]", "", StringComparison.Ordinal) : "..")
        .Split(", ", StringSplitOptions.RemoveEmptyEntries)
        .Aggregate<string, IEnumerable<string>>([""], (paths, part) =>
            from path in paths
            from word in part.Split(" or ")
            select path + (word[0] == '"' ? "/" + Regex.Escape(word.Trim('"')) : word[0] == '.' ? "(/[A-Z]+)?" : "/[A-Z]+"));

    // A case that only throws serves nothing.
    [GeneratedRegex("""\(("(?<method>[A-Z]+)"( or )?)+, (?<parts>[^()\n]+)\)(?![^\n]*(=>|:)\s+throw )""")]
    private static partial Regex Case();
}
