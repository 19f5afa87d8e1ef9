using System.Text.Json.Nodes;
using MesosOrleans.Api;
using MesosOrleans.Cli.Cluster;
using MesosOrleans.Cli.Commands;
using MesosOrleans.Cli.Transport;
using MesosOrleans.Cli.Volumes;
using MesosOrleans.Flags;
using MesosOrleans.Http;
using MesosOrleans.Terminal;
using MesosOrleans.Values;
using static MesosOrleans.Cli.Reservations.ReservationClient;
using static MesosOrleans.Cli.Reservations.ReservationFlags;

namespace MesosOrleans.Cli.Reservations;

/// <summary><c>mesos volumes</c>: lists, creates, resizes and destroys persistent volumes.</summary>
internal static class VolumesCommand
{
    private const string Forms =
        "list | create AGENT ROLE ID SIZE | resize ID SIZE | destroy ID | keep ID | claims | release PLUGIN/VOLUME";

    private static readonly string DataVerbs = string.Join(", ", DataCommands.All.Select(verb => verb.Name));

    private static readonly Flag<string> ContainerPath =
        Flag.Text("container_path", "data", "Where a new volume appears in a sandbox.").FromCommandLineOnly();

    private static readonly Flag<bool> Shared =
        Flag.Bool("shared", false, "Lets several tasks use a new volume at once.").FromCommandLineOnly();

    private static readonly Flag<bool> Yes = Flag.Bool("yes", false, "Destroys or releases without asking.").FromCommandLineOnly();

    public static readonly FlagSet Set = new(
        "mesos volumes",
        "Lists and manages persistent volumes. A volume takes disk that is reserved for ROLE on AGENT. SIZE is in MB, or such as 2GB. "
            + "keep chooses among volumes that may each have a copy's newest data. "
            + $"The data of a service's volume has the verbs {DataVerbs}, each with its own --help.",
        [.. Common, Agent, Role, ContainerPath, Shared, Labels, ReservedBy, Disk, Yes, ClaimCommands.Force], $"[{Forms}]");

    /// <summary>For completion.</summary>
    public static Command[] Verbs() => [.. Forms.Split(" | ").Select(VerbOf), .. DataCommands.All];

    public static async Task<int> Run(string[] args)
    {
        var verb = args.Select(word => Array.Find(Verbs(), one => one.Name == word)).FirstOrDefault(one => one is not null);
        if (DataCommands.All.Contains(verb)) return await CommandGroup.Run("volumes", DataCommands.All, args);

        if (!ProgramFlags.Read(Set, args, out var values, out var code))
        {
            return code;
        }

        using var interrupt = new Interrupt();
        using var client = new ReservationClient(values, interrupt.Token);
        await (values.Positional switch
        {
            [] or ["list"] => List(client, values),
            ["create", var agent, var role, var id, var size] =>
                Create(client, values, agent, Resource.Scalar("disk", Milli(size), role), id),
            ["resize", var id, var size] => Resize(client, values, id, Milli(size)),
            ["destroy", var id] => Destroy(client, values, id, interrupt.Token),
            ["keep", var id] => Keep(values, id, interrupt.Token),
            ["claims"] => ClaimCommands.List(values, interrupt.Token),
            ["release", var volume] => ClaimCommands.Release(values, volume, Yes, interrupt.Token),
            _ => throw new CliException(
                $"expected {Forms}, got '{string.Join(' ', values.Positional)}'; other verbs are {DataVerbs}", ExitCodes.BadUsage),
        });
        return ExitCodes.Ok;
    }

    private static Command VerbOf(string form) => new(form.Split(' ')[0], form, args => Run([form.Split(' ')[0], .. args]), () => Set);

    private static async Task List(ReservationClient client, FlagValues values)
    {
        AllowOnly(values, "the list of volumes", Agent, Role);
        await Console.Out.WriteAsync(ReservationRow.Render(
            (await client.List()).Where(row => row.Resource.IsVolume), values.Get(ClusterFlags.Json),
            ("ID", volume => volume.Disk!.Persistence!.Id),
            ("MB", volume => volume.ValueText),
            ("DISK", volume => volume.Disk!.Source?.Root),
            ("SHARED", volume => volume.IsShared ? "yes" : "no"),
            ("PRINCIPAL", volume => volume.Disk!.Persistence!.Principal)));
    }

    private static async Task Create(ReservationClient client, FlagValues values, string name, Resource disk, string id)
    {
        AllowOnly(values, "create", ContainerPath, Shared, Labels, ReservedBy, Disk);
        var (agent, total) = await client.FindAgent(name);
        var volume = Resources.Of(
            ChoiceOf(values).Resolve(disk, total).AsVolume(id, values.Get(ContainerPath), await client.Principal(), values.Get(Shared)));
        await client.Call("create_volumes", agent, new() { ["volumes"] = ToJson(volume) });
        await client.Report($"Created volume '{id}' of {disk.ValueText} MB", agent, volume);
    }

    private static async Task Resize(ReservationClient client, FlagValues values, string id, long milli)
    {
        AllowOnly(values, "resize", Agent, Role);
        var row = await Find(client, id);
        var (volume, resized) = (row.Resource, row.Resource.WithMilli(milli));
        if (milli > volume.Milli)
        {
            var addition = ToJson(volume.WithoutVolume().WithMilli(milli - volume.Milli));
            await client.Call("grow_volume", row.Agent, new() { ["volume"] = ToJson(volume), ["addition"] = addition });
        }
        else if (milli < volume.Milli)
        {
            var subtract = new JsonObject { ["value"] = (volume.Milli - milli) / 1000.0 };
            await client.Call("shrink_volume", row.Agent, new() { ["volume"] = ToJson(volume), ["subtract"] = subtract });
        }

        await client.Report($"Volume '{id}' has {resized.ValueText} MB", row.Agent, Resources.Of(resized));
    }

    private static async Task Destroy(ReservationClient client, FlagValues values, string id, CancellationToken cancel)
    {
        AllowOnly(values, "destroy", Agent, Role, Yes);
        var row = await Find(client, id);
        if (!values.Get(Yes))
        {
            var question = TerminalText.Escape(
                $"Destroy volume '{id}' ({row.Resource.ValueText} MB, role {row.Resource.Role}) on {row.Host} and all its data?");
            if (!await Question.Confirm(question, cancel))
            {
                throw CliException.Refusal(RefusalCodes.Conflict, "nothing was destroyed; answer y, or give --yes");
            }
        }

        if (!await TryDestroyAsOwner(values, row, cancel))
        {
            await client.Call("destroy_volumes", row.Agent, new() { ["volumes"] = ToJson(Resources.Of(row.Resource)) });
        }

        await client.Report($"Destroyed volume '{id}'", row.Agent, Resources.Of(row.Resource));
    }

    /// <summary>This asks only the scheduler, so it also works while the agent of either volume is away.</summary>
    private static async Task Keep(FlagValues values, string id, CancellationToken cancel)
    {
        AllowOnly(values, "keep");
        using var master = new MasterHttp(values);
        var instance = Uri.EscapeDataString(id.Split('#')[0]);
        var answer = await master.Transport.Send(new(HttpMethod.Post, $"v2/tasks/{instance}/keep-volumes", null), cancel);
        Console.Out.WriteLine(values.Get(ClusterFlags.Json) ? answer.Text : TerminalText.Escape(answer.Read<MessageAnswer>().Message));
    }

    /// <summary>A member has no right to the operator's call. Returns false for an operator who has no right to the service.</summary>
    private static async Task<bool> TryDestroyAsOwner(FlagValues values, ReservationRow row, CancellationToken cancel)
    {
        if (!row.IsReplaced && !row.IsDisputed) return false;
        if (row.VolumeId!.Split('#') is not [var instance, var number] || !number.All(char.IsAsciiDigit)) return false;

        try
        {
            using var master = new MasterHttp(values);
            var route = $"v2/tasks/{Uri.EscapeDataString(instance)}/volumes/{number}";
            await master.Transport.Send(new(HttpMethod.Delete, route, null), cancel);
            return true;
        }
        catch (SiloException e) when (e.Status == System.Net.HttpStatusCode.Forbidden)
        {
            return false;
        }
    }

    // A partial ID is not enough here, because a wrong match would delete data.
    private static async Task<ReservationRow> Find(ReservationClient client, string id) =>
        (await client.List()).FindAll(row => row.VolumeId == id) switch
        {
            [var row] => row,
            [] => throw CliException.Refusal(RefusalCodes.NotFound, $"no volume has the ID '{id}'; 'mesos volumes' lists them"),
            var rows => throw CliException.Refusal(
                RefusalCodes.Invalid, $"{rows.Count} volumes have the ID '{id}'; choose one with --agent and --role"),
        };

    private static long Milli(string size)
    {
        var milli = Resources.TryParse($"disk:{size}", Resource.AnyRole, out var plain, out _) && plain.List is [var one] ? one.Milli
            : BytesText.TryParse(size, out var bytes) ? (long)(bytes / 1024.0 / 1024 * 1000)
            : 0;
        return milli > 0 ? milli : throw new CliException($"'{size}' is not a size above 0, such as 512 or 2GB", ExitCodes.BadUsage);
    }
}
