using MesosOrleans.AgentHost.Executors;
using MesosOrleans.Authentication;
using MesosOrleans.Http;
using MesosOrleans.Protocol;
using MesosOrleans.Web;

namespace MesosOrleans.AgentHost.Http.Executors;

/// <summary>
/// The executor API of Mesos 1.x, <c>POST /api/v1/executor</c> and <c>/slave(1)/api/v1/executor</c>: an adapter to <see cref="IExecutorCalls"/>. Checks in the order of section 7
/// of the facts; a subscription is answered by a stream of events, everything else by 202.
/// </summary>
internal sealed partial class ExecutorEndpoint(
    IExecutorCalls calls, ExecutorSecrets secrets, TimeProvider time, ILogger<ExecutorEndpoint> log, ExecutorPeerCheck? peers = null)
{
    private const string NotRecovered = "Agent has not finished recovery";

    /// <summary>On an idle stream, so that what stands between does not end it.</summary>
    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromMinutes(30);

    private readonly StreamMemory _together = new(StreamMemory.HeldMax);

    public void Map(IEndpointRouteBuilder app)
    {
        // These routes check their own callers.
        app.Map("/api/v1/executor", Answer).WithAccess(RouteAccess.Public);
        app.Map("/slave(1)/api/v1/executor", Answer).WithAccess(RouteAccess.Public);
    }

    private async Task Answer(HttpContext context)
    {
        var secret = BearerHeader.Read(context.Request.Headers.Authorization);
        if (!calls.IsReadyToReconnect)
        {
            await ApiCall.Refuse(context, StatusCodes.Status503ServiceUnavailable, NotRecovered);
        }
        else if (secret is null && secrets.AreRequired)
        {
            await Challenge(context, "");
        }
        else if (await ApiCall.Read(context, ExecutorCallCodec.Instance, ExecutorCallRules.Objection) is { } call)
        {
            if (secret is null && peers is not null && !await peers.Admits(context, call.FrameworkId, call.ExecutorId))
            {
                LogStranger(call.ExecutorId, call.FrameworkId);
                await Challenge(context, ", or a connection from the running executor's own container or user");
                return;
            }

            await (secret is null || secrets.IsOf(secret, call.FrameworkId, call.ExecutorId) ? Carry(context, call) : Refuse(context, call));
        }
    }

    private static Task Challenge(HttpContext context, string alternative)
    {
        context.Response.Headers.WWWAuthenticate = "Bearer realm=\"mesos-agent-executor\"";
        return ApiCall.Refuse(
            context, StatusCodes.Status401Unauthorized,
            $"Expecting 'Authorization: Bearer' with the token in {ExecutorSecrets.Variable}{alternative}");
    }

    private Task Refuse(HttpContext context, ExecutorCall call)
    {
        LogForeign(call.ExecutorId, call.FrameworkId);
        return ApiCall.Refuse(context, StatusCodes.Status403Forbidden,
            $"Wrong secret for executor {call.ExecutorId} of framework {call.FrameworkId}");
    }

    private async Task Carry(HttpContext context, ExecutorCall call)
    {
        switch (call.Type)
        {
            case ExecutorCallType.Subscribe:
                await Subscribe(context, call);
                break;
            case ExecutorCallType.Heartbeat:
                context.Response.StatusCode = StatusCodes.Status202Accepted;
                break;
            case ExecutorCallType.Update:
                await Answer(context, Update(call, ExecutorCallRules.Update(call, call.Update!, time.GetUtcNow())));
                break;
            case ExecutorCallType.Message:
                await Answer(context, calls.Message(call.FrameworkId, call.ExecutorId, call.Message!.Data));
                break;
            default:
                await ApiCall.Refuse(context, StatusCodes.Status501NotImplemented, "The call's type is unknown; check its spelling");
                break;
        }
    }

    /// <summary>A refusal is known at once. What is accepted may have to reach the disk first; that is told by the event ACKNOWLEDGED and not waited for here.</summary>
    private ExecutorAnswer Update(ExecutorCall call, StatusUpdate update)
    {
        var held = calls.Update(call.FrameworkId, call.ExecutorId, update);
        if (held.IsCompletedSuccessfully)
            return held.Result;
        _ = held.ContinueWith(
            failed => LogUpdateNotHeld(failed.Exception!.InnerException!, update.Uuid, update.Status.TaskId, call.FrameworkId, call.ExecutorId),
            CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted | TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        return ExecutorAnswer.Accepted;
    }

    private async Task Subscribe(HttpContext context, ExecutorCall call)
    {
        if (await ApiCall.Accepted(context) is not { } format)
            return;

        var stream = new ExecutorStream(format, _together);
        var now = time.GetUtcNow();
        var answer = calls.Subscribe(
            call.FrameworkId, call.ExecutorId, call.Subscribe!.UnacknowledgedTasks,
            [.. call.Subscribe.UnacknowledgedUpdates.Select(update => ExecutorCallRules.Update(call, update, now))], stream);
        if (answer != ExecutorAnswer.Accepted)
        {
            await Answer(context, answer);
            return;
        }

        try
        {
            LogSubscribed(call.ExecutorId, call.FrameworkId);
            // The web server stops first. An open stream would use up the time that the agent has to end and release its containers.
            var lifetime = context.RequestServices.GetRequiredService<IHostApplicationLifetime>();
            await using var stopping = lifetime.ApplicationStopping.Register(stream.Close);
            await stream.Events.Answer(context, ExecutorEventMessage.Heartbeat, HeartbeatInterval, time);
            if (stream.Events.IsOverrun)
                LogOverrun(call.ExecutorId, call.FrameworkId);
            else
                LogGone(call.ExecutorId, call.FrameworkId);
        }
        finally
        {
            calls.Disconnected(call.FrameworkId, call.ExecutorId, stream);
        }
    }

    private static Task Answer(HttpContext context, ExecutorAnswer answer)
    {
        switch (answer)
        {
            case ExecutorAnswer.Accepted:
                context.Response.StatusCode = StatusCodes.Status202Accepted;
                return Task.CompletedTask;
            case ExecutorAnswer.NotReady:
                return ApiCall.Refuse(context, StatusCodes.Status503ServiceUnavailable, NotRecovered);
            case ExecutorAnswer.SchedulerBehind:
                return ApiCall.Refuse(
                    context, StatusCodes.Status503ServiceUnavailable, $"The scheduler has not acknowledged {AgentTask.UnacknowledgedMax} updates of this task; send this one again later");
            case ExecutorAnswer.UnknownFramework:
                return ApiCall.Refuse(context, StatusCodes.Status400BadRequest, "Framework cannot be found");
            case ExecutorAnswer.UnknownExecutor:
                return ApiCall.Refuse(context, StatusCodes.Status400BadRequest, "Executor cannot be found");
            default:
                return ApiCall.Refuse(context, StatusCodes.Status403Forbidden, "Executor is not subscribed");
        }
    }
}
