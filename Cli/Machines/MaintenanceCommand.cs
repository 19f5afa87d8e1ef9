using System.Text.Json;
using MesosOrleans.Cli.Commands;
using MesosOrleans.Flags;
using MesosOrleans.Machines;

namespace MesosOrleans.Cli.Machines;

/// <summary><c>mesos maintenance</c>: chooses the subcommand. The first one is the default.</summary>
internal static class MaintenanceCommand
{
    private const string Machines = "MACHINE...";

    public static readonly Command[] All =
    [
        Of("status", "Shows the budget, repair, the last roll and the schedule. This is the default.", Status),
        Of("roll", "Drains each machine, runs an action, and waits until it is healthy. Names may contain * and ?.",
            RollCommands.Start, $"[{Machines}]", RollCommands.StartFlags),
        Of("progress", "Shows the last roll.", RollCommands.Progress, null, RollCommands.Wait),
        Of("pause", "Pauses the roll. Actions that have begun finish.", RollCommands.Pause),
        Of("resume", "Continues a paused or failed roll.", RollCommands.Resume, null, DrainOptions.Wait),
        Of("cancel", "Ends the roll.", RollCommands.Cancel),
        Of("pause-repair", "Pauses automatic repair.", session => SwitchRepair(session, "pause-repair")),
        Of("resume-repair", "Continues automatic repair.", session => SwitchRepair(session, "resume-repair")),
        Of("schedule", "Announces a window for these host names or IP addresses to frameworks. It kills nothing.",
            ScheduleCommands.Add, Machines, ScheduleCommands.WindowFlags),
        Of("unschedule", "Removes machines from the schedule.", ScheduleCommands.Remove, Machines),
        Of("down", "Shuts down the agents and tasks of scheduled machines at once, whatever the budget.", ScheduleCommands.Down, Machines),
        Of("up", "Lets agents register again from machines that are down.", ScheduleCommands.Up, Machines),
    ];

    public static Task<int> Run(string[] args) => CommandGroup.Run("maintenance", All, args);

    private static Command Of(string name, string summary, Func<MachinesSession, Task> run, string? positional = null, params Flag[] own)
    {
        return new(name, summary, args => MachinesSession.Run(Flags(), args, run), Flags);

        FlagSet Flags() => MachinesSession.FlagsOf($"maintenance {name}", summary, positional, own);
    }

    private static async Task Status(MachinesSession session)
    {
        var view = await session.Read(brief: true);
        var json = JsonSerializer.SerializeToNode(view, MachinesJson.Wire.MachinesView)!.AsObject();
        await ScheduleCommands.Show(session, MachinesText.Overview(view) + "\n", json);
    }

    private static async Task SwitchRepair(MachinesSession session, string route)
    {
        var view = await session.Post(route);
        session.Print(() => MachinesText.Overview(view), () => JsonSerializer.Serialize(view, MachinesJson.Wire.MachinesView) + "\n");
    }
}
