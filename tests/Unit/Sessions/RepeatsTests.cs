using CsCheck;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Sessions;
using MesosOrleans.Slaves;
using MesosOrleans.Tests.Unit.Slaves;
using Xunit;

namespace MesosOrleans.Tests.Unit.Sessions;

[Trait("Invariant", "7 no silent loss of input")]
public sealed class RepeatsTests
{
    private static readonly TaskId One = new("one");
    private static readonly TaskId Two = new("two");
    private static readonly ExecutorId Executor = new("e");
    private static readonly KillPolicy AtOnce = new() { GracePeriod = TimeSpan.Zero };

    [Fact]
    public void A_call_is_a_repeat_only_if_the_last_word_about_its_subject_is_the_same() => Check(
        () => new RepeatedCalls(),
        new Word<FrameworkCall>(new FrameworkCall.Kill(One), "one"),
        new(new FrameworkCall.Kill(One, AtOnce), "one"),
        new(new FrameworkCall.Kill(Two), "two"),
        new(new FrameworkCall.Acknowledge(One, ASlave.Uuid(1)), "first update"),
        new(new FrameworkCall.Acknowledge(One, ASlave.Uuid(2)), "second update"),
        new(new FrameworkCall.ShutdownExecutor(Executor), "e"),
        new(new FrameworkCall.ShutdownExecutor(new ExecutorId("one")), "one's executor"),
        new(new FrameworkCall.Accept(Epoch.None, [], [ASlave.Task("one")], null), null, "one", "one's executor"),
        new(new FrameworkCall.Accept(Epoch.None, [], [ASlave.ExecutorTask("one"), ASlave.ExecutorTask("two")], null), null, "one", "two", "e"),
        new(new FrameworkCall.Message(Executor, []), null),
        new(new FrameworkCall.ListTasks(), null));

    [Fact]
    public void A_command_is_a_repeat_only_if_the_last_word_about_its_subject_is_the_same() => Check(
        () => new RepeatedCommands(),
        new Word<AgentCommand>(new AgentCommand.Kill(ASlave.Ann, One), "one"),
        new(new AgentCommand.Kill(ASlave.Ann, One, AtOnce), "one"),
        new(new AgentCommand.Kill(ASlave.Ann, Two), "two"),
        new(new AgentCommand.Kill(ASlave.Bob, One), "bob's one"),
        new(new AgentCommand.Acknowledge(ASlave.Ann, One, ASlave.Uuid(1)), "first update"),
        new(new AgentCommand.Acknowledge(ASlave.Ann, One, ASlave.Uuid(2)), "second update"),
        new(new AgentCommand.ShutdownExecutor(ASlave.Ann, Executor), "e"),
        new(new AgentCommand.ShutdownExecutor(ASlave.Ann, new ExecutorId("one")), "one's executor"),
        new(new AgentCommand.Launch(ASlave.Framework(ASlave.Ann), ASlave.Task("one")), null, "one", "one's executor"),
        new(new AgentCommand.Launch(ASlave.Framework(ASlave.Ann), ASlave.ExecutorTask("one")) { Others = [ASlave.ExecutorTask("two")] }, null, "one", "two", "e"),
        new(new AgentCommand.Message(ASlave.Ann, Executor, []), null));

    [Fact]
    public void What_has_arrived_counts_again()
    {
        var repeats = new RepeatedCalls();
        repeats.Enter(new FrameworkCall.Kill(One, AtOnce));
        repeats.Leave(new FrameworkCall.Kill(One, AtOnce));

        Assert.True(repeats.Enter(new FrameworkCall.Kill(One, AtOnce)));
    }

    private static void Check<T>(Func<Repeats<T>> make, params Word<T>[] words)
        where T : notnull => Gen.Int[0, words.Length - 1].Select(i => words[i]).Array[40].Sample(said =>
    {
        var repeats = make();
        for (var i = 0; i < said.Length; i++)
        {
            var isRepeat = said[i].Subject is { } subject && said[..i].LastOrDefault(word => word.Subject == subject || word.Renews.Contains(subject)) == said[i];
            Assert.Equal(!isRepeat, repeats.Enter(said[i].Item));
        }
    });

    private sealed record Word<T>(T Item, string? Subject, params string[] Renews);
}
