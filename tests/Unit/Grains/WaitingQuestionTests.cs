using System.Threading.Channels;
using MesosOrleans.Sessions;
using MesosOrleans.Slaves;
using MesosOrleans.Tests.Unit.Sessions;
using MesosOrleans.Tests.Unit.Slaves;
using Xunit;

namespace MesosOrleans.Tests.Unit.Grains;

/// <summary>A framework's question waits in a slave's grain for the agent's word. The silo's time stands.</summary>
public sealed class WaitingQuestionTests : IAsyncLifetime
{
    private readonly HeldAgent _agent = new();
    private readonly FrameworkSubmission _question = new(ASlave.Framework(ASlave.Ann), new Epoch(Guid.Empty, 1), new(ASlave.Uuid(1), 0, [new FrameworkCall.ListTasks()]));
    private OneSilo _silo = null!;
    private ISlaveGrain _slave = null!;
    private AgentRegistration _registration = null!;
    private Epoch _epoch;

    public async ValueTask InitializeAsync()
    {
        _silo = await OneSilo.Start(new MasterSettings { SlavePingTimeout = TimeSpan.FromDays(30) });
        var info = ASlave.Info() with { Id = (await _silo.Grains.Registrar().Admit(Guid.NewGuid(), ASlave.Info() with { Id = null })).SlaveId };
        (_slave, _registration) = (_silo.Grains.Slave(info.Id!.Value), new AgentRegistration { Info = info, IsFirst = true, Number = 1 });
        _epoch = (await Register(_registration, _agent)).Epoch;
    }

    public ValueTask DisposeAsync() => _silo.DisposeAsync();

    [Theory]
    [InlineData(Receipt.Taken, Receipt.Taken)]
    [InlineData(Receipt.UnknownSession, Receipt.Busy)]
    public async Task It_is_taken_in_one_call_if_the_agent_says_that_its_session_is_here(Receipt ofAgent, Receipt ofSlave)
    {
        var asking = _slave.Submit(_question);

        (await _agent.Pinged()).SetResult(ofAgent);

        Assert.Equal(ofSlave, await asking.Soon());
    }

    [Fact]
    public async Task It_is_sent_away_if_the_agent_is_silent_for_too_long()
    {
        var asking = _slave.Submit(_question);
        var ping = await _agent.Pinged();
        // Answered after the turn in which the wait has begun.
        await _slave.Summarize().Soon();

        _silo.Time.Advance(SlaveGrain.QuestionPatience);

        Assert.Equal(Receipt.Busy, await asking.Soon());
        ping.SetResult(Receipt.Taken);
    }

    [Fact]
    public async Task The_agent_can_register_again_meanwhile_and_then_is_asked_in_its_new_session()
    {
        var asking = _slave.Submit(_question);
        var (former, again) = (await _agent.Pinged(), new HeldAgent());

        await Register(_registration with { IsFirst = false, Number = 2 }, again).Soon();

        Assert.Equal(Receipt.Busy, await asking.Soon());
        (await again.Pinged()).SetResult(Receipt.Taken);
        former.SetResult(Receipt.Taken);
    }

    [Fact]
    public async Task It_does_not_wait_for_a_ping_that_an_agent_in_doubt_may_have_lost()
    {
        var asking = _slave.Submit(_question);
        var lost = await _agent.Pinged();

        await _slave.Confirm(_epoch).Soon();

        Assert.Equal(Receipt.Busy, await asking.Soon());
        lost.SetResult(Receipt.Taken);
        (await _agent.Pinged()).SetResult(Receipt.Taken);
    }

    private Task<RegisterAnswer> Register(AgentRegistration registration, HeldAgent agent) => _slave.Register(registration, _silo.Grains.CreateObjectReference<IAgentObserver>(agent));

    /// <summary>Answers pings as the test says.</summary>
    private sealed class HeldAgent : IAgentObserver
    {
        private readonly Channel<TaskCompletionSource<Receipt>> _pings = Channel.CreateUnbounded<TaskCompletionSource<Receipt>>();

        public Task<TaskCompletionSource<Receipt>> Pinged() => _pings.Reader.ReadAsync().AsTask().Soon();

        public Task<Receipt> Deliver(Epoch epoch, Batch<AgentCommand> commands) => Task.FromResult(Receipt.Taken);

        public Task<Receipt> Ping(Epoch epoch)
        {
            var answer = new TaskCompletionSource<Receipt>(TaskCreationOptions.RunContinuationsAsynchronously);
            _pings.Writer.TryWrite(answer);
            return answer.Task;
        }
    }
}
