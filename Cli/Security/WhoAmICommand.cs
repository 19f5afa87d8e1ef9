using MesosOrleans.Api;
using MesosOrleans.Cli.Cluster;
using MesosOrleans.Flags;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Security;

/// <summary><c>mesos whoami</c> asks the cluster, so it also shows whether the login still works.</summary>
internal static class WhoAmICommand
{
    public static readonly FlagSet Set = new(
        "mesos whoami", "Shows as whom the cluster knows you.", [ClusterFlags.Master, .. ClusterFlags.Access, ClusterFlags.Json]);

    public static async Task<int> Run(string[] args)
    {
        if (!ProgramFlags.Read(Set, args, out var values, out var exitCode)) return exitCode;

        using var interrupt = new Interrupt();
        using var client = new MasterHttp(values);
        var answer = await client.Get("v2/whoami", interrupt.Token);
        var text = values.Get(ClusterFlags.Json) ? answer.Text : TerminalText.Escape(DescribeLogin(answer.Read<UserAnswer>()));
        await Console.Out.WriteLineAsync(text);
        return ExitCodes.Ok;
    }

    private static string DescribeLogin(UserAnswer user) =>
        user.LoginExpires is { } end ? $"{Describe(user)} until {Services.DefinitionText.Time(end)}" : Describe(user);

    private static string Describe(UserAnswer user) => user switch
    {
        { Name: "" } => "You are nobody, because this cluster asks for no login.",
        { Roles: [] } => $"{user.Name} ({user.Kind})",
        _ => $"{user.Name} ({user.Kind}; roles {string.Join(",", user.Roles)}; Unix users {string.Join(",", user.UnixUsers)})",
    };
}
