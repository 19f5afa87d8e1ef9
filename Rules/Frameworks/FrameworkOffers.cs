using MesosOrleans.Protocol;
using MesosOrleans.Sessions;
using MesosOrleans.Slaves;

namespace MesosOrleans.Frameworks;

/// <summary>The offers that a framework's scheduler has not answered.</summary>
internal sealed class FrameworkOffers
{
    public BySlave<OfferId, Offer> Open { get; } = new();

    public static void Return(Offer offer, FrameworkEffects effects) =>
        effects.Calls.Add((offer.SlaveId, new FrameworkCall.Accept(offer.SlaveEpoch, [offer.Id], [], null)));

    public void ReturnAll(FrameworkEffects effects)
    {
        foreach (var offer in Open.Values)
        {
            Return(offer, effects);
        }

        Open.Clear();
    }

    public void Withdraw(Offer[] offers, FrameworkEffects effects)
    {
        foreach (var offer in offers)
        {
            Open.Remove(offer.Id, out _);
            Return(offer, effects);
            effects.Events.Add(new SchedulerEvent.OfferRescinded(offer.Id));
        }
    }

    /// <summary>What is out for the slave and not known here goes back; what is known here and not out is no more.</summary>
    public void Compare(SlaveId slave, SlaveFact.OffersStand stand, List<Offer> unsent, FrameworkEffects effects)
    {
        if (stand.OfferIds.RemoveAll(Open.ContainsKey) is { IsEmpty: false } unknown)
        {
            effects.Calls.Add((slave, new FrameworkCall.Accept(stand.SlaveEpoch, unknown, [], null)));
        }

        foreach (var offer in Open.Of(slave).Where(offer => !stand.OfferIds.Contains(offer.Id)))
        {
            Rescind(offer.Id, unsent, effects);
        }
    }

    public void Rescind(OfferId id, List<Offer> unsent, FrameworkEffects effects)
    {
        if (Open.Remove(id, out _) && unsent.RemoveAll(offer => offer.Id == id) == 0)
        {
            effects.Events.Add(new SchedulerEvent.OfferRescinded(id));
        }
    }

    public Offer[] RescindOf(SlaveId slave, Epoch except, FrameworkEffects effects)
    {
        Offer[] rescinded = [.. Open.Of(slave).Where(offer => offer.SlaveEpoch != except)];
        foreach (var offer in rescinded)
        {
            Open.Remove(offer.Id, out _);
            effects.Events.Add(new SchedulerEvent.OfferRescinded(offer.Id));
        }

        return rescinded;
    }
}
