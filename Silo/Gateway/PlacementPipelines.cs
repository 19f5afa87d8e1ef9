using System.Diagnostics.CodeAnalysis;
using Polly;
using Polly.Registry;

namespace MesosOrleans.Silo.Gateway;

/// <summary>
/// Orleans finds the place of each new grain under a time limit, with retries and their telemetry, which cost more than finding it. Most places are known at once: so Orleans's own pipeline is entered only by
/// an attempt that has to wait or has failed, and that attempt is its first.
/// </summary>
/// <param name="registered">Orleans's pipelines.</param>
internal sealed class PlacementPipelines(ResiliencePipelineRegistry<string> registered) : ResiliencePipelineProvider<string>
{
    /// <summary>What Orleans calls it; others are handed out as they are.</summary>
    public const string Key = "Orleans.Placement";

    public override bool TryGetPipeline(string key, [NotNullWhen(true)] out ResiliencePipeline? pipeline) => registered.TryGetPipeline(key, out pipeline);

    public override bool TryGetPipeline<TResult>(string key, [NotNullWhen(true)] out ResiliencePipeline<TResult>? pipeline)
    {
        if (!registered.TryGetPipeline(key, out pipeline))
        {
            return false;
        }

        var guarded = pipeline;
        pipeline = key == Key ? new ResiliencePipelineBuilder<TResult>().AddStrategy(_ => new Shortcut<TResult>(guarded)).Build() : guarded;
        return true;
    }

    private sealed class Shortcut<T>(ResiliencePipeline<T> guarded) : ResilienceStrategy<T>
    {
        protected override ValueTask<Outcome<T>> ExecuteCore<TState>(Func<ResilienceContext, TState, ValueTask<Outcome<T>>> callback, ResilienceContext context, TState state)
        {
            var first = callback(context, state);
            if (!first.IsCompletedSuccessfully)
            {
                return Guard(first.AsTask(), callback, context, state);
            }

            var outcome = first.Result;
            return outcome.Exception is null ? new(outcome) : Guard(Task.FromResult(outcome), callback, context, state);
        }

        private ValueTask<Outcome<T>> Guard<TState>(Task<Outcome<T>>? first, Func<ResilienceContext, TState, ValueTask<Outcome<T>>> callback, ResilienceContext context, TState state) =>
            guarded.ExecuteOutcomeAsync((limited, given) => Interlocked.Exchange(ref first, null) is { } begun ? Await(begun, limited.CancellationToken) : callback(limited, given), context, state);

        /// <summary>It began before there was a limit, and does not heed it.</summary>
        private static async ValueTask<Outcome<T>> Await(Task<Outcome<T>> begun, CancellationToken limit)
        {
            try
            {
                return await begun.WaitAsync(limit).ConfigureAwait(false);
            }
            catch (OperationCanceledException e)
            {
                return Outcome.FromException<T>(e);
            }
        }
    }
}
