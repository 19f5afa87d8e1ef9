using System.Collections.Immutable;
using System.Globalization;
using MesosOrleans.Api;
using MesosOrleans.Cli.Commands;
using MesosOrleans.Cli.Quota;
using MesosOrleans.Cli.Services;
using MesosOrleans.Flags;
using MesosOrleans.Operators;
using MesosOrleans.Terminal;
using static MesosOrleans.Cli.Security.SessionCalls;

namespace MesosOrleans.Cli.Security;

/// <summary><c>mesos team</c>.</summary>
internal static class TeamCommands
{
    private static readonly Flag<string?> UnixUser = Flag.Text("unix_user",
        "Adopts a Unix user that every agent has. The default is the user of the role's members, or else a new one.").FromCommandLineOnly();

    private static readonly Flag<ImmutableArray<QuotaEntry>?> Guarantee =
        Flag.OptionalValue("guarantee", QuotaAmounts.Kind, "Resources that are kept free for the team.").FromCommandLineOnly();

    private static readonly Flag<ImmutableArray<QuotaEntry>?> Limit =
        Flag.OptionalValue("limit", QuotaAmounts.Kind, "The most resources that the team gets.").FromCommandLineOnly();

    public static readonly Command[] All =
    [
        Verb("team", "list", "Lists the teams that you may see.", session => session.List<TeamAnswer>(
            "teams", ["NAME", "UNIX_USER", "MEMBERS"], team => [team.Name, team.UnixUser, string.Join(',', team.Members)])),
        Verb("team", "show NAME", "Shows a team's members, rights, limits and use.", Show),
        Verb("team", "add NAME", "Adds a team with its role, quota and Unix identity, or adopts a role.", Add, UnixUser, Guarantee, Limit),
        Verb("team", "remove NAME", "Removes a team that has no members.", session => session.Change(HttpMethod.Delete, RouteOf(session))),
    ];

    private static string RouteOf(ServiceSession session) => $"teams/{session.Name}";

    private static async Task Add(ServiceSession session)
    {
        var values = session.Values;
        var wanted = new TeamRequest(values.Positional[0], values.Get(UnixUser), ToMap(values.Get(Guarantee)), ToMap(values.Get(Limit)));
        var answer = await session.Submit(HttpMethod.Post, "teams", wanted);
        ServiceSession.Report($"Added the team {wanted.Name}. 'mesos user add NAME --team={wanted.Name}' adds a member.");
        session.Print(Describe(answer.Read<TeamAnswer>()), answer.Text);
    }

    private static async Task Show(ServiceSession session)
    {
        var answer = await session.Get(RouteOf(session));
        session.Print(Describe(answer.Read<TeamAnswer>()), answer.Text);
    }

    private static Dictionary<string, double>? ToMap(ImmutableArray<QuotaEntry>? amounts) =>
        amounts?.GroupBy(entry => entry.Key).ToDictionary(same => same.Key, same => same.Sum(entry => entry.Value.Value));

    private static string Describe(TeamAnswer team)
    {
        string[] lines =
        [
            $"Team:      {team.Name}",
            $"Unix user: {team.UnixUser}, with the IDs from {team.FirstId}",
            MembersOf(team),
            RightsOf(team),
            $"Memory:    {team.UsedMem:0} MB in use",
        ];
        var children = team.Children.Select(role => Describe(role, ["", $"Role:      {role.Name}", MembersOf(role), RightsOf(role)]));
        return Describe(team, lines) + string.Concat(children);
    }

    private static string MembersOf(TeamAnswer team) =>
        $"Members:   {ListOf(team.Members.Concat(team.Groups.Select(group => $"the group {group}")))}";

    private static string RightsOf(TeamAnswer team) => $"Rights:    {ListOf(team.DescribeRights())}";

    private static string Describe(TeamAnswer team, string[] lines)
    {
        var text = string.Concat(lines.Select(line => TerminalText.Escape(line) + "\n"));
        if (!team.ResourceNames().Any()) return text;

        var table = new TextTable("RESOURCE", "GUARANTEE", "LIMIT", "CONSUMED");
        foreach (var name in team.ResourceNames())
        {
            table.Add(name, AmountIn(team.Guarantees, name), AmountIn(team.Limits, name), AmountIn(team.Consumed, name));
        }

        return $"{text}\n{table.Render()}";
    }

    private static string ListOf(IEnumerable<string> items) => string.Join(", ", items.DefaultIfEmpty("none"));

    private static string AmountIn(Dictionary<string, double> amounts, string name) =>
        amounts.TryGetValue(name, out var amount) ? amount.ToString(CultureInfo.InvariantCulture) : "-";
}
