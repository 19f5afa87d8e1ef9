using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.Tests.Support;

/// <summary>Steps of a <see cref="TestFramework"/> that need particular resources, such as a volume.</summary>
public static class OfferSteps
{
    private static readonly Resources Room = Resources.Parse("cpus:1;mem:256");

    // With a short filter, two parts of an agent could come back in turns and never merge.
    private static readonly Filters UntilRevived = new() { RefuseSeconds = 3600 };

    /// <summary>Declines offers until one has the resources, and room for a few tasks.</summary>
    public static async Task<Offer> OfferWith(this TestFramework framework, Resources needed)
    {
        Offer offer = null!;
        await Eventually.Holds($"an offer with {needed}", async () =>
        {
            offer = await framework.Offer();
            if (offer.Resources.Contains(needed + Room)) return true;
            framework.Scheduler.Decline(offer, UntilRevived);
            return false;
        });
        framework.Scheduler.Revive();
        return offer;
    }

    /// <summary>Applies operations to an offer with the needed resources, and throws unless all finish.</summary>
    public static async Task Apply(this TestFramework framework, Resources needed, params OfferOperation[] operations)
    {
        var statuses = await framework.Scheduler.Apply(await framework.OfferWith(needed), operations);
        framework.Scheduler.Revive();
        if (statuses.FirstOrDefault(status => status.State != OperationState.Finished) is { } failed)
        {
            throw new InvalidOperationException($"{failed.State}: {failed.Message}");
        }
    }

    /// <summary>Creates a volume on disk that is reserved already.</summary>
    public static Task Create(this TestFramework framework, Resource volume) =>
        framework.Apply(Resources.Of(volume.WithoutVolume()), OfferOperation.Create(volume));

    /// <summary>Launches a task with a volume, and waits for the state or the task's end.</summary>
    public static async Task<Protocol.TaskStatus> RunOn(
        this TestFramework framework, Resource volume, TaskInfo task, TaskState until = TaskState.Finished)
    {
        var offer = await framework.OfferWith(Resources.Of(volume));
        task = task with { SlaveId = offer.SlaveId, Resources = task.Resources + Resources.Of(volume) };
        framework.Scheduler.Accept(offer, [task], Filters.None);
        return await framework.Reaches(task.TaskId.Value, until);
    }
}
