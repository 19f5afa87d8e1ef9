using MesosOrleans.Flags;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Services;

/// <summary>The flags that override the <c>variables</c> of a file.</summary>
internal static class VariableFlags
{
    private static readonly Flag<string[]?> Var = Flag.Optional("var",
        new FlagKind<string[]>("NAME=VALUE", "a name and a value, for example TAG=1.2", ParseAssignments),
        "Sets one of the file's variables. May be repeated.").FromCommandLineOnly().AsRepeatable().AsConcealed();

    private static readonly Flag<string[]?> EnvFiles = Flag.Optional("env_file",
        new FlagKind<string[]>("PATH", "a file with lines of NAME=VALUE", text => text.Split('\0')),
        "Sets the file's variables from lines of NAME=VALUE. May be repeated; later files and --var win.")
        .FromCommandLineOnly().AsRepeatable();

    public static IReadOnlyList<Flag> All { get; } = [Var, EnvFiles];

    public static VariableOverrides Read(FlagValues values)
    {
        Dictionary<string, string> fromFiles = [];
        foreach (var path in values.Get(EnvFiles) ?? [])
        {
            var content = InputText.ReadBytes(path, "give --env_file a file with lines of NAME=VALUE");
            fromFiles = EnvFile.Parse(path, content, Environment.GetEnvironmentVariable, fromFiles);
        }

        // A failed export leaves an empty file, and the defaults may be those of another stage.
        if (fromFiles.Count == 0 && values.Get(EnvFiles) is [var first, ..])
        {
            throw new CliException($"{first} sets no variable: add lines of NAME=VALUE, or leave --env_file out", ExitCodes.BadUsage);
        }

        return new(Given(values), fromFiles);
    }

    public static Dictionary<string, string> Given(FlagValues values) =>
        (values.Get(Var) ?? []).Select(one => one.Split('=', 2)).ToDictionary(parts => parts[0], parts => parts[1]);

    public static string[] Files(FlagValues values) => values.Get(EnvFiles) ?? [];

    private static string[] ParseAssignments(string text)
    {
        var assignments = text.Split('\0');
        HashSet<string> names = [];
        foreach (var assignment in assignments)
        {
            if (assignment.Split('=', 2) is not [[_, ..] name, _])
            {
                throw new FormatException("expected NAME=VALUE, for example TAG=1.2");
            }

            if (!names.Add(name))
            {
                throw new FormatException($"{name} is given twice: remove one");
            }
        }

        return assignments;
    }
}
