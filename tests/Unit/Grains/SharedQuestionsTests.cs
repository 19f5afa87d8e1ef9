using System.Collections.Immutable;
using System.Threading.Channels;
using MesosOrleans.Allocation;
using MesosOrleans.Authentication;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;
using MesosOrleans.Sessions;
using MesosOrleans.Slaves;
using MesosOrleans.Tests.Unit.Sessions;
using MesosOrleans.Tests.Unit.Slaves;
using Xunit;

namespace MesosOrleans.Tests.Unit.Grains;

/// <summary>What registrar and allocator answer when slaves ask in one call.</summary>
public sealed class SharedQuestionsTests : IAsyncLifetime, IIncomingGrainCallFilter
{
    private readonly Channel<string> _heardOfWatched = Channel.CreateUnbounded<string>();
    private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _callWaits = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile string? _watched;
    private int _readmissionsToLose;
    private OneSilo _silo = null!;

    private IRegistrarGrain Registrar => _silo.Grains.Registrar();

    public async ValueTask InitializeAsync() => _silo = await OneSilo.Start(new MasterSettings { SlavePingTimeout = TimeSpan.FromHours(1) }, this);

    public ValueTask DisposeAsync()
    {
        _released.TrySetResult();
        return _silo.DisposeAsync();
    }

    [Fact, Trait("Invariant", "3 no rogue slaves")]
    public async Task A_removed_slave_and_one_of_another_principal_are_refused_and_those_beside_them_are_not()
    {
        var (removed, known) = (await Admit(), await Admit());
        var adas = ASlave.Info() with { Id = new SlaveId("of-ada"), Principal = "ada" };
        await Registrar.Remove(Guid.NewGuid(), removed.Id!.Value);
        await Registrar.Readmit(Guid.NewGuid(), adas, Epoch.None);

        var answers = await Registrar.ReadmitAll(
            [.. ((SlaveInfo[])[adas with { Principal = "eve" }, known, removed, adas]).Select(info => new Readmission(Guid.NewGuid(), info, Epoch.None))]);

        Assert.Equal([null, known.Id, null, adas.Id], answers.Select(answer => answer.SlaveId));
        Assert.Contains("another principal than eve", Assert.Throws<NotAuthorizedException>(answers[0].UnlessForbidden).Message, StringComparison.Ordinal);
        Assert.Contains("removed", answers[2].Refusal, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_registration_that_the_answer_to_a_shared_call_forbids_gets_no_session()
    {
        await using var busy = await OneSilo.Start(new MasterSettings(), new Forbidding(), new Turnstile(static () => Turnstile.PendingOfCalm + 1, TimeProvider.System));
        var (slave, info) = (busy.Grains.Slave(new SlaveId("of-ada")), ASlave.Info());

        await Assert.ThrowsAsync<NotAuthorizedException>(() => slave.Register(new AgentRegistration { Info = info }, null!).Soon());

        Assert.Null((await slave.Describe()).RegisteredAt);
    }

    [Fact]
    public async Task Each_ledger_is_granted_what_it_has_free()
    {
        var (allocator, slave) = (_silo.Grains.Allocator(), ASlave.Registered().Machine);
        await allocator.SetFramework(new FrameworkReport { FrameworkId = ASlave.Ann, Roles = [new RoleReport("*", true)], Checkpoint = false });
        await allocator.Wake();
        await _silo.WakesUntil("a grant", async () => !(await allocator.ReportLedger(slave.ReportLedger())).IsEmpty);

        var grants = await allocator.ReportLedgers([slave.ReportLedger() with { SlaveId = new SlaveId("silent"), Active = false }, slave.ReportLedger() with { SlaveId = new SlaveId("free") }]);

        Assert.Empty(grants[0]);
        Assert.Equal(slave.Total, Assert.Single(grants[1]).Resources);
    }

    [Fact]
    public async Task The_allocator_hears_of_a_removal_after_a_report_of_the_slave_that_waited_for_its_call()
    {
        var (other, gone) = (await Admit(), await Admit());
        _watched = gone.Id!.Value.Value;
        await _silo.Grains.Slave(other.Id!.Value).Wake(other);
        await _callWaits.Task.Soon();
        var grain = _silo.Grains.Slave(gone.Id.Value);
        await grain.Wake(gone);
        await grain.Expire(gone);
        await _silo.WakesUntil("its grain knows that it is removed", async () =>
            await Record.ExceptionAsync(() => grain.Register(new AgentRegistration { Info = gone }, null!)) is null);

        _released.SetResult();

        Assert.Equal(nameof(IAllocatorGrain.ReportLedgers), await _heardOfWatched.Reader.ReadAsync(TestContext.Current.CancellationToken).AsTask().Soon());
        Assert.Equal(nameof(IAllocatorGrain.RemoveSlave), await _heardOfWatched.Reader.ReadAsync(TestContext.Current.CancellationToken).AsTask().Soon());
    }

    [Fact]
    public async Task Slaves_whose_shared_call_is_lost_are_told_so_as_soon_as_a_call_behind_it_is_answered()
    {
        var (first, second, time) = (await Admit(), await Admit(), new ArmedTime());
        var pool = new PoolClient(_silo.Grains, new Turnstile(static () => 0, time), time);
        _readmissionsToLose = 2;
        _ = pool.Readmit(new Readmission(Guid.NewGuid(), first, Epoch.None));
        await _callWaits.Task.Soon();
        var shared = pool.Readmit(new Readmission(Guid.NewGuid(), second, Epoch.None));

        Assert.Equal(SharedCall.Patience, await time.Pass());
        Assert.Equal(PoolClient.Patience, await time.Armed());
        await _silo.WakesUntil("the shared call is lost", () => Task.FromResult(Volatile.Read(ref _readmissionsToLose) == 0));
        time.Advance(PoolClient.Patience);
        while (await time.Armed() != LateAnswer.Grace)
        {
            // The next round of patience may have begun before the answer came.
        }

        time.Advance(LateAnswer.Grace);

        Assert.Contains("no answer", (await Assert.ThrowsAsync<TimeoutException>(() => shared.Soon())).Message, StringComparison.Ordinal);
    }

    async Task IIncomingGrainCallFilter.Invoke(IIncomingGrainCallContext context)
    {
        if (context.MethodName.StartsWith(nameof(IRegistrarGrain.Readmit), StringComparison.Ordinal) && Interlocked.Decrement(ref _readmissionsToLose) >= 0)
        {
            _callWaits.TrySetResult();
            await _released.Task;
        }

        if (_watched is { } watched && context.Grain is AllocatorGrain && context.Request.GetArgumentCount() == 1)
        {
            if (context.Request.GetArgument(0) switch
            {
                SlaveId slave => slave.Value == watched,
                ImmutableArray<LedgerReport> reports => reports.Any(report => report.SlaveId.Value == watched),
                _ => false,
            })
            {
                _heardOfWatched.Writer.TryWrite(context.MethodName);
            }

            _callWaits.TrySetResult();
            await _released.Task;
        }

        await context.Invoke();
    }

    private async Task<SlaveInfo> Admit() => ASlave.Info() with { Id = (await Registrar.Admit(Guid.NewGuid(), ASlave.Info() with { Id = null })).SlaveId };

    /// <summary>Answers a shared call as the registrar does for a slave of another principal.</summary>
    private sealed class Forbidding : IIncomingGrainCallFilter
    {
        public async Task Invoke(IIncomingGrainCallContext context)
        {
            await context.Invoke();
            if (context.MethodName == nameof(IRegistrarGrain.ReadmitAll))
            {
                context.Result = ImmutableArray.Create(new AdmitAnswer { Forbidden = "it belongs to another principal" });
            }
        }
    }
}
