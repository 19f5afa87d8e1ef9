using System.Reflection;
using MesosOrleans.Authentication;
using MesosOrleans.Connection;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;
using MesosOrleans.Scheduling;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster;

/// <summary>Every method of the grains that clients can reach, called on a running silo by everybody who might.</summary>
public sealed class GrainAccessTests(GuardedCluster guarded) : IClassFixture<GuardedCluster>
{
    [Fact]
    public async Task Every_method_answers_those_whom_its_rule_names_and_nobody_else()
    {
        await using var owner = await TestFramework.Subscribe(guarded.Cluster.Master, new FrameworkInfo { Name = "ada's" }, new SchedulerOptions { Credential = GuardedCluster.Ada });
        await using var connection = await MasterConnection.Connect(guarded.Cluster.Master);
        var slave = new SlaveId((string)(await guarded.Cluster.Slaves())[0]!["id"]!);
        var framework = owner.Scheduler.FrameworkId;
        var callable = new CallableGrains(connection.Client, framework, slave);
        var sessions = new Dictionary<Credential, string>();
        foreach (var credential in new[] { GuardedCluster.Ada, GuardedCluster.Agents })
        {
            sessions[credential] = await guarded.Session(credential);
        }

        string?[] strangers = [null, "no session", await guarded.EndedSession(), guarded.ExpiredSession];
        var tried = 0;
        List<string> allowed = [], refused = [];
        foreach (var method in CallableGrains.Methods)
        {
            var rule = CallableGrains.RuleOf(method);
            foreach (var stranger in strangers)
            {
                await Try(method, stranger, rule is Callers.Anybody, "a stranger");
            }

            var (grain, of) = callable.Of(method);
            await Try(method, sessions[of == GuardedCluster.Agents ? GuardedCluster.Ada : GuardedCluster.Agents], rule is Callers.Anybody or Callers.Operators || (rule is not null && grain is IRegistrarGrain), "another");
        }

        // Last, since they may do what they say.
        foreach (var method in CallableGrains.Methods)
        {
            await Try(method, sessions[callable.Of(method).Owner], CallableGrains.RuleOf(method) is not null, "the right one");
        }

        Console.WriteLine($"{CallableGrains.Methods.Count} methods, {tried} combinations, {allowed.Count} wrongly allowed, {refused.Count} wrongly refused");
        Assert.Equal([], allowed);
        Assert.Equal([], refused);

        async Task Try(MethodInfo method, string? session, bool expected, string who)
        {
            tried++;
            if (await CallableGrains.IsLetIn(callable.Of(method).Grain, method, session) != expected)
            {
                (expected ? refused : allowed).Add($"{method.DeclaringType!.Name}.{method.Name} called by {who}");
            }
        }
    }
}
