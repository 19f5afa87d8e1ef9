using MesosOrleans.Registrar;
using MesosOrleans.Silo.Services;
using MesosOrleans.Tests.Unit.Grains;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Xunit;

namespace MesosOrleans.Tests.Unit.Registrar;

public sealed class FencedRecordsTests : IAsyncLifetime, IIncomingGrainCallFilter
{
    private static readonly RecordKind<string> Note = new("note");

    private readonly ServiceProvider _services = new ServiceCollection().AddSerializer().BuildServiceProvider();
    private Func<IIncomingGrainCallContext, Task>? _nextWrite;
    private OneSilo _silo = null!;

    private RecordCodec Codec => new(_services.GetRequiredService<Serializer>());

    public async ValueTask InitializeAsync() => _silo = await OneSilo.Start(new MasterSettings(), this);

    public async ValueTask DisposeAsync()
    {
        await _silo.DisposeAsync();
        await _services.DisposeAsync();
    }

    Task IIncomingGrainCallFilter.Invoke(IIncomingGrainCallContext context) =>
        context.MethodName == "WriteRecords" && Interlocked.Exchange(ref _nextWrite, null) is { } fault ? fault(context) : context.Invoke();

    [Fact]
    public async Task A_commit_fences_a_writer_of_other_records()
    {
        var (first, second) = (await Load(), await Load());

        Assert.Equal(WriteOutcome.Written, await Add(first, "a"));
        Assert.Equal(WriteOutcome.Conflict, await Add(second, "b"));

        Assert.Equal((true, false), (await first.IsCurrent(), await second.IsCurrent()));
        Assert.Equal(["a"], (await Load()).GetAll(Note).Keys);
    }

    [Fact]
    public async Task A_change_is_decided_again_on_the_records_of_a_writer_that_came_first()
    {
        var writer = await Load();
        var seen = new List<long>();

        await writer.Change([(Note.Name, null)], Stage, () => writer.Guard + 1);

        Assert.Equal([0, 1], seen);
        Assert.Equal(["own 1", "rival"], (await Load()).GetAll(Note).Keys.Order());

        async Task<bool> Stage(RecordTable table)
        {
            seen.Add(writer.Guard);
            if (writer.Guard == 0) await Add(await Load(), "rival");
            writer.Put(Note, $"own {writer.Guard}", "");
            return true;
        }
    }

    [Fact]
    public async Task A_change_whose_outcome_is_unknown_is_not_applied_again()
    {
        var writer = await Load();
        _nextWrite = async call =>
        {
            await call.Invoke();
            await Task.Run(async () => await Add(await Load(), "rival"));
            throw new TimeoutException();
        };

        await Assert.ThrowsAsync<TimeoutException>(() => writer.Change([(Note.Name, null)], Stage, () => writer.Guard + 1));

        Assert.Equal(["own 0", "rival"], (await Load()).GetAll(Note).Keys.Order());

        Task<bool> Stage(RecordTable table)
        {
            writer.Put(Note, $"own {writer.Guard}", "");
            return Task.FromResult(true);
        }
    }

    [Theory]
    [InlineData(true, false, "Written", "own"), InlineData(false, false, "Written", "own")]
    [InlineData(false, true, "Conflict", "rival"), InlineData(true, true, "Unknown", "own rival")]
    public async Task A_write_without_an_answer_is_resolved(bool arrives, bool hasRival, string outcome, string stored)
    {
        var writer = await Load();
        _nextWrite = async call =>
        {
            if (arrives) await call.Invoke();
            if (hasRival) await Task.Run(async () => await Add(await Load(), "rival"));
            throw new TimeoutException();
        };

        Assert.Equal(outcome, (await Add(writer, "own")).ToString());

        var reader = await Load();
        Assert.Equal(stored.Split(' '), reader.GetAll(Note).Keys.Order());
        Assert.Equal(stored.Split(' ').Length, reader.Guard);
    }

    [Fact]
    public async Task Services_keep_their_type_in_the_bytes_and_other_records_do_not()
    {
        var services = new RegistryServiceStore(new(_silo.Grains), Codec, [], TimeProvider.System);
        await services.Write(new Dictionary<(string, string), object?> { [("service", "a")] = "a" }, default);
        await Add(await Load(), "a");

        var table = await new RegistryRecordsClient(_silo.Grains).Read(("service", "a"), (Note.Name, "a"));
        Assert.Equal(["400361", "48050361"], table!.All.Select(record => Convert.ToHexString(record.Value!)).Order());
    }

    private static Task<WriteOutcome> Add(FencedRecords<long> records, string note)
    {
        records.Put(Note, note, note);
        return records.Commit(records.Guard + 1);
    }

    private async Task<FencedRecords<long>> Load()
    {
        FencedRecords<long> records = new(new(_silo.Grains), Codec, new("guard"), TimeProvider.System);
        await records.Load((Note.Name, null));
        return records;
    }
}
