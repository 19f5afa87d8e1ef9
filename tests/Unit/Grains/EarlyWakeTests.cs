using MesosOrleans.Frameworks;
using Xunit;

namespace MesosOrleans.Tests.Unit.Grains;

/// <summary>In a silo that is alone, the grain of a new framework is made while the disk writes its ID.</summary>
public sealed class EarlyWakeTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_grain_of_a_new_framework_is_woken_before_anybody_subscribes(bool early)
    {
        var watch = new WakeWatch();
        await using var silo = await OneSilo.Start(new MasterSettings(), watch);
        // With this the registrar has counted the silos.
        await silo.Grains.Registrar().Wake();

        var id = await silo.Grains.Registrar().AddFramework(early: early);

        Assert.Equal(id.Value, await watch.Woken.Task.WaitAsync(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken));
    }

    private sealed class WakeWatch : IIncomingGrainCallFilter
    {
        public TaskCompletionSource<string> Woken { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Invoke(IIncomingGrainCallContext context)
        {
            if (context is { Grain: FrameworkGrain grain, MethodName: nameof(IFrameworkGrain.Wake) })
            {
                Woken.TrySetResult(grain.GetPrimaryKeyString());
            }

            return context.Invoke();
        }
    }
}
