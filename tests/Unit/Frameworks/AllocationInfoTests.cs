using System.Text;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Slaves;
using MesosOrleans.Tests.Unit.Slaves;
using MesosOrleans.Wire;
using Xunit;

namespace MesosOrleans.Tests.Unit.Frameworks;

public sealed class AllocationInfoTests
{
    private readonly AFramework _framework = AFramework.Subscribed().Report(new SlaveFact.Offered(AFramework.Offer("o")));

    [Theory, InlineData("ads", "ads", "ads"), InlineData("*", "ads", "* and ads")]
    public void A_role_other_than_that_of_the_offer_is_refused(string ofCpus, string ofMem, string named)
    {
        _framework.Accept(["o"], ASlave.ExecutorTask("e", Executor(ofCpus, ofMem)), ASlave.Task("t") with { AllocatedRole = "ads" });

        var messages = _framework.Updates.Select(update => update.Status.Message).ToList();
        Assert.StartsWith($"Executor resources name {named} in allocation_info", messages[0], StringComparison.Ordinal);
        Assert.StartsWith("Task resources name ads in allocation_info", messages[1], StringComparison.Ordinal);
    }

    [Fact]
    public void The_role_of_the_offer_passes_and_does_not_set_the_executor_apart()
    {
        _framework.Accept(["o"], ASlave.ExecutorTask("named", Executor("*", "")), ASlave.ExecutorTask("plain", Executor("", "")));

        var tasks = Assert.Single(_framework.Calls.OfType<FrameworkCall.Accept>()).Tasks;
        Assert.Null(ExecutorCompatibility.Difference(tasks[0].Executor!, tasks[1].Executor!));
    }

    private static ExecutorInfo Executor(string ofCpus, string ofMem) => ExecutorInfoCodec.Instance.FromJson(
        Encoding.UTF8.GetBytes($$"""
            {"executor_id":{"value":"e"},"command":{"value":"v"},"resources":[
              {"name":"cpus","allocation_info":{"role":"{{ofCpus}}"},"scalar":{"value":1},"type":"SCALAR"},
              {"name":"mem","allocation_info":{"role":"{{ofMem}}"},"scalar":{"value":32},"type":"SCALAR"}]}
            """),
        Dialect.V1);
}
