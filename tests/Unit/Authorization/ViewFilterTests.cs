using System.Collections.Immutable;
using System.Reflection;
using MesosOrleans.Authorization;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Slaves;
using MesosOrleans.Tests.Unit.Slaves;
using Xunit;

namespace MesosOrleans.Tests.Unit.Authorization;

public sealed class ViewFilterTests
{
    private static readonly FrameworkInfo OfRoot = ASlave.Framework(ASlave.Ann);

    private static readonly ViewFilter Filter =
        new(AclsText.Parse("""{"view_tasks":[{"principals":{"type":"NONE"},"users":{"values":["root"]}}]}"""), "bob");

    [Fact]
    public void Every_list_of_tasks_is_filtered_by_the_user_of_the_task_or_else_of_its_framework()
    {
        Dictionary<FrameworkId, FrameworkInfo> frameworks = new() { [ASlave.Ann] = OfRoot };

        AssertFiltered(new FrameworkView { Info = OfRoot }, view => Filter.Apply([view])[0]);
        AssertFiltered(new FrameworkPage(), page => Filter.Apply(page, OfRoot));
        AssertFiltered(new SlaveView { Info = ASlave.Info() }, slave => Filter.Apply(slave, frameworks));
    }

    [Fact]
    public void The_executor_of_a_framework_that_does_not_answer_is_hidden() => Assert.Empty(Filter.Apply(
        new SlaveView { Info = ASlave.Info(), Executors = [ASlave.Executor()] }, new Dictionary<FrameworkId, FrameworkInfo>()).Executors);

    // Reflection also finds a list that is added to a view later.
    private static void AssertFiltered<T>(T view, Func<T, T> apply)
    {
        var shown = ASlave.Shown(ASlave.Ann, "shown") with { User = "bob" };
        var lists = typeof(T).GetProperties(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
            .Where(property => property.PropertyType == typeof(ImmutableArray<TaskSummary>)).ToList();
        lists.ForEach(list => list.SetValue(view, ImmutableArray.Create(shown, ASlave.Shown(ASlave.Ann, "hidden"))));

        Assert.NotEmpty(lists);
        Assert.All(lists, list => Assert.Same(shown, Assert.Single((ImmutableArray<TaskSummary>)list.GetValue(apply(view))!)));
    }
}
