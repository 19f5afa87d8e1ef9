using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.AgentHost.Containerizers.External;

/// <summary>The calls about one container.</summary>
/// <param name="program">Calls.</param>
/// <param name="calls">What is said.</param>
/// <param name="spec">The container.</param>
/// <param name="owner">Who its sandbox is given to; null for nobody.</param>
internal sealed class ExternalContainerCallsClient(ExternalProgramClient program, ExternalCalls calls, ContainerSpec spec, UserAccount? owner)
{
    /// <summary>The launch, if it stays with the container.</summary>
    private Task<CallEnding>? _launch;

    public ContainerId Container => spec.Id;

    /// <returns>Why it does not run; null if it does.</returns>
    public async Task<string?> Launch(CancellationToken cancel)
    {
        var runs = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var launch = program.Run(calls.Launch(spec, owner), cancel, runs.SetResult);
        await Task.WhenAny(runs.Task, launch);
        if (runs.Task.IsCompleted)
        {
            _launch = launch;
            return null;
        }

        var ending = await launch;
        if (CallVerdict.Problem(ContainerizerCommand.Launch, ending) is not { } problem) return null;
        // What there is of it goes, if there is somebody to ask.
        var failure = CallVerdict.IsUnusable(ending) ? null : await Destroy(TimeSpan.Zero);
        await EndLeftovers(TimeSpan.Zero);
        return failure is null ? problem : $"{problem}; {failure}";
    }

    /// <summary>Ends with the container; one of the answers is there.</summary>
    public async Task<(ContainerizerTermination? Said, string? Problem)> Wait(CancellationToken enough)
    {
        if (_launch is not null && await Said(_launch, enough) is { } said) return (said, null);
        try
        {
            return (CallVerdict.Result(ContainerizerCommand.Wait, await program.Run(calls.Wait(spec, owner), enough), ContainerizerTerminationCodec.Instance), null);
        }
        catch (ContainerizerException e)
        {
            return (null, e.Message);
        }
    }

    /// <exception cref="ContainerizerException">The program refuses or fails.</exception>
    public async Task Update(Resources resources, ResourceLimits limits, CancellationToken cancel)
    {
        var ending = await program.Run(calls.Update(spec, owner, resources, limits), cancel);
        if (CallVerdict.Problem(ContainerizerCommand.Update, ending) is { } problem) throw new ContainerizerException(problem);
    }

    /// <exception cref="ContainerizerException">The program refuses or fails.</exception>
    public async Task<ResourceStatistics> Usage() =>
        CallVerdict.Result(ContainerizerCommand.Usage, await program.Run(calls.Usage(spec, owner), CancellationToken.None), ResourceStatisticsCodec.Instance);

    /// <param name="grace">So long it may take to end by itself; zero ends and removes it at once.</param>
    /// <returns>What went wrong; null if nothing did.</returns>
    public async Task<string?> Destroy(TimeSpan grace) =>
        CallVerdict.Problem(ContainerizerCommand.Destroy, await program.Run(calls.Destroy(spec, owner, grace), CancellationToken.None));

    /// <returns>Null if the launch has gone without a word: then <c>wait</c> is asked.</returns>
    private async Task<ContainerizerTermination?> Said(Task<CallEnding> launch, CancellationToken enough)
    {
        await using var end = enough.Register(() => _ = EndLeftovers(TimeSpan.Zero));
        try
        {
            return CallVerdict.Result(ContainerizerCommand.Launch, await launch, ContainerizerTerminationCodec.Instance);
        }
        catch (ContainerizerException)
        {
            return null;
        }
    }

    public Task EndLeftovers(TimeSpan grace) => program.EndLeftovers(spec.Id.Value, grace);
}
