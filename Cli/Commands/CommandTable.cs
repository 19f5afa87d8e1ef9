using System.Text.Json.Nodes;
using MesosOrleans.Authentication;
using MesosOrleans.Cli.Batch;
using MesosOrleans.Cli.Cluster;
using MesosOrleans.Cli.Completion;
using MesosOrleans.Cli.Describe;
using MesosOrleans.Cli.Doctor;
using MesosOrleans.Cli.Exec;
using MesosOrleans.Cli.Jobs;
using MesosOrleans.Cli.Listings;
using MesosOrleans.Cli.Live;
using MesosOrleans.Cli.Local;
using MesosOrleans.Cli.Machines;
using MesosOrleans.Cli.Processes;
using MesosOrleans.Cli.Quota;
using MesosOrleans.Cli.Reservations;
using MesosOrleans.Cli.SandboxFiles;
using MesosOrleans.Cli.Security;
using MesosOrleans.Cli.Services;
using MesosOrleans.Cli.Settings;
using MesosOrleans.Cli.Tasks;
using MesosOrleans.Connection;
using MesosOrleans.Flags;
using MesosOrleans.Hosting;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Commands;

/// <summary>All subcommands, and what happens to a command line.</summary>
internal static class CommandTable
{
    private static readonly Command[] CheckoutOnly =
    [
        new("bench", "Runs benchmarks; 'mesos bench --help' lists them.", args => Task.FromResult(OtherProgram.Bench.Become(args))),
        new("sim", "Simulates failures: 'mesos sim cluster' or 'mesos sim log'.",
            args => Task.FromResult(OtherProgram.Bench.Become(["sim", .. args]))),
        new("fuzz", "Fuzzes the parsers of external input.", args => Task.FromResult(OtherProgram.Bench.Become(["fuzz", .. args]))),
    ];

    public static readonly Command[] All =
    [
        new("local", "Runs a silo and agents on this machine until Ctrl-C.", args => LocalCommand.Run(args), () => LocalFlags.Set),
        new("init", "Sets up a secure cluster, and prints the commands that start it.",
            args => Task.FromResult(OtherProgram.Silo.Become(["init", .. args]))),
        new("silo", "Runs a silo: the master of a cluster.", args => Task.FromResult(OtherProgram.Silo.Become(args)), () => SiloFlags.Set),
        new("agent", "Runs an agent: offers this machine to a cluster.", args => Task.FromResult(OtherProgram.Agent.Become(args)), () => AgentFlags.Set),
        new("execute", "Runs one command as a task, and returns its output and exit code.",
            args => ExecuteCommand.Run(args), () => ExecuteFlags.Set),
        new("batch", "Runs each line of a file as a task, across the cluster.", args => BatchCommand.Run(args), () => BatchFlags.Set, ArgumentKind.Files),
        new("service", "Keeps copies of a program running, and updates them without downtime.",
            args => CommandGroup.Run("service", ServiceCommands.All, args), () => ServiceCommands.All[0].Flags!())
            { Subcommands = () => ServiceCommands.All },
        new("job", "Runs a command on a cron schedule or on request, with retries.",
            args => CommandGroup.Run("job", JobCommands.All, args), () => JobCommands.All[0].Flags!())
            { Subcommands = () => JobCommands.All },
        Group("queue", "Shows the services and jobs that wait, in order, and why.", () => QueueCommands.All),
        new("usage", UsageCommand.Summary, args => UsageCommand.Run(args), () => UsageCommand.Set),
        Group("deployments", "Lists, shows and undoes the changes of services.", () => DeploymentCommands.All),
        Group("publish", "Says which ports and host names a role may publish.", () => PublishCommands.All),
        Group("privilege", "Says which restricted container options a role may use.", () => PrivilegeCommands.All),
        Group("secret", "Stores passwords and keys for tasks.", () => SecretCommands.All),
        new("ps", "Shows running tasks and their resource usage.", args => PsCommand.Run(args), () => PsCommand.Set),
        new("top", "Shows a cluster and its busiest tasks on a live screen.", args => TopCommand.Run(args), () => TopCommand.Set),
        new("status", "Lists what needs attention, and why.", args => Problems.StatusCommand.Run(args), () => Problems.StatusCommand.Set),
        new("state", "Shows a cluster's agents, frameworks and totals.", args => StateCommand.Run(args), () => StateCommand.Set),
        new("describe", "Shows a service, job, task or agent, and why it is not running.", args => DescribeCommand.Run(args),
            () => DescribeCommand.Set) { Subcommands = DescribeCommand.Verbs },
        List(AllListings.Tasks),
        List(AllListings.Slaves),
        List(AllListings.Agents),
        List(AllListings.OfFrameworks),
        List(AllListings.Offers),
        List(AllListings.Roles),
        new("quota", "Lists, sets or removes the guarantees and limits of roles.", args => QuotaCommand.Run(args), () => QuotaCommand.Set)
            { Subcommands = () => QuotaCommand.Verbs },
        new("events", "Prints cluster changes as they happen.", args => EventsCommand.Run(args), () => EventsCommand.Set),
        new("ls", "Lists a task's sandbox.", args => LsCommand.Run(args), () => LsCommand.Set, ArgumentKind.Tasks),
        new("cat", "Prints a file from a task's sandbox.", args => CatCommand.Run(args), () => CatCommand.Set, ArgumentKind.Tasks),
        new("tail", "Prints or follows the end of a file in a task's sandbox.",
            args => TailCommand.Run(args), () => TailCommand.Set, ArgumentKind.Tasks),
        new("logs", "Prints or follows a task's output.", args => LogsCommand.Run(args), () => LogsCommand.Set, ArgumentKind.Tasks),
        new("exec", "Runs a command inside a running task.", args => ExecCommand.Run(args), () => ExecCommand.Set, ArgumentKind.Tasks),
        new("cp", "Copies a file or directory to or from a running task.", args => CopyCommand.Run(args), () => CopyCommand.Set,
            ArgumentKind.Files),
        new("port-forward", "Connects a port of this machine to one of a running task.", args => PortForwardCommand.Run(args),
            () => PortForwardCommand.Set, ArgumentKind.Tasks),
        new("kill", "Kills tasks.", KillCommand.Run, () => KillCommand.Set, ArgumentKind.Tasks),
        new("reserve", "Lists reservations, or reserves an agent's resources for a role.",
            args => ReserveCommands.Reserve(args), () => ReserveCommands.ReserveSet),
        new("unreserve", "Releases reserved resources.", args => ReserveCommands.Unreserve(args), () => ReserveCommands.UnreserveSet),
        new("volumes", "Manages persistent volumes, and backs up and moves their data.",
            args => VolumesCommand.Run(args), () => VolumesCommand.Set) { Subcommands = VolumesCommand.Verbs },
        new("machines", "Lists machines with their state and its reason.", args => MachinesCommands.List(args),
            () => MachinesCommands.ListFlags),
        new("drain", "Empties machines within the disruption budget.", args => MachinesCommands.Drain(args),
            () => MachinesCommands.DrainFlags),
        new("undrain", "Returns machines to service.", args => MachinesCommands.Undrain(args), () => MachinesCommands.UndrainFlags),
        new("maintenance", "Runs rolling maintenance and manages the maintenance schedule.", args => MaintenanceCommand.Run(args),
            () => MaintenanceCommand.All[0].Flags!()) { Subcommands = () => MaintenanceCommand.All },
        new("login", "Saves a cluster's address, CA and your credential.", args => LoginCommand.Run(args), () => LoginCommand.Set),
        new("logout", "Deletes a saved login.", args => SavedClusterCommands.Logout(args), () => SavedClusterCommands.LogoutFlags),
        new("whoami", "Shows as whom the cluster knows you.", args => WhoAmICommand.Run(args), () => WhoAmICommand.Set),
        Group("cluster", "Lists the clusters that you are logged in to, or switches to one.", () => SavedClusterCommands.All),
        Group("team", "Adds, shows and removes teams.", () => TeamCommands.All),
        Group("user", "Adds, lists, updates and removes users.", () => AccessCommands.User),
        Group("sso", "Sets up single sign-on by OpenID Connect.", () => SignOnCommands.All),
        Group("token", "Creates, lists and revokes the tokens with which machines join.", () => AccessCommands.Token),
        Group("node", "Lists joined machines, retires one, or ends the access of one.", () => NodeCommands.All),
        Group("ca", "Replaces the cluster's CA, or issues a client certificate.", () => AccessCommands.Authority),
        Group("key", "Shows or replaces the cluster key.", () => KeyCommands.All),
        new("audit", "Shows who has changed what.", args => AuditCommand.Run(args), () => AuditCommand.Set),
        new("resolve", "Prints the leading silo's address.", args => ResolveCommand.Run(args), () => ResolveCommand.Set),
        new("log", "Inspects the replicated log and manages its replicas.",
            args => Task.FromResult(OtherProgram.Silo.Become(["log", .. args]))),
        new("backup", "Saves the registry, the operators' decisions and the frameworks to a file.",
            args => Task.FromResult(OtherProgram.Silo.Become(["backup", .. args])), Takes: ArgumentKind.Files),
        new("restore", "Restores a backup into an empty work directory or empty databases.",
            args => Task.FromResult(OtherProgram.Silo.Become(["restore", .. args])), Takes: ArgumentKind.Files),
        new("migrate", "Reports what carries over from a Mesos cluster, and imports its registry.",
            args => Task.FromResult(OtherProgram.Silo.Become(["migrate", .. args]))),
        new("config", "Shows or changes your default settings.",
            args => ConfigCommand.Run(args), () => ConfigCommand.Set, ArgumentKind.Settings),
        new("completion", "Prints a completion script for bash, zsh or fish.",
            args => CompletionCommand.Run(args), () => CompletionCommand.Set, ArgumentKind.Shells),
        new("doctor", "Checks that this machine can run a silo and an agent.",
            args => ManagedCli.IsRunning ? DoctorCommand.Run(args) : ManagedCli.Become("doctor", args), () => DoctorCommand.Set),
        .. ProgramFiles.IsRelease ? [] : CheckoutOnly,
        new("version", "Prints the version.", args => Task.FromResult(VersionCommand.Run(args)), () => VersionCommand.Set),
        new("help", "Prints this text, or the flags of one command.", args => Help(args), Takes: ArgumentKind.Commands),
    ];

    public static async Task<int> Run(string[] args)
    {
        args = Aliases.Resolve(args);
        var name = args.Length == 0 ? "" : args[0];
        switch (name)
        {
            case "":
                Console.Error.Write(HelpText.Overview(All));
                return ExitCodes.BadUsage;
            case "--help" or "-h":
                name = "help";
                break;
            case "--version":
                name = "version";
                break;
        }

        if (Find(name) is not { } command)
        {
            Console.Error.WriteLine(CheckoutOnly.Any(other => other.Name == name)
                ? $"mesos: '{name}' is not part of a release; run './mesos {name}' in a checkout of the sources"
                : HelpText.Unknown(name, All));
            return ExitCodes.BadUsage;
        }

        try
        {
            return await command.Run(args[1..]);
        }
        catch (OperationCanceledException)
        {
            return ExitCodes.Interrupted;
        }
        catch (Exception problem) when (Explain(problem) is { } explained)
        {
            Console.Error.WriteLine($"mesos {command.Name}: {TerminalText.EscapeLines(explained.Message)}");
            if (explained.Code is { } code && AsksForJson(args))
            {
                Console.Out.WriteLine(new JsonObject { ["refusal"] = code, ["message"] = explained.Message }.ToJsonString());
            }

            return explained.ExitCode;
        }
    }

    private static bool AsksForJson(string[] args) => args.TakeWhile(word => word != "--").Any(word => word is "--json" or "--json=true");

    private static async Task<int> Help(string[] args)
    {
        if (args.Length == 0 || args[0] is "help" or "--help" or "-h")
        {
            Console.Out.Write(HelpText.Overview(All));
            return ExitCodes.Ok;
        }

        return await Run([.. args, "--help"]);
    }

    private static Command Group(string name, string summary, Func<Command[]> verbs) =>
        new(name, summary, args => CommandGroup.Run(name, verbs(), args), () => verbs()[0].Flags!()) { Subcommands = verbs };

    private static Command List(Listing listing)
    {
        var command = new Lazy<ListCommand>(() => new ListCommand(listing));
        return new Command(listing.Name, listing.Summary, args => command.Value.Run(args), () => command.Value.Set);
    }

    private static Command? Find(string name) => All.FirstOrDefault(command => command.Name == name);

    // What is not listed here is a bug of ours and keeps its stack trace.
    private static CliException? Explain(Exception problem) => problem switch
    {
        CliException known => known,
        OutputException => new CliException(problem.Message),
        FlagException flag => new CliException(flag.Message, ExitCodes.BadUsage),
        MasterUnreachableException or NotAuthenticatedException or NotAuthorizedException or CredentialsException or TlsException => new CliException(problem.Message),
        IOException or UnauthorizedAccessException or WorkDirectoryException or JoinException => new CliException(problem.Message),
        _ => null,
    };
}
