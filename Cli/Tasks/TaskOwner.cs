using MesosOrleans.Api;
using MesosOrleans.Cli.Cluster;
using MesosOrleans.Cli.Transport;
using MesosOrleans.Connection;
using MesosOrleans.Flags;

namespace MesosOrleans.Cli.Tasks;

/// <summary>The role and the Unix user of <c>mesos execute</c> and <c>mesos batch</c>. An empty user stands for the caller.</summary>
internal sealed record TaskOwner(string Role, string User)
{
    /// <summary>In a team's role, a user other than the team's is one of the image.</summary>
    public string? UserInImage { get; init; }

    /// <summary>A member gets its only role and its only Unix user, as its services and jobs do.</summary>
    public static async Task<TaskOwner> Find(FlagValues values, bool hasImage, MasterHttp master, CancellationToken cancel)
    {
        var (role, user) = (values.Get(ExecuteFlags.Role), values.Get(ExecuteFlags.User));
        var login = master.Credential is null ? null : await ReadLogin(master, cancel);
        if (!values.IsGiven(ExecuteFlags.Role) && login?.Roles is [var onlyRole]) role = onlyRole;
        var isForeign = hasImage && user is not null && login?.UnixUsers.Contains(user) == false;
        if (isForeign && await ReadUserOfTeam(master, role, cancel) is { } ofTeam && ofTeam != user)
            return new(role, ofTeam) { UserInImage = user };

        if (login?.UnixUsers is [var onlyUser]) user ??= onlyUser;

        if (login?.Kind == "operator" && values.IsGiven(ExecuteFlags.Role)) user ??= await ReadUserOfTeam(master, role, cancel);
        user ??= hasImage ? "" : await OwnUser.Find(values, master, cancel);
        return new(role, user);
    }

    /// <summary>An operator's task in a team's role runs inside that team's walls.</summary>
    private static async Task<string?> ReadUserOfTeam(MasterHttp master, string role, CancellationToken cancel)
    {
        var teams = (await master.Get("v2/teams", cancel)).Read<TeamAnswer[]>();
        return Array.Find(teams, team => team.Name == role.Split('/')[0])?.UnixUser;
    }

    private static async Task<UserAnswer?> ReadLogin(MasterHttp master, CancellationToken cancel)
    {
        try
        {
            return (await master.Get("v2/whoami", cancel)).Read<UserAnswer>();
        }
        catch (Exception e) when (e is SiloException or MasterUnreachableException)
        {
            // The subscription meets the problem again, and reports it.
            return null;
        }
    }
}
