using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using MesosOrleans.Services;
using MesosOrleans.Services.Jobs;
using Orleans.Serialization;

namespace MesosOrleans.Silo.Services;

/// <summary>Keeps the scheduler's answers well below Orleans's limit of 100 MB for a message.</summary>
internal sealed class AnswerPages(Serializer serializer, long pageBytes = 32 << 20)
{
    /// <summary>An estimate for a copy or a run.</summary>
    private const int BytesPerTask = 600;

    private readonly ConditionalWeakTable<TaskTemplate, StrongBox<int>> _sizes = [];

    public ImmutableArray<ServiceStatus> After(string id, IEnumerable<ServiceStatus> all) => Fill(
        all.SkipWhile(one => string.CompareOrdinal(one.Definition.Id, id) <= 0), one => SizeOf(one.Definition.Task, one.Tasks.Length));

    public ImmutableArray<Job> After(string id, IEnumerable<Job> all) => Fill(
        all.SkipWhile(one => string.CompareOrdinal(one.Definition.Id, id) <= 0),
        one => SizeOf(one.Definition.Task, one.Active.Length + one.History.Length));

    /// <summary>Leaves the events that do not fit to the next read.</summary>
    public ServiceEvents Cut(ServiceEvents all)
    {
        var page = Fill(all.Events, one => one.Service is { } service ? SizeOf(service.Task, 1) : 0);
        return all with { Events = page, Cursor = all.Cursor - (all.Events.Length - page.Length) };
    }

    private long SizeOf(TaskTemplate template, long tasks) =>
        _sizes.GetValue(template, one => new(serializer.SerializeToArray(one).Length)).Value + (tasks * BytesPerTask);

    /// <summary>The first item always fits, so that a reader gets on.</summary>
    private ImmutableArray<T> Fill<T>(IEnumerable<T> items, Func<T, long> sizeOf)
    {
        long bytes = 0;
        return [.. items.TakeWhile((item, index) => (bytes += sizeOf(item)) <= pageBytes || index == 0)];
    }
}
