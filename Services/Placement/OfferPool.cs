using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.Services;

/// <summary>An offer, and what has been taken from it in this turn.</summary>
internal sealed class OfferPool(Offer offer)
{
    public Offer Offer => offer;

    public Resources Left { get; private set; } = offer.Resources;

    public List<TaskInfo> Launches { get; } = [];

    public void Launch(TaskInfo task)
    {
        Left -= task.Resources;
        Launches.Add(task);
    }
}
