using MesosOrleans.Machines;
using MesosOrleans.Pages;
using MesosOrleans.Silo.Services;
using MesosOrleans.Silo.Web.Feeds;

namespace MesosOrleans.Silo.Web;

/// <summary>The feeds' newest readings as one viewer may see them. Pages read work only through this.</summary>
internal sealed class VisibleModels(
    Viewer viewer, ServiceAccess access, ClusterModels cluster, ServicesFeed services, JobsFeed jobs, MachinesFeed machines)
{
    private readonly Dictionary<Type, (object Reading, object Rules, object Shown)> _filtered = [];

    public ClusterModel? Cluster => Filter(cluster.Latest, model => model.Filtered(viewer.Filter));

    public IEnumerable<ClusterEvent> Events => !viewer.Filter.HidesAny ? cluster.Events : cluster.Events.Where(one => one.Kind switch
    {
        ClusterEventKind.Framework => Cluster?.Framework(one.Id) is not null,
        ClusterEventKind.Task => one.Id.Split('/', 2) is [var framework, var task] && Cluster?.Task(framework, task) is not null,
        _ => true,
    });

    public ServicesModel? Services => Filter(services.Current.Value, model =>
    {
        var view = access.Filter(viewer.Principal, model.View with { Deployments = model.Deployments });
        return new(view, view.Deployments);
    });

    public JobsModel? Jobs =>
        Filter(jobs.Current.Value, model => model with { Jobs = model.Jobs.RemoveAll(job => !viewer.Sees(job.Definition.Task)) });

    public MachinesModel? Machines => Filter(machines.Current.Value, model => model with { View = TaskMentions.Hide(model.View) });

    private T? Filter<T>(T? reading, Func<T, T> filter)
        where T : class
    {
        var rules = viewer.Filter;
        if (reading is null || !rules.HidesAny)
        {
            return reading;
        }

        if (!_filtered.TryGetValue(typeof(T), out var last) || last.Reading != reading || last.Rules != rules)
        {
            _filtered[typeof(T)] = last = (reading, rules, filter(reading));
        }

        return (T)last.Shown;
    }
}
