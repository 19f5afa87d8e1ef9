using MesosOrleans.Api;
using MesosOrleans.Http;
using MesosOrleans.Protocol;
using MesosOrleans.Reservations;
using MesosOrleans.Services;
using MesosOrleans.Silo.Http.Api;
using MesosOrleans.Silo.Http.Marathon;
using MesosOrleans.Silo.Services;
using MesosOrleans.Values;

namespace MesosOrleans.Silo.Http.Volumes;

/// <summary>
/// Destroys a replaced or disputed volume, for whoever may change the service. It asks the agent directly, because the scheduler acts
/// only on offers, and a machine that is drained for its retirement makes none.
/// </summary>
internal sealed class VolumeRemoval(ApiRequest request)
{
    private readonly SchedulerClient _scheduler = new(request);
    private readonly IGrainFactory _grains = request.Service<IGrainFactory>();

    /// <param name="id">A task or an instance.</param>
    /// <param name="number">The volume's place in the definition, from 0.</param>
    public async Task<IResult> Destroy(string id, string number)
    {
        request.RefuseUnreadParameters();
        var task = await FindSpare(id);
        var volumeId = $"{task.InstanceId}#{number}";
        if (!task.VolumeIds.Contains(volumeId)) throw ApiException.NotFound("Volume", volumeId);

        var agent = await _grains.Slave(new(task.AgentId)).Summarize();
        if (!agent.Connected) throw new ApiException(409, $"The agent on {task.Host} is not connected, so nothing was destroyed");

        var own = agent.Total.Volumes.Where(one => VolumeOwners.IsOfScheduler(one) && VolumeMatcher.OwnerOf(one) == task.InstanceId);
        var volume = own.Where(one => one.Disk!.Persistence!.Id == volumeId);
        if (volume.IsEmpty) throw ApiException.NotFound("Volume", volumeId);

        // The marks go with the last volume.
        var isLast = (own - volume).List.All(VolumeMarks.IsMark);
        await Apply(task, isLast ? own : volume);
        return ApiRequest.Json(new MessageAnswer($"Destroyed volume '{volumeId}' on {task.Host}"));
    }

    private static ServiceTask? Find(ServiceStatus service, string id) =>
        service.Tasks.Concat(service.Stopping).Concat(service.Reserved).Concat(service.Replaced)
            .FirstOrDefault(task => task.Id == id || task.InstanceId == id);

    private async Task<ServiceTask> FindSpare(string id)
    {
        await _scheduler.RefuseIfHidden(one => Find(one, id) is not null);
        var view = await _scheduler.Read();
        var service = view.Services.FirstOrDefault(one => Find(one, id) is not null) ?? throw ApiException.NotFound("Task", id);
        var denial = request.Service<ServiceAccess>().RefusalForStored(request.Principal, service.Definition.Task, hasVolumes: true);
        if (denial is not null) throw new ApiException(403, denial);

        var task = Find(service, id)!;
        if (service.Replaced.Contains(task) || service.Disputed.Contains(task.Index ?? 0)) return task;

        throw new ApiException(409, $"{task.ServiceId[1..]}#{task.Index} needs this volume, so it was not destroyed");
    }

    private async Task Apply(ServiceTask task, Resources volumes)
    {
        if (await _grains.InternalSlave(new(task.AgentId)).Apply(OfferOperation.Destroy(volumes)) is not { } refusal) return;

        throw refusal.Kind == RefusalKind.Unconfirmed
            ? new ApiException(504, $"The volume may still be destroyed: {refusal.Message}. Check 'mesos volumes'")
            : new ApiException(409, $"The volume was not destroyed: {refusal.Message}");
    }
}
