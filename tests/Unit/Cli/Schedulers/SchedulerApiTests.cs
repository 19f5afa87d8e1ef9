using MesosOrleans.Cli;
using MesosOrleans.Cli.Schedulers;
using MesosOrleans.Protocol;
using MesosOrleans.Silo.Http.Schedulers;
using MesosOrleans.Tests.Support;
using MesosOrleans.Values;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Xunit;
using static MesosOrleans.Tests.Unit.Cli.Transport.FakeSilo;

namespace MesosOrleans.Tests.Unit.Cli.Schedulers;

public sealed class SchedulerApiTests
{
    private static readonly Subscription OldStream = new("stream", TakesImages: false);

    private readonly FakeTimeProvider _time = new();

    [Theory]
    [InlineData(429, "Principal ada has 6 requests under way", true)]
    [InlineData(503, "Too much waits that follows from earlier calls", true)]
    [InlineData(503, "The masters do not answer", false)]
    public async Task A_call_is_repeated_only_if_the_silo_has_not_taken_it(int status, string text, bool isRepeated)
    {
        var requests = 0;
        await using var silo = await Serve(http =>
        {
            http.Response.StatusCode = Interlocked.Increment(ref requests) == 1 ? status : 202;
            return http.Response.WriteAsync(text);
        });
        using var transport = TransportTo(_time, silo);
        var api = new SchedulerApi(transport, _time);

        var failure = await FailureOf(api.Call(new(silo.Urls.Single()), OldStream, new() { Type = SchedulerCallType.Revive }, default));

        Assert.Equal(isRepeated ? (2, null) : (1, text), (requests, failure?.Message));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task The_silos_busy_answer_is_recognized_by_its_header_alone_and_by_its_text_alone(bool byHeader)
    {
        using var body = new MemoryStream();
        using var services = new ServiceCollection().AddLogging().BuildServiceProvider();
        var busy = new DefaultHttpContext { RequestServices = services, Response = { Body = body } };
        await SchedulerEndpoint.RefuseBusy(busy, new("f"));
        var requests = 0;
        await using var silo = await Serve(async http =>
        {
            if (Interlocked.Increment(ref requests) > 1) return;
            http.Response.StatusCode = busy.Response.StatusCode;
            if (byHeader) http.Response.Headers["Mesos-Refusal"] = busy.Response.Headers["Mesos-Refusal"];
            else await http.Response.Body.WriteAsync(body.ToArray());
        });
        using var transport = TransportTo(_time, silo);

        var failure = await FailureOf(new SchedulerApi(transport, _time).Call(new(silo.Urls.Single()), OldStream, new(), default));

        Assert.Equal((2, null), (requests, failure));
    }

    [Fact]
    public async Task A_task_with_an_image_is_not_sent_to_a_silo_that_would_drop_the_image()
    {
        await using var silo = await Serve(_ => Task.CompletedTask);
        using var transport = TransportTo(_time, silo);
        var command = new CommandInfo { Value = "true", Container = new() { Image = "alpine" } };
        var task = new TaskInfo { Name = "t", TaskId = new("t"), SlaveId = new("s"), Resources = Resources.Empty, Command = command };
        var call = new SchedulerCallMessage { Accept = new() { Operations = [new() { Launch = new() { TaskInfos = [task] } }] } };
        var api = new SchedulerApi(transport, _time);

        await Assert.ThrowsAsync<CliException>(() => api.Call(new(silo.Urls.Single()), OldStream, call, default));
    }

    [Fact]
    public async Task A_stream_without_heartbeats_is_given_up()
    {
        await using var silo = await Serve(async http =>
        {
            http.Response.Headers["Mesos-Stream-Id"] = "stream";
            await http.Response.Body.FlushAsync();
            await Task.Delay(Timeout.Infinite, http.RequestAborted);
        });
        using var transport = TransportTo(_time, silo);
        var api = new SchedulerApi(transport, _time);

        var reading = api.Subscribe(new(silo.Urls.Single()), new() { Name = "test" }, default).CountAsync().AsTask();

        Assert.IsAssignableFrom<OperationCanceledException>(await FailureOf(reading));
    }

    private async Task<Exception?> FailureOf(Task request)
    {
        await Eventually.Holds("the request has ended", () =>
        {
            _time.Advance(TimeSpan.FromMinutes(1));
            return request.IsCompleted;
        });
        return await Record.ExceptionAsync(() => request);
    }
}
