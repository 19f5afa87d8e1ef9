using System.Text.Json;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.AgentHost.Nested;
using MesosOrleans.Exec;
using MesosOrleans.Launcher;
using MesosOrleans.Operators;
using MesosOrleans.Protocol;
using MesosOrleans.Web;
using MesosOrleans.Wire;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace MesosOrleans.AgentHost.Exec;

/// <summary>The calls of the agent API that concern exec sessions (Mesos 1.11, <c>src/slave/http.cpp</c>).</summary>
internal sealed class ExecEndpoint(
    ExecSessions sessions, SessionRunner runner, ExecAuthorizer authorizer, ExecutorService executors, ContainerRunsService containers,
    ContainerSettings settings, AgentService agent, IHostApplicationLifetime lifetime, TimeProvider time, NestedEndpoint nested,
    ContainerStreams streams)
{
    /// <summary>Whether the request streams input. Its body must be read as it arrives, and has no size limit.</summary>
    public static bool IsStreamed(HttpContext http) => HttpMethods.IsPost(http.Request.Method)
        && http.Request.ContentType?.StartsWith(ExecWire.RecordIoType, StringComparison.OrdinalIgnoreCase) == true;

    public Task ServeInput(HttpContext http) => Serve(http, cancel => AttachInput(http, cancel));

    /// <summary>Returns null for a call that is not about a session or a nested container.</summary>
    public Task? TryServe(HttpContext http, AgentCall call)
    {
        Func<CancellationToken, Task>? serve = call.Type switch
        {
            _ when http.Request.Headers.ContainsKey(ExecWire.MessageType) => _ =>
                ApiCall.Refuse(http, Status415UnsupportedMediaType, "Expecting 'Message-Content-Type' only in a streaming request"),
            AgentCallType.AttachContainerInput => _ =>
                ApiCall.Refuse(http, Status415UnsupportedMediaType, "Expecting 'Content-Type' to be application/recordio for this call"),
            AgentCallType.LaunchNestedContainerSession => cancel => runner.Launch(http, call.LaunchNestedContainerSession!, cancel),
            AgentCallType.AttachContainerOutput => cancel => AttachOutput(http, call.AttachContainerOutput!.ContainerId, cancel),
            AgentCallType.WaitContainer => cancel => Wait(http, call.WaitContainer!.ContainerId, isNested: false, cancel),
            AgentCallType.WaitNestedContainer => cancel => Wait(http, call.WaitNestedContainer!.ContainerId, isNested: true, cancel),
            AgentCallType.RemoveContainer => _ => Remove(http, call.RemoveContainer!.ContainerId),
            AgentCallType.RemoveNestedContainer => _ => Remove(http, call.RemoveNestedContainer!.ContainerId),
            AgentCallType.KillContainer when call.KillContainer is { ContainerId.Parent: not null } kill => _ => Kill(http, kill),
            AgentCallType.KillNestedContainer when call.KillNestedContainer is { ContainerId.Parent: not null } kill =>
                _ => Kill(http, kill),
            AgentCallType.LaunchContainer or AgentCallType.LaunchNestedContainer => cancel => nested.TryServe(http, call, cancel)!,
            _ => null,
        };
        var isMalformed = http.Request.Headers.ContainsKey(ExecWire.MessageType);
        return serve is null ? null : Serve(http, cancel => (isMalformed ? null : nested.TryServe(http, call, cancel)) ?? serve(cancel));
    }

    private async Task Serve(HttpContext http, Func<CancellationToken, Task> serve)
    {
        using var gone = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted, lifetime.ApplicationStopping);
        try
        {
            await (agent.RecoveryTime is null
                ? ApiCall.Refuse(http, Status503ServiceUnavailable, "Agent has not finished recovery")
                : serve(gone.Token));
        }
        catch (Exception e) when (e is OperationCanceledException or IOException)
        {
            http.Abort();
        }
    }

    private async Task AttachOutput(HttpContext http, NestedContainerId id, CancellationToken cancel)
    {
        if (await SessionOutput.Negotiate(http) is { } output && !await streams.TryServeOutput(http, id, output, cancel)
            && await Find(http, ExecActions.AttachOutput, id) is { } session)
            await output.Serve(session, settings.HeartbeatInterval, time, cancel);
    }

    private async Task AttachInput(HttpContext http, CancellationToken cancel)
    {
        string? type = http.Request.Headers[ExecWire.MessageType];
        if (MessageFormats.OfContentType(type) is not { } format)
        {
            await ApiCall.Refuse(http, type is null ? Status400BadRequest : Status415UnsupportedMediaType,
                "Expecting 'Message-Content-Type' of application/json or application/x-protobuf");
            return;
        }

        if (http.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } size) size.MaxRequestBodySize = null;
        if (http.Features.Get<IHttpMinRequestBodyDataRateFeature>() is { } rate) rate.MinDataRate = null;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        await using var calls = ExecWire.Read(http.Request.Body, AgentCallCodec.Instance, format, stop.Token).GetAsyncEnumerator(default);
        try
        {
            if (!await calls.MoveNextAsync()) throw new MessageException("Received EOF while reading request body");
            if (calls.Current.Type != AgentCallType.AttachContainerInput)
                await ApiCall.Refuse(http, Status415UnsupportedMediaType, "Only ATTACH_CONTAINER_INPUT takes application/recordio");
            else if (calls.Current.AttachContainerInput is not { Type: AttachInputType.ContainerId, ContainerId: { } id })
                await ApiCall.Refuse(http, Status400BadRequest, "Expecting 'attach_container_input.type' to be CONTAINER_ID");
            else if (!await streams.TryServeInput(http, id, calls, stop) && await Find(http, ExecActions.AttachInput, id) is { } session)
                await Feed(http, session, calls, stop);
        }
        catch (Exception e) when (e is MessageException or JsonException)
        {
            await ApiCall.Refuse(http, Status400BadRequest, e.Message);
        }
    }

    private static async Task Feed(HttpContext http, ExecSession session, IAsyncEnumerator<AgentCall> calls, CancellationTokenSource stop)
    {
        if (!session.TryClaimInput())
        {
            await ApiCall.Refuse(http, Status409Conflict, "Multiple input connections are not allowed");
            return;
        }

        try
        {
            var copying = CopyInput(calls, session.Process, stop.Token);
            if (await Task.WhenAny(copying, session.Closed.Task) != copying) await stop.CancelAsync();
            await copying;
        }
        catch (OperationCanceledException) when (session.Closed.Task.IsCompleted)
        {
            http.Response.Headers.Connection = "close";
        }
        finally
        {
            session.ReleaseInput();
        }
    }

    private static async Task CopyInput(IAsyncEnumerator<AgentCall> calls, ExecProcess process, CancellationToken cancel)
    {
        while (await calls.MoveNextAsync())
        {
            if (ExecCallRules.ValidateInput(calls.Current, process.HasTerminal) is { } problem) throw new MessageException(problem);
            switch (calls.Current.AttachContainerInput!.ProcessIo)
            {
                case { Type: ProcessIoType.Data, Data.Data: var data }:
                    if (data.IsEmpty) process.CloseInput();
                    else await process.Write(data.AsMemory(), cancel);
                    break;
                case { Control: { Type: ProcessControlType.TtyInfo, TtyInfo.WindowSize: { } size } }:
                    process.Resize(size);
                    break;
            }
        }
    }

    private async Task Wait(HttpContext http, NestedContainerId id, bool isNested, CancellationToken cancel)
    {
        if (await ApiCall.Accepted(http) is not { } format || await AwaitExit(http, id, cancel) is not { } exit) return;
        var end = new ContainerEndPart { ExitStatus = exit.Signal ?? exit.ExitCode << 8, Message = exit.Message };
        AgentResponse response = isNested
            ? new() { Type = AgentResponseType.WaitNestedContainer, WaitNestedContainer = end }
            : new() { Type = AgentResponseType.WaitContainer, WaitContainer = end };
        await ApiCall.Answer(http, AgentResponseCodec.Instance, response, format);
    }

    private async Task<TaskExit?> AwaitExit(HttpContext http, NestedContainerId id, CancellationToken cancel)
    {
        if (FindTaskContainer(id) is { } container
            && executors.Read(machine => machine.Table.Find(container.Id) is { } executor ? ExecAuthorizer.About(executor) : null)
                is { } about)
        {
            if (await authorizer.Authorize(http, ExecActions.Wait, id, about) is null) return null;
            return (await container.Ended.WaitAsync(cancel)).Exit;
        }

        return await Find(http, ExecActions.Wait, id) is { } session ? await session.Process.Exited.WaitAsync(cancel) : null;
    }

    private async Task Kill(HttpContext http, ContainerCall call)
    {
        if (call.Signal is not (null or Native.SigTerm or Native.SigKill))
            await ApiCall.Refuse(http, Status400BadRequest, $"Signal {call.Signal} cannot be sent to a session: expected 15 or 9");
        else if (await Find(http, ExecActions.Kill, call.ContainerId) is { } session)
            session.Process.Kill(call.Signal == Native.SigTerm ? MesosContainer.Grace : TimeSpan.Zero);
    }

    private async Task Remove(HttpContext http, NestedContainerId id)
    {
        if (await Find(http, ExecActions.Remove, id) is not { } session) return;
        if (session.Process.Exited.IsCompleted) sessions.Remove(id);
        else await ApiCall.Refuse(http, Status500InternalServerError, "Nested container has not terminated yet");
    }

    /// <summary>Returns null after refusing the request.</summary>
    private async Task<ExecSession?> Find(HttpContext http, ExecActions action, NestedContainerId id)
    {
        if (sessions.Find(id) is { } session)
            return await authorizer.Authorize(http, action, id, session.Owner, session) is null ? null : session;

        await ApiCall.Refuse(http, Status404NotFound, $"Container {id} cannot be found");
        return null;
    }

    private IContainer? FindTaskContainer(NestedContainerId id) => id.Parent is null ? containers.Find(new ContainerId(id.Value)) : null;
}
