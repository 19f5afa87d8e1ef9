using System.Diagnostics;
using System.Globalization;
using MesosOrleans.Connection;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;

namespace MesosOrleans.Bench;

/// <summary>How soon a framework is offered what there is, on an idle cluster.</summary>
internal sealed class OffersBench(MasterConnection connection)
{
    /// <summary>What a framework's end sets off on every slave is over by then.</summary>
    private static readonly TimeSpan Rest = TimeSpan.FromMilliseconds(100);

    /// <summary>Milliseconds from the call that subscribes to its answer, and to the first offer; one new framework after the other.</summary>
    public async Task<(Percentiles Subscribed, Percentiles Offered)> FirstOffers(int rounds, CancellationToken cancel)
    {
        var (subscribed, offered) = (new Percentiles(), new Percentiles());
        for (var round = 0; round < rounds; round++)
        {
            await Task.Delay(Rest, cancel);
            var begin = Stopwatch.GetTimestamp();
            await using var scheduler = await MesosScheduler.Subscribe(connection, new FrameworkInfo { Name = "first-offer" });
            await foreach (var happening in scheduler.Events(cancel))
            {
                if (happening is SchedulerEvent.Subscribed)
                {
                    subscribed.Add(Stopwatch.GetElapsedTime(begin).TotalMilliseconds);
                }
                else if (happening is SchedulerEvent.OffersMade)
                {
                    offered.Add(Stopwatch.GetElapsedTime(begin).TotalMilliseconds);
                    break;
                }
            }
        }

        return (subscribed, offered);
    }

    /// <summary>
    /// Milliseconds until the offer that holds again what a task used, which was all that was offered: from its acknowledged end (0 if the offer came first), and from its launch. An end
    /// travels with that offer, so only the second has the allocator in it; it has the task's whole life too.
    /// </summary>
    public async Task<(Percentiles FromEnd, Percentiles FromLaunch)> Reoffers(int rounds, CancellationToken cancel)
    {
        var (latency, whole) = (new Percentiles(), new Percentiles());
        await using var scheduler = await MesosScheduler.Subscribe(
            connection, new FrameworkInfo { Name = "reoffer" }, new SchedulerOptions { AutoAcknowledge = false });
        var launched = 0;
        long acknowledged = 0, accepted = 0;
        var (slave, used) = (default(SlaveId?), Values.Resources.Empty);
        await foreach (var happening in scheduler.Events(cancel))
        {
            switch (happening)
            {
                // Those of other slaves are kept.
                case SchedulerEvent.OffersMade { Offers: var offers } when offers.FirstOrDefault(offer => slave is null || offer.SlaveId == slave) is { } offer:
                    if (launched > 0)
                    {
                        if (!offer.Resources.Contains(used))
                            throw new InvalidOperationException($"a task freed {used}, and only {offer.Resources} was offered again");
                        latency.Add(acknowledged == 0 ? 0 : Stopwatch.GetElapsedTime(acknowledged).TotalMilliseconds);
                        whole.Add(Stopwatch.GetElapsedTime(accepted).TotalMilliseconds);
                    }

                    if (launched == rounds)
                    {
                        return (latency, whole);
                    }

                    (slave, used) = (offer.SlaveId, offer.Resources);
                    (acknowledged, accepted) = (0, Stopwatch.GetTimestamp());
                    scheduler.Accept(offer, [Whole(offer, launched++)]);
                    break;
                case SchedulerEvent.TaskUpdated { Update: var update }:
                    scheduler.Acknowledge(update);
                    acknowledged = update.Status.State.IsTerminal() ? Stopwatch.GetTimestamp() : acknowledged;
                    break;
            }
        }

        return (latency, whole);
    }

    private static TaskInfo Whole(Offer offer, int number) => new()
    {
        Name = "whole",
        TaskId = new TaskId(number.ToString(CultureInfo.InvariantCulture)),
        SlaveId = offer.SlaveId,
        Resources = offer.Resources,
        Command = new CommandInfo { Value = "true" },
    };
}
