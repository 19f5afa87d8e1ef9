using System.Collections.Immutable;

namespace MesosOrleans.ExternalContainerizer.Plans;

/// <summary>
/// What a container runs and where, given its plan and its image. The rules are those of <c>docker run</c>, and for MESOS containers
/// those of Mesos 1.11 (<c>isolators/docker/runtime.cpp</c>). One deviation: without WORKDIR, a task's own program starts in the sandbox.
/// </summary>
internal sealed record ImageCommand(ImmutableArray<string> Words, string Directory)
{
    public static ImageCommand Of(ContainerPlan plan, ImmutableArray<string> entrypoint, ImmutableArray<string> cmd, string? workdir)
    {
        // A Dockerfile clears an inherited entry point with [""].
        if (entrypoint is [""]) entrypoint = [];
        ImmutableArray<string> words = plan switch
        {
            { Entrypoint: { } given } => [.. given, .. plan.Arguments],
            { Arguments.IsEmpty: true } => [.. entrypoint, .. cmd],
            { IsMesosImage: true } when entrypoint.IsEmpty => [.. cmd.Take(1), .. plan.Arguments],
            _ => [.. entrypoint, .. plan.Arguments],
        };
        if (words.IsEmpty)
            throw new ContainerizerException($"image '{plan.Image.Text}' has no command of its own, and the task has none either");

        var startsAtRoot = plan is { Entrypoint: null, IsMesosImage: false } && (plan.Arguments.IsEmpty || !entrypoint.IsEmpty);
        var directory = !string.IsNullOrEmpty(workdir) ? Path.Combine("/", workdir) : startsAtRoot ? "/" : ContainerPlan.Sandbox;
        return new ImageCommand(words, plan.WorkingDirectory ?? directory);
    }
}
