using MesosOrleans.Http;
using MesosOrleans.Tasks;

namespace MesosOrleans.Cli.Cluster;

/// <summary>A task that somebody asked for.</summary>
/// <param name="Framework">Whose it is.</param>
/// <param name="Task">The task.</param>
/// <param name="IsLive">It has not ended.</param>
internal sealed record FoundTask(FrameworkEntry Framework, TaskEntry Task, bool IsLive)
{
    /// <summary>A command task has an executor of its own, of the same ID.</summary>
    public string ExecutorId => Task.ExecutorId.Length > 0 ? Task.ExecutorId : Task.Id;
}

/// <summary>Which task people mean by what they type: an ID or a part of it, with the framework's, or a part of that, and a slash before it. Pure.</summary>
internal static class TaskFinder
{
    private const int Named = 5;

    /// <summary>The one task. Of several, the one that has not ended.</summary>
    /// <param name="state">All tasks that the silo remembers.</param>
    /// <param name="text"><c>TASK</c> or <c>FRAMEWORK/TASK</c>; an ID of a task has no slash.</param>
    /// <param name="framework">A part of the ID, or the name, of its framework; null: of any.</param>
    /// <exception cref="CliException">None, or several; the message says which.</exception>
    public static FoundTask One(StateDocument state, string text, string? framework)
    {
        var (owner, id) = Split(text, framework);
        return OneOrNone(state, text, framework) ?? throw CliException.Refusal(
            RefusalCodes.NotFound,
            $"there is no task '{id}'{(owner is null ? "" : $" of a framework '{owner}'")}"
            + (owner == framework ? "; " : $", nor of a service '{text}' that you may see; ")
            + "'mesos tasks --all' lists the tasks");
    }

    /// <summary>The same, but null if no task matches.</summary>
    public static FoundTask? OneOrNone(StateDocument state, string text, string? framework)
    {
        if (PodTasks.Split(state, text) is (var copy, { } container))
            return OneOrNone(state, copy, framework) is { } pod ? PodTasks.Of(state, pod, container)[0] : null;

        var (owner, id) = Split(text, framework);
        var tasks = All(state, owner);
        var found = Some(tasks.Where(one => one.Task.Id == id)) ?? ByNumber(state, text, framework) ?? ByName(state, text, framework)
            ?? (owner == framework ? null : ByName(state, id, owner)) ?? PartialId.Matches(tasks, one => one.Task.Id, id);
        found = Some(found.Where(PodTasks.StandsAlone)) ?? found;
        var live = found.Where(one => one.IsLive).ToList();
        found = live.Count > 0 ? live : found;
        return found switch
        {
            [var one] => one,
            [] => null,
            _ when found.All(one => WorkNames.Of(one) is not null) => throw CliException.Refusal(
                RefusalCodes.Invalid,
                $"'{text}' may be one of {found.Count} tasks; name one by its ID, such as "
                + string.Join(
                    ", ", found.Take(Named).Select(one => $"{TaskNames.ShortId(one.Task.Id)} ({TaskNames.Of(one.Task.Id, "")})"))),
            _ => throw CliException.Refusal(
                RefusalCodes.Invalid,
                $"'{text}' may be {string.Join(", ", found.Take(Named).Select(one => $"{one.Framework.Id}/{one.Task.Id}"))}"
                + $"{(found.Count > Named ? $" or one of {found.Count - Named} more" : "")}; write more of the ID, or FRAMEWORK/TASK"),
        };
    }

    /// <summary>All tasks of the frameworks that are meant.</summary>
    public static IReadOnlyList<FoundTask> All(StateDocument state, string? framework)
    {
        FrameworkEntry[] all = [.. state.Frameworks, .. state.CompletedFrameworks];
        var named = framework is null ? all : [.. all.Where(one => one.Name == framework)];
        return
        [
            .. from one in named.Length > 0 || framework is null ? named : PartialId.Matches(all, entry => entry.Id, framework)
               from task in one.Tasks.Concat(one.UnreachableTasks).Select(task => (Entry: task, IsLive: true))
                   .Concat(one.CompletedTasks.Select(task => (Entry: task, IsLive: false)))
               select new FoundTask(one, task.Entry, task.IsLive),
        ];
    }

    /// <summary>The tasks that a name means. The last part of a service's name counts if it is unique.</summary>
    private static List<FoundTask>? ByName(StateDocument state, string text, string? framework)
    {
        var (all, name) = (All(state, framework), text.TrimStart('/'));
        var works = all.Where(PodTasks.StandsAlone).ToLookup(WorkNames.Of);
        var known = works.Select(work => work.Key).OfType<string>().ToList();
        known = framework is null || known.Count > 0 ? [.. known.Union(state.WorkNames)] : known;
        var others = works[null].Where(one => one.Task.Name == text);
        var whole = known.Contains(name) ? name : InOnlyGroup(known, name);
        return (known.Contains(whole) ? [whole] : known.FindAll(one => one.EndsWith("/" + text, StringComparison.Ordinal))) switch
        {
            [] => Some(all.Where(one => one.Task.Name == text)),
            [var work] when !works[work].Any() => throw CliException.Refusal(
                RefusalCodes.NotFound, $"'{work}' has no task that the masters remember"),
            [var work] => works[work].Any(one => one.IsLive) ? [.. works[work], .. others] : [works[work].Last()],
            var several => throw CliException.Refusal(
                RefusalCodes.Invalid, $"'{text}' may be {string.Join(", ", several.Take(Named))}; write the whole name"),
        };
    }

    /// <summary>The tasks of the service or job that the text names, or of its one copy or run as in <c>web#2</c>.</summary>
    public static List<FoundTask> OfWork(StateDocument state, string text, string? framework)
    {
        var (name, suffix) = text.Split('#') is [var before, var number] ? (before, "#" + number) : (text, "");
        return ByName(state, name, framework)?.Select(WorkNames.Of).Distinct().ToList() is [{ } work]
            ? [.. All(state, framework)
                .Where(PodTasks.StandsAlone)
                .Where(one => WorkNames.Of(one) == work && TaskNames.Of(one.Task.Id, "").EndsWith(suffix, StringComparison.Ordinal))]
            : [];
    }

    /// <summary>The tasks of a group's services and jobs. A task of that name or ID comes first, so the list is then empty.</summary>
    public static List<FoundTask> OfGroup(StateDocument state, string name)
    {
        var all = All(state, null).Where(PodTasks.StandsAlone).ToList();
        if (all.Exists(one => one.Task.Id == name || one.Task.Name == name)) return [];

        var whole = InOnlyGroup([.. all.Select(WorkNames.Of).OfType<string>()], name.Trim('/'));
        return Below(name.Trim('/')) is [_, ..] found ? found : Below(whole);

        List<FoundTask> Below(string group) =>
            all.FindAll(one => WorkNames.Of(one)?.StartsWith(group + "/", StringComparison.Ordinal) == true);
    }

    /// <summary>A member sees only its team's group, and leaves that out of a name.</summary>
    private static string InOnlyGroup(List<string> works, string name)
    {
        var groups = works.Where(work => work.Contains('/', StringComparison.Ordinal)).Select(work => work.Split('/')[0]);
        return groups.Distinct().ToList() is [var group] ? $"{group}/{name}" : name;
    }

    private static List<FoundTask>? ByNumber(StateDocument state, string text, string? framework) =>
        text.Contains('#') && OfWork(state, text, framework) is [.., var last] all ? Some(all.Where(one => one.IsLive)) ?? [last] : null;

    private static List<FoundTask>? Some(IEnumerable<FoundTask> tasks) => tasks.ToList() is [_, ..] some ? some : null;

    private static (string? Framework, string Task) Split(string text, string? framework) =>
        text.Split('/', 2) is [var owner, var task] ? (owner, task) : (framework, text);
}
