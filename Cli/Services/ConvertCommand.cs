using MesosOrleans.Cli.Commands;
using MesosOrleans.Flags;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Services;

/// <summary><c>mesos service convert</c>, which needs no cluster.</summary>
internal static class ConvertCommand
{
    private const string Summary = "Prints the definition that 'run' would send for a file, such as the group for a Compose file.";

    private static readonly Flag<bool> Json = Flag.Bool("json", false, "Prints JSON instead of YAML.").FromCommandLineOnly();

    public static Command Command { get; } = new("convert", Summary, Run, Flags, ArgumentKind.Files);

    private static FlagSet Flags() => new FlagSet("mesos service convert", Summary, [.. DefinitionFlags.FileFlags, Json], "FILE")
        .WithRule(values => values.Positional.Length == 1 ? null : "expected 'mesos service convert FILE'");

    private static async Task<int> Run(string[] args)
    {
        if (!ProgramFlags.Read(Flags(), args, out var values, out var code))
        {
            return code;
        }

        var input = DefinitionFlags.Service.ReadFile(values);
        foreach (var name in input.Secrets.Keys)
        {
            ServiceSession.Report($"note: the output needs the secret {name}; store it with 'mesos secret set {name} FILE'");
        }

        var definition = input.Definition;
        var text = values.Get(Json) ? definition.ToJsonString(new() { WriteIndented = true }) + "\n" : JsonToYaml.Write(definition);
        await Console.Out.WriteAsync(text);
        return ExitCodes.Ok;
    }
}
