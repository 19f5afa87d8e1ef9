using MesosOrleans.MesosAgents;
using Xunit;

namespace MesosOrleans.Tests.Unit.Migration;

public sealed class AgentRecallTests
{
    private readonly AgentRecall _recall = new();

    public AgentRecallTests() => _recall.RecordRegistration(1, After(0));

    [Fact]
    public void An_agent_is_recalled_when_the_silos_have_settled_and_until_it_registers()
    {
        Assert.False(_recall.IsDue(1, true, After(1)));
        Assert.False(_recall.IsDue(2, true, After(2)));
        Assert.False(_recall.IsDue(3, true, After(3)));
        _recall.RecordRegistration(3, After(3.5));

        Assert.True(_recall.IsDue(3, true, After(4)));
        Assert.True(_recall.IsDue(3, true, After(5)));
        _recall.RecordRegistration(3, After(5));
        Assert.False(_recall.IsDue(3, true, After(9)));
    }

    [Fact]
    public void An_agent_without_executors_is_not_recalled_even_if_it_starts_one_later()
    {
        Assert.False(_recall.IsDue(2, true, After(0)));
        Assert.False(_recall.IsDue(2, false, After(1)));
        Assert.False(_recall.IsDue(2, true, After(2)));
    }

    private static DateTimeOffset After(double delays) => DateTimeOffset.UnixEpoch + (AgentRecall.Delay * delays);
}
