namespace MesosOrleans.Cli.Commands;

/// <summary>Leads the words of other tools to our commands. They are in no list, so each thing has one name in the help.</summary>
internal static class Aliases
{
    public static string[] Resolve(string[] args) => args switch
    {
        ["deploy" or "apply" or "up", .. var rest] => ["service", "run", .. rest],
        ["scale" or "restart" or "rollback", ..] => ["service", .. args],
        ["service" or "job", "logs", .. var rest] => ["logs", .. rest],
        ["deployment", .. var rest] => Resolve(["deployments", .. rest]),
        ["service" or "job" or "secret" or "deployments", "ls", .. var rest] => [args[0], "list", .. rest],
        ["service" or "job", "rm", .. var rest] => [args[0], "stop", .. rest],
        ["secret", "rm", .. var rest] => ["secret", "remove", .. rest],
        _ => args,
    };
}
