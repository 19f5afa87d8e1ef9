using System.Collections.Immutable;
using System.Net;
using MesosOrleans.Authentication;
using MesosOrleans.Hosting;
using Microsoft.Extensions.Logging.Abstractions;

namespace MesosOrleans.Flags;

/// <summary>Who has to say who they are, and who may do what: the flags of silos, agents and commands (Mesos 0.19 src/master/flags.hpp; its <c>--acls</c> became a flag in 0.20).</summary>
public static class SecurityFlags
{
    /// <summary>Whether frameworks have to authenticate.</summary>
    public static readonly Flag<bool> Authenticate = Flag.Bool("authenticate", false,
        "Requires authentication to register a framework or kill a task. Needs --credentials.");

    /// <summary>Whether agents have to.</summary>
    public static readonly Flag<bool> AuthenticateSlaves = Flag.Bool("authenticate_slaves", false,
        "Requires agents to authenticate. Needs --credentials.");

    /// <summary>The principals and their secrets.</summary>
    public static readonly Flag<string?> Credentials = Flag.Optional("credentials", FlagKinds.Path,
        "File with one 'principal secret' per line, or JSON. Reloaded when it changes. Give it mode 0600.").AsPath();

    /// <summary>Whether whoever asks over HTTP has to authenticate.</summary>
    public static readonly Flag<bool> AuthenticateHttp = Flag.Bool("authenticate_http", false,
        "Requires authentication for HTTP and the web UI. A silo needs --credentials. An agent needs --http_credentials, or "
        + "--credential to accept passes issued by silos.");

    /// <summary>A flag of Mesos 1.x that switches <see cref="AuthenticateSlaves"/> on.</summary>
    public static readonly Flag<bool?> AuthenticateAgents = Flag.OptionalValue("authenticate_agents", FlagKinds.Bool,
        "The name of --authenticate_slaves in Mesos 1.x.").Implying(AuthenticateSlaves);

    /// <summary>A flag of Mesos 1.x that switches <see cref="Authenticate"/> on.</summary>
    public static readonly Flag<bool?> AuthenticateFrameworks = Flag.OptionalValue("authenticate_frameworks", FlagKinds.Bool,
        "The name of --authenticate in Mesos 1.x.").Implying(Authenticate);

    /// <summary>A flag of Mesos 1.x that switches <see cref="Authenticate"/> on.</summary>
    public static readonly Flag<bool?> AuthenticateHttpFrameworks = Flag.OptionalValue("authenticate_http_frameworks", FlagKinds.Bool,
        "Switches --authenticate on, which covers HTTP frameworks and all others.").Implying(Authenticate);

    /// <summary>A flag of Mesos 1.x that switches <see cref="AuthenticateHttp"/> on.</summary>
    public static readonly Flag<bool?> AuthenticateHttpReadOnly = Flag.OptionalValue("authenticate_http_readonly", FlagKinds.Bool,
        "Switches --authenticate_http on, which covers both reading and writing.").Implying(AuthenticateHttp);

    /// <summary>A flag of Mesos 1.x that switches <see cref="AuthenticateHttp"/> on.</summary>
    public static readonly Flag<bool?> AuthenticateHttpReadWrite = Flag.OptionalValue("authenticate_http_readwrite", FlagKinds.Bool,
        "Switches --authenticate_http on, which covers both reading and writing.").Implying(AuthenticateHttp);

    /// <summary>Whether strangers are let in knowingly.</summary>
    public static readonly Flag<bool> Insecure = Flag.Bool("insecure", false,
        "Serves everyone who reaches a port that no login protects, as Mesos does, and allows listening beyond loopback without "
        + "authentication or TLS. Use it only where you trust every user and machine.");

    /// <summary>Who may ask an agent over HTTP without a pass of a silo.</summary>
    public static readonly Flag<string?> HttpCredentials = Flag.Optional("http_credentials", FlagKinds.Path,
        "File of logins that may read all sandboxes and kill all containers of this agent, in the format of --credentials.").AsPath();

    /// <summary>Who may read only an agent's metrics.</summary>
    public static readonly Flag<string?> MetricsCredentials = Flag.Optional("metrics_credentials", FlagKinds.Path,
        "File of logins that may read only this agent's metrics, in the format of --credentials. Needs --authenticate_http.").AsPath();

    /// <summary>Whether executors have to show the secret that their agent gave them (a flag of Mesos 1.3, where it is off unless told).</summary>
    public static readonly Flag<bool> AuthenticateHttpExecutors = Flag.Bool("authenticate_http_executors", false,
        "Requires executors to send MESOS_EXECUTOR_AUTHENTICATION_TOKEN. If unset, a call without a token must come from the executor's "
        + "container or user. An explicit false lets the owner, or anyone if the agent has --insecure or --authenticate_http, "
        + "impersonate an executor. A wrong token is always refused.")
        .WithoutShownDefault();

    /// <summary>Who may do what, as JSON or the path of a file with it.</summary>
    public static readonly Flag<string?> Acls = Flag.Optional("acls", new FlagKind<string>("JSON|PATH", "JSON, or the path of a file with it, for example {\"permissive\": false}", text => text),
        "Access rules in Mesos's JSON, or a file that is reloaded when it changes. Actions: register_frameworks, run_tasks, "
        + "shutdown_frameworks, kill_tasks, access_sandboxes, get_endpoints, change_endpoints, change_log, and those of Mesos 1.x.").AsPath();

    /// <summary>The principal and secret of an agent or a framework.</summary>
    public static readonly Flag<string?> Credential = Flag.Optional("credential", FlagKinds.Path,
        "File with the login to use: one 'principal secret' line, or JSON.").AsPath();

    /// <summary>Those of the silo.</summary>
    public static ImmutableArray<Flag> All { get; } =
    [
        Authenticate, AuthenticateSlaves, AuthenticateHttp, Credentials, Acls, Insecure,
        AuthenticateAgents, AuthenticateFrameworks, AuthenticateHttpFrameworks, AuthenticateHttpReadOnly, AuthenticateHttpReadWrite,
    ];

    /// <summary>What the file of <see cref="Credential"/> says now; null if none was given. That others can read it is told on standard error.</summary>
    /// <param name="values">Of a set that has the flag.</param>
    /// <exception cref="CredentialsException">The file cannot be used.</exception>
    public static Credential? CredentialOf(FlagValues values)
    {
        ArgumentNullException.ThrowIfNull(values);
        if (values.Get(Credential) is not { } path)
        {
            return null;
        }

        var credential = CredentialsStore.ReadOne(path, NullLogger.Instance);
        if (SecretFileStore.IsOpen(path))
        {
            Console.Error.WriteLine($"{path}, which holds a secret, can be read by others: its mode should be 0600");
        }

        return credential;
    }

    /// <summary>The rule that whoever has to authenticate can: answers null, or a sentence for the user.</summary>
    public static string? SecretsAreKnown(FlagValues values)
    {
        ArgumentNullException.ThrowIfNull(values);
        return (values.Get(Authenticate) || values.Get(AuthenticateSlaves) || values.Get(AuthenticateHttp)) && values.Get(Credentials) is null
            && values.Folder is null
            ? "--authenticate, --authenticate_slaves and --authenticate_http need the principals and their secrets: give --credentials=PATH"
                + ImpliedBy(values)
            : null;
    }

    /// <summary>
    /// The rule that a silo lets other machines in only if it wants to know them, and that nobody comes to the ports of silos and gateways without a certificate, since they take whatever is said there: answers null, or a sentence
    /// for the user.
    /// </summary>
    public static string? SiloKnowsStrangers(FlagValues values)
    {
        ArgumentNullException.ThrowIfNull(values);
        Flag<bool>[] needed = [Authenticate, AuthenticateSlaves, AuthenticateHttp];
        var missing = needed.Where(flag => !values.Get(flag)).Select(flag => $"--{flag.Name}").ToList();
        if (values.Get(TlsFlags.Authority) is null)
        {
            missing.AddRange(TlsFlags.All.Select(flag => $"--{flag.Name}"));
        }

        return missing.Count == 0 ? null : Strangers(values, string.Join(", ", missing));
    }

    /// <summary>The same of an agent.</summary>
    public static string? AgentKnowsStrangers(FlagValues values)
    {
        ArgumentNullException.ThrowIfNull(values);
        return values.Get(AuthenticateHttp) ? null : Strangers(values, $"--{AuthenticateHttp.Name}");
    }

    private static string ImpliedBy(FlagValues values) => string.Concat(values.Set.Flags.OfType<Flag<bool?>>()
        .Where(flag => flag.Implied is not null && values.Get(flag) is true)
        .Select(flag => $"; --{flag.Name} ({flag.Variable}) switches --{flag.Implied!.Name} on"));

    private static string? Strangers(FlagValues values, string missing) => IPAddress.IsLoopback(values.Get(ProcessFlags.Ip)) || values.Get(Insecure)
        ? null
        : $"--ip={values.Get(ProcessFlags.Ip)} is open to other machines, which is unsafe without {missing}: give {missing}, "
            + "or omit --ip to listen on this machine only, or pass --insecure on a trusted network. "
            + "'mesos init' and --join set up all of this for you";

    /// <summary>The rule that an agent which authenticates whoever asks over HTTP knows somebody: answers null, or a sentence for the user.</summary>
    public static string? ReadersAreKnown(FlagValues values)
    {
        ArgumentNullException.ThrowIfNull(values);
        if (values.IsGiven(MetricsCredentials))
        {
            return values.Get(AuthenticateHttp) ? null : "--metrics_credentials has no effect without --authenticate_http: give both";
        }

        return values.Get(AuthenticateHttp) && values.Get(Credential) is null && values.Get(HttpCredentials) is null
            ? "--authenticate_http needs a source of logins: give --credential=PATH to accept the silos' users, or --http_credentials=PATH"
                + ImpliedBy(values)
            : null;
    }
}
