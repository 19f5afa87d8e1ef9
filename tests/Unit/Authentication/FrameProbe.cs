using Orleans.Concurrency;

namespace MesosOrleans.Tests.Unit.Authentication;

public interface IFrameObserver : IGrainObserver
{
    Task Notify();
}

public interface IFrameProbe : IGrainWithStringKey
{
    Task<GrainId> Sender();

    Task Deactivate();

    [OneWay]
    Task CallBack(IFrameObserver observer);
}

public sealed class FrameProbe : Grain, IFrameProbe, IIncomingGrainCallFilter
{
    private GrainId _sender;

    public Task Invoke(IIncomingGrainCallContext context)
    {
        _sender = context.SourceId.GetValueOrDefault();
        return context.Invoke();
    }

    public Task<GrainId> Sender() => Task.FromResult(_sender);

    public Task CallBack(IFrameObserver observer) => observer.Notify();

    public Task Deactivate()
    {
        DeactivateOnIdle();
        return Task.CompletedTask;
    }
}
