using System.Collections.Immutable;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;

namespace MesosOrleans.Http.Operators;

/// <summary>
/// How far one reader of the cluster has followed the ends of its tasks: each framework tells what has ended since. One that ended itself since the last reading is asked once more, for its last words. Only a reading that has arrived as a
/// whole counts: what a broken one had is told again.
/// </summary>
/// <param name="reader">Names it.</param>
public sealed class EndMarks(Guid reader)
{
    private Dictionary<FrameworkId, EndsMark> _marks = [];
    private HashSet<FrameworkId>? _completed;

    /// <summary>The frameworks that have something to say.</summary>
    public ImmutableArray<FrameworkId> ToAsk(RegistryView registry)
    {
        ArgumentNullException.ThrowIfNull(registry);
        return [.. registry.Frameworks, .. Completed(registry).Where(framework => _completed?.Contains(framework) == false)];
    }

    /// <summary>To be shown to the framework.</summary>
    public EndsMark Of(FrameworkId framework) => _marks.GetValueOrDefault(framework, new EndsMark(reader, Guid.Empty, 0));

    /// <summary>A reading has arrived.</summary>
    /// <returns>With the last words of frameworks that have ended where those frameworks are.</returns>
    public ClusterView Take(ClusterView view)
    {
        ArgumentNullException.ThrowIfNull(view);
        HashSet<FrameworkId> completed = [.. Completed(view.Registry)];
        // One that is on record as ended may still answer as if it lived: its grain forgets it last.
        var ended = view.Frameworks.ToLookup(framework => framework.UnregisteredAt is not null || completed.Contains(framework.Info.Id!.Value));
        var (live, lastWords) = (ended[false], ended[true].ToDictionary(framework => framework.Info.Id!.Value));
        _completed = completed;
        foreach (var framework in live)
        {
            _marks[framework.Info.Id!.Value] = framework.Ended!.Mark;
        }

        HashSet<FrameworkId> known = [.. view.Registry.Frameworks];
        _marks = _marks.Where(mark => known.Contains(mark.Key)).ToDictionary();
        var last = view.Registry.Completed.Select(framework =>
            lastWords.GetValueOrDefault(framework.Info.Id!.Value, framework) with { Active = false, UnregisteredAt = framework.UnregisteredAt });
        return view with { Registry = view.Registry with { Completed = [.. last] }, Frameworks = [.. live] };
    }

    private static IEnumerable<FrameworkId> Completed(RegistryView registry) => registry.Completed.Select(framework => framework.Info.Id!.Value);
}
