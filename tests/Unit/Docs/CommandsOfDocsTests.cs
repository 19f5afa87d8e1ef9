using System.Collections.Immutable;
using System.Reflection;
using MesosOrleans.Bench;
using MesosOrleans.Cli.Commands;
using MesosOrleans.Flags;
using MesosOrleans.Silo.ReplicatedLog;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Unit.Docs;

/// <summary>Every command in the docs' blocks is one that can be given: to <c>mesos</c> as the real programs read their flags, else a script or project of the checkout. Those that can be run here are, by <c>DocsTests</c>.</summary>
public sealed class CommandsOfDocsTests
{
    /// <summary>Other programs that the docs call, and a variable that holds one. Another one that is mistyped shall be found.</summary>
    private static readonly string[] Others =
        ["$KEEPER", "/opt/mesos-orleans/libexec/mesos-external-containerizer", "cat", "cd", "curl", "echo", "kill",
            "openssl", "printf", "sed", "systemctl", "umask", "wait"];

    private static readonly FlagSet[] OfOtherPrograms =
    [
        .. from owner in new[] { typeof(LogFlags), typeof(BenchFlags) }
           from field in owner.GetFields(BindingFlags.Static | BindingFlags.Public)
           where field.FieldType == typeof(FlagSet)
           select (FlagSet)field.GetValue(null)!,
    ];

    /// <summary>What a person on a silo's machine has set.</summary>
    private static readonly Dictionary<string, string?> Usual = new() { ["MESOS_MASTER"] = "127.0.0.1:5050", ["MESOS_WORK_DIR"] = "/var/lib/mesos" };

    public static TheoryData<string> Pages =>
        [.. DocsPages.Blocks(Repository.Root).Select(block => block.Page).Except([DocsPages.Runbook])];

    [Theory, MemberData(nameof(Pages))]
    public void Every_command_of_a_page_can_be_given(string page)
    {
        var variables = new Dictionary<string, string?>(Usual);
        foreach (var block in DocsPages.Blocks(Repository.Root).Where(block => block.Page == page))
        {
            foreach (var command in ShellCommands.Of(block.Text))
            {
                if (command is ["export", .. var set])
                    foreach (var one in set)
                        variables[one[..one.IndexOf('=')]] = one[(one.IndexOf('=') + 1)..];
                else if (Problem(command, variables) is { } problem)
                    Assert.Fail($"{page}, the block at line {block.Line}: {string.Join(' ', command)}\n{problem}");
            }
        }
    }

    [Theory]
    [InlineData("./mesos execute --name=a --comand='echo b'", "--comand")]
    [InlineData("./mesos agnet --master=a:1", "agnet")]
    [InlineData("./mesos silo --quorum=many --work_dir=/w", "many")]
    [InlineData("mesos log add-replica", "--replica")]
    [InlineData("mesos log ad-replica --replica=h:1/d", "ad-replica")]
    [InlineData("./mesos tasks surplus", "surplus")]
    [InlineData("./tset", "./tset")]
    [InlineData("dotnet run --project examples/None -- 1", "examples/None")]
    [InlineData("crul http://h:1/", "crul")]
    public void What_cannot_be_given_is_found(string command, string named) =>
        Assert.Contains(named, Problem(Assert.Single(ShellCommands.Of(command)), Usual) ?? "", StringComparison.Ordinal);

    [Fact]
    public void A_text_is_split_as_a_shell_does()
    {
        var commands = ShellCommands.Of(
            """
            A=1 one --x='a  b' "c d"   # not this; nor this
            sudo two | three 2> file four && five > out &
            f() { six; }
            seven \
              eight <<'END' > file
            ;not;this
            END
            nine $(ten eleven)
            """);
        Assert.Equal(
            ["one|--x=a  b|c d", "two", "three|four", "five", "six", "seven|eight", "nine|$(ten eleven)"],
            commands.Select(command => string.Join('|', command)));
    }

    private static string? Problem(string[] command, Dictionary<string, string?> variables) => command switch
    {
        ["mesos" or "./mesos", .. var rest] => ProblemOfMesos(rest, variables),
        ["dotnet", "run", "--project", var project, ..] => Directory.Exists(Path.Combine(Repository.Root, project)) ? null : $"there is no project {project}",
        [['.', '/', ..] or ['d', 'e', 'p', 'l', 'o', 'y', '/', ..], ..] => IsScript(command[0]) ? null : $"there is no {command[0]}",
        _ => Others.Contains(command[0]) ? null : $"{command[0]} is no program that the docs are known to call",
    };

    // A release has its scripts beside each other.
    private static bool IsScript(string path) => File.Exists(Path.Combine(Repository.Root, path)) || File.Exists(Path.Combine(Repository.Root, "deploy", path));

    private static string? ProblemOfMesos(string[] arguments, Dictionary<string, string?> variables)
    {
        if (arguments is ["version" or "help", ..])
            return null;
        var (flags, rest) = FlagsOf(arguments);
        if (flags is null)
            return $"there is no mesos {string.Join(' ', arguments.Take(2))}";
        try
        {
            // Only a running cluster has a valid token. Like a token, --insecure allows an address beyond loopback.
            var checkable = rest.Select(argument => argument.StartsWith("--join=", StringComparison.Ordinal) ? "--insecure" : argument);
            flags.Parse([.. checkable], variables, ImmutableDictionary<string, string>.Empty, Written);
            return null;
        }
        catch (FlagException problem)
        {
            return problem.Message;
        }
    }

    private static (FlagSet? Flags, string[] Others) FlagsOf(string[] arguments) => arguments is ["log" or "bench", var name, ..]
        ? (Array.Find(OfOtherPrograms, set => set.Name == $"mesos {arguments[0]} {name}"), arguments[2..])
        : arguments is ["init", .. var others] ? (MesosOrleans.Silo.Security.InitCommand.Flags, others)
        : Array.Find(CommandTable.All, command => command.Name == arguments[0])?.Subcommands?.Invoke()
            .FirstOrDefault(command => command.Name == arguments.ElementAtOrDefault(1)) is { } below ? (below.Flags!(), arguments[2..])
        : (Array.Find(CommandTable.All, command => command.Name == arguments[0])?.Flags?.Invoke(), arguments[1..]);

    /// <summary>What stands in the files that the docs name.</summary>
    private static string Written(string path) =>
        path.EndsWith("/cluster", StringComparison.Ordinal) ? "Host=10.0.0.9;Database=mesos;Username=mesos" : "postgresql://mesos@10.0.0.1/mesos";
}
