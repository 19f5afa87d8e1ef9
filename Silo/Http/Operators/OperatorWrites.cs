using System.Collections.Immutable;
using MesosOrleans.Allocation;
using MesosOrleans.Authentication;
using MesosOrleans.Frameworks;
using MesosOrleans.Http;
using MesosOrleans.Machines;
using MesosOrleans.Maintenance;
using MesosOrleans.Operators;
using MesosOrleans.Protocol;
using MesosOrleans.Sessions;
using MesosOrleans.Silo.Security.Http;
using MesosOrleans.Web;

namespace MesosOrleans.Silo.Http.Operators;

/// <summary>What operators may change in the cluster; who asks is known (Mesos 1.x <c>src/master/http.cpp</c>).</summary>
internal sealed partial class OperatorWrites(
    IGrainFactory grains, IHttpCallers callers, MasterSettings settings, MachineRetirement retirement, TimeProvider time,
    ExternalVolumes.VolumeClaimStore claims, ILogger<OperatorWrites> log)
{
    /// <summary>A registry that is not written by then is waiting for its log.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private const string UnknownSlave = "Unknown agent";

    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(50);

    /// <summary>Ends a framework and its tasks.</summary>
    public async Task Teardown(HttpContext http, FrameworkId framework)
    {
        try
        {
            if (await grains.Framework(framework).Shutdown(http.User.Identity!.Name) != Receipt.Taken)
            {
                await ApiCall.Refuse(http, StatusCodes.Status400BadRequest, "No framework found with specified ID");
            }
        }
        catch (NotAuthorizedException e)
        {
            await ApiCall.Refuse(http, StatusCodes.Status403Forbidden, e.Message);
        }
    }

    /// <summary>Removes a slave for ever; answers when it is on record. Its agent learns of it when it next asks after its session, and ends its tasks.</summary>
    public async Task MarkGone(HttpContext http, SlaveId slave)
    {
        if (!await May(http, "remove slaves"))
        {
            return;
        }

        var registrar = grains.Registrar();
        if (await registrar.Find(slave) is not { } admitted)
        {
            var isGone = (await registrar.Await(slave)).Refusal is not null;
            await (isGone ? ReleaseClaims(slave) : ApiCall.Refuse(http, StatusCodes.Status404NotFound, $"Agent '{slave}' not found"));
            return;
        }

        LogGone(log, slave, http.User.Identity!.Name!);
        await grains.Slave(slave).MarkGone(admitted);
        for (var began = time.GetTimestamp(); await registrar.Find(slave) is not null;)
        {
            if (time.GetElapsedTime(began) > Patience)
            {
                await ApiCall.Refuse(http, StatusCodes.Status503ServiceUnavailable, $"Agent '{slave}' is already being transitioned to gone");
                return;
            }

            await Task.Delay(Look, time, http.RequestAborted);
        }

        await retirement.Announce(admitted, http.User.Identity!.Name ?? "operator");
        await ReleaseClaims(slave);
    }

    /// <summary>Only this call is a person's word that the machine is off. Other ways to remove an agent may be automatic.</summary>
    private async Task ReleaseClaims(SlaveId slave)
    {
        // The read also works while a silo without records leads.
        if ((await claims.Read()).Exists(IsOfAgent)) await claims.Release(IsOfAgent);

        bool IsOfAgent(ExternalVolumes.CsiClaim claim) => claim.AgentId == slave.Value;
    }

    /// <summary>Roles share by other weights from now on.</summary>
    public async Task SetWeights(HttpContext http, ImmutableArray<WeightPart> weights)
    {
        if (!await May(http, "change weights") || !await ActionAuthorization.AdmitsWeights(http, weights.Select(weight => weight.Role)))
        {
            return;
        }

        if (weights.Select(Objection).FirstOrDefault(objection => objection is not null) is { } refusal)
        {
            await ApiCall.Refuse(http, StatusCodes.Status400BadRequest, refusal);
            return;
        }

        await grains.Allocator().SetWeights(ImmutableDictionary.CreateRange(weights.DistinctBy(weight => weight.Role).Select(weight => KeyValuePair.Create(weight.Role!, weight.Weight))));
    }

    /// <summary>A slave is offered no more, what is offered of it included, or is again. Its tasks go on.</summary>
    public async Task SetActive(HttpContext http, SlaveId slave, bool isActive)
    {
        if (!await May(http, "deactivate slaves"))
        {
            return;
        }

        if (!isActive && await grains.Registrar().Find(slave) is null)
        {
            await ApiCall.Refuse(http, StatusCodes.Status400BadRequest, UnknownSlave);
        }
        else if (await grains.Allocator().SetActive(slave, isActive) is { } objection)
        {
            await ApiCall.Refuse(http, StatusCodes.Status400BadRequest, objection);
        }
        else if (!isActive)
        {
            await grains.Slave(slave).RescindOffers();
        }
    }

    /// <summary>The tasks of a slave are ended, and nothing more of it is offered. Answers when that is on record.</summary>
    public async Task Drain(HttpContext http, DrainAgentCall call)
    {
        if (!await May(http, "drain slaves"))
        {
            return;
        }

        if (await grains.Registrar().Find(call.SlaveId) is not { } agent)
        {
            await ApiCall.Refuse(http, StatusCodes.Status400BadRequest, UnknownSlave);
            return;
        }

        if (await http.RequestServices.GetRequiredService<ScheduleStore>().IsScheduled(agent))
        {
            await ApiCall.Refuse(http, StatusCodes.Status400BadRequest,
                $"Agent {call.SlaveId} is part of a maintenance schedule; take its machine out of the schedule, or use 'mesos drain'");
            return;
        }

        LogDrained(log, call.SlaveId, http.User.Identity!.Name!);
        await grains.Allocator().Drain(call.SlaveId, new SlaveDrain { Since = time.GetUtcNow(), MaxGracePeriod = call.MaxGracePeriod?.Value, MarksGone = call.MarkGone });
    }

    private string? Objection(WeightPart weight) =>
        string.IsNullOrEmpty(weight.Role) ? "Each weight needs a 'role'"
        : !(weight.Weight > 0 && double.IsFinite(weight.Weight)) ? $"Invalid weight '{weight.Weight}' of role '{weight.Role}': Weights must be positive"
        : FrameworkValidation.JudgeRole(weight.Role, settings);

    private async Task<bool> May(HttpContext http, string what)
    {
        if (callers.Denial(http, HttpAccess.Change) is not { } rule)
        {
            return true;
        }

        await ApiCall.Refuse(http, StatusCodes.Status403Forbidden, $"Principal {http.User.Identity!.Name} may not {what}: {rule}");
        return false;
    }

    [LoggerMessage(4304, LogLevel.Information, "The tasks of slave {Slave} are ended on the order of {Principal}")]
    private static partial void LogDrained(ILogger log, SlaveId slave, string principal);

    [LoggerMessage(4301, LogLevel.Information, "Slave {Slave} is marked gone by {Principal}")]
    private static partial void LogGone(ILogger log, SlaveId slave, string principal);
}
