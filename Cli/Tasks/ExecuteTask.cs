using System.Text.Json;
using System.Text.Json.Nodes;
using MesosOrleans.Flags;
using MesosOrleans.Protocol;
using MesosOrleans.Wire;

namespace MesosOrleans.Cli.Tasks;

/// <summary>The task that the flags of <c>mesos execute</c> describe. Its agent comes from the offer.</summary>
internal static class ExecuteTask
{
    /// <exception cref="FlagException">The flags describe no task, or describe it twice.</exception>
    public static TaskInfo Of(FlagValues values)
    {
        if (values.Get(ExecuteFlags.Task) is { } task)
        {
            if (new[] { task.AllocatedRole, task.Executor?.AllocatedRole }
                .FirstOrDefault(named => named is not null && named != values.Get(ExecuteFlags.Role)) is { } role)
            {
                throw new FlagException($"--task has resources that are allocated to role '{role}': give that role as --role");
            }

            Flag[] others =
                [TaskFlags.Name, TaskFlags.Command, TaskFlags.Resources, TaskFlags.Environment, TaskFlags.Image, .. TaskFlags.Amounts];
            return others.FirstOrDefault(values.IsGiven) is { } other
                ? throw new FlagException($"--task describes the whole task: move --{other.Name} into it")
                : task;
        }

        var (command, image) = (values.Get(TaskFlags.Command), values.Get(TaskFlags.Image));
        var name = values.Get(TaskFlags.Name) ?? throw new FlagException("--name is missing: give it, or --task");
        if (command is null && image is null) throw new FlagException("--command is missing: give it, or --docker_image or --task");
        return new TaskInfo
        {
            Name = name,
            TaskId = new TaskId("1"),
            SlaveId = new SlaveId(""),
            Resources = TaskFlags.ResourcesOf(values),
            Command = new CommandInfo
            {
                Value = command ?? "",
                Shell = command is not null,
                Environment = values.Get(TaskFlags.Environment),
                Container = image is null ? null : new CommandContainerInfo { Image = image },
            },
        };
    }

    /// <summary>Returns the task with the offer's agent and resources, or null if it does not fit.</summary>
    public static TaskInfo? Place(TaskInfo task, Offer offer, string role)
    {
        // Volumes and an executor's resources must be taken exactly as the task names them.
        var volumes = task.Resources.Volumes;
        var exact = volumes + (task.Executor?.Resources ?? Values.Resources.Empty);
        return offer.Resources.Contains(exact) && (offer.Resources - exact).Find(task.Resources - volumes, role) is { } parts
            ? task with { SlaveId = offer.SlaveId, Resources = parts + volumes }
            : null;
    }

    /// <summary>Reads a TaskInfo of the v1 API, in which <c>agent_id</c> may be missing.</summary>
    public static TaskInfo Parse(string text)
    {
        try
        {
            using var document = CommentedText.ParseJson(text);
            if (document.RootElement.ValueKind != JsonValueKind.Object) throw new FormatException("expected a JSON object");
            var json = JsonObject.Create(document.RootElement)!;
            json["agent_id"] ??= new JsonObject { ["value"] = "" };
            var task = TaskInfoCodec.Instance.FromJson(System.Text.Encoding.UTF8.GetBytes(json.ToJsonString()), Dialect.V1);
            return task.Resources.IsEmpty ? throw new FormatException("the task has no 'resources'") : task;
        }
        catch (Exception e) when (e is JsonException or MessageException or ArgumentException)
        {
            throw new FormatException(e.Message, e);
        }
    }
}
