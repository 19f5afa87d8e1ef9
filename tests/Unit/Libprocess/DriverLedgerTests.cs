using MesosOrleans.Frameworks;
using MesosOrleans.Libprocess;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using Microsoft.Extensions.Time.Testing;
using Orleans.Storage;
using Xunit;

namespace MesosOrleans.Tests.Unit.Libprocess;

public sealed class DriverLedgerTests
{
    private static readonly SchedulerCall Acknowledgement = new SchedulerCall.Acknowledge(new("t"), new("s"), Guid.Empty);

    private readonly FaultyStorage _storage = new();
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void The_next_silo_skips_a_repeated_call_but_not_a_new_launch_with_the_same_ID()
    {
        var (first, next) = (Launched(epoch: 1).Ledger, new DriverLedger());
        next.Reset(2, first.Current.Launches);

        Assert.Equal((false, true, false), (first.IsRepeat(Launch("o")), next.IsRepeat(Launch("o")), next.IsRepeat(Launch("new"))));
    }

    [Fact]
    public void A_launch_with_the_ID_of_a_live_task_is_not_stored() =>
        Assert.False(new DriverLedger().Prepare(new("f"), Launch("o"), _ => true));

    [Fact]
    public async Task An_acknowledgement_waits_until_a_write_has_surely_removed_its_launch()
    {
        var store = Launched(epoch: 1);
        _storage.Outcome = Task.FromException(new IOException("the answer is lost"));
        await store.Flush();
        store.Ledger.RecordSent(new SchedulerEvent.TaskUpdated(new()
        {
            FrameworkId = new("f"),
            Uuid = Guid.Empty,
            Status = new() { TaskId = new("t"), State = TaskState.Finished },
        }));
        Assert.True(store.Ledger.Prepare(new("f"), Acknowledgement, _ => false));
        await store.Flush();
        Assert.True(store.Ledger.Withholds(Acknowledgement));

        _storage.Outcome = Task.CompletedTask;
        await store.Flush();

        Assert.False(store.Ledger.Withholds(Acknowledgement));
        Assert.Empty((await NewStore().Recall(1)).Launches);
    }

    [Fact]
    public async Task A_ledger_counts_only_for_its_epoch_and_an_older_activation_cannot_replace_it()
    {
        await Launched(epoch: 2).Flush();
        await Launched(epoch: 1).Flush();

        Assert.Single((await NewStore().Recall(2)).Launches);
        Assert.Empty((await NewStore().Recall(3)).Launches);
    }

    [Fact]
    public async Task A_hanging_database_holds_up_only_the_first_launch()
    {
        var store = Launched(epoch: 1);
        _storage.Outcome = new TaskCompletionSource().Task;
        var first = store.Flush();
        Assert.False(first.IsCompleted);

        _time.Advance(TimeSpan.FromSeconds(1));
        await first;

        Assert.True(store.Flush().IsCompletedSuccessfully);
    }

    private static SchedulerCall.Accept Launch(string offer) => new([new(offer)], [TestFramework.Command("t", "true")], Filters.None);

    private DriverLedgerStore NewStore() => new(new(_storage, "ledger", default), new MasterDowntime(), _time, _ => { });

    private DriverLedgerStore Launched(long epoch)
    {
        var store = NewStore();
        store.Ledger.Reset(epoch, []);
        Assert.True(store.Ledger.Prepare(new("f"), Launch("o"), _ => false));
        return store;
    }

    /// <summary>Stores each write, whatever it answers.</summary>
    private sealed class FaultyStorage : IGrainStorage
    {
        private object? _state;

        public Task Outcome { get; set; } = Task.CompletedTask;

        public Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
        {
            if (_state is T stored) grainState.State = stored;
            return Task.CompletedTask;
        }

        public Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
        {
            _state = grainState.State;
            return Outcome;
        }

        public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) => throw new NotSupportedException();
    }
}
