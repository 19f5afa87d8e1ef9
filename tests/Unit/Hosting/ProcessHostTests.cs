using MesosOrleans.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace MesosOrleans.Tests.Unit.Hosting;

public sealed class ProcessHostTests
{
    [Fact]
    public async Task A_process_that_is_told_to_end_while_it_starts_ends_and_does_not_say_that_it_started()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddHostedService<EndedWhileItStarts>();
        using var host = builder.Build();
        var started = false;
        await ProcessHost.Run(host, () => started = true).WaitAsync(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);
        Assert.False(started);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_service_crashes_the_process_only_if_it_fails_before_the_order_to_stop(bool failsFirst)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        var failing = new Failing();
        builder.Services.AddHostedService(_ => failing);
        using var host = builder.Build();
        var lifetime = host.Services.GetRequiredService<IHostApplicationLifetime>();

        var run = ProcessHost.Run(host, () => _ = EndOnceRunning());
        var failure = await Record.ExceptionAsync(() => run.WaitAsync(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken));

        Assert.Equal(failsFirst ? "the call was refused" : null, failure?.Message);

        async Task EndOnceRunning()
        {
            await failing.Running.Task;
            if (failsFirst) failing.Call.SetResult();
            else lifetime.StopApplication();
        }
    }

    /// <summary>Fails when its call ends, or when it is stopped.</summary>
    private sealed class Failing : BackgroundService
    {
        public TaskCompletionSource Running { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Call { get; } = new();

        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            Running.SetResult();
            await Call.Task.WaitAsync(stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw new IOException("the call was refused");
        }
    }

    private sealed class EndedWhileItStarts(IHostApplicationLifetime lifetime) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken)
        {
            lifetime.StopApplication();
            return Task.Delay(Timeout.Infinite, cancellationToken);
        }

        public Task StopAsync(CancellationToken cancellationToken) => throw new InvalidOperationException("what has not started cannot be stopped");
    }
}
