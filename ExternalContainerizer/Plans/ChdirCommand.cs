using System.Collections.Immutable;

namespace MesosOrleans.ExternalContainerizer.Plans;

/// <summary>
/// A runtime enters the working directory as root, and so passes through another user's closed directory. Where a container could contain
/// one, the runtime is given <c>/</c>, and these words change the directory once the process has become the task's user.
/// </summary>
internal static class ChdirCommand
{
    /// <summary>Where the containerizer's own program is mounted in a container.</summary>
    public const string Program = "/mnt/mesos/enter";

    public const string Verb = "chdir";

    private static readonly ImmutableArray<string> ByProgram = [Program, Verb];

    private static readonly ImmutableArray<string> ByShell = ["/bin/sh", "-c", "cd -- \"$1\" || exit 126; shift; exec \"$@\"", Verb];

    /// <param name="plan">The container.</param>
    /// <param name="command">What it shall run, and where.</param>
    /// <param name="hasProgram">False if <see cref="Program"/> cannot run in images, so that the image's shell must do.</param>
    public static ImageCommand Wrap(ContainerPlan plan, ImageCommand command, bool hasProgram)
    {
        if (!plan.EntersDirectoryAsUser || command.Directory == "/") return command;

        var prefix = hasProgram ? ByProgram : ByShell;
        return new ImageCommand([.. prefix, command.Directory, .. command.Words], "/");
    }

    /// <summary>Returns the words that put a further command into the same directory as a container's first process.</summary>
    public static ImmutableArray<string> PrefixIn(ImmutableArray<string> firstProcess)
    {
        var prefix = firstProcess.AsSpan().IndexOf(ByProgram.AsSpan()) >= 0 ? ByProgram : ByShell;
        var start = firstProcess.AsSpan().IndexOf(prefix.AsSpan());
        var length = prefix.Length + 1;
        return start >= 0 && start + length < firstProcess.Length ? firstProcess.Slice(start, length) : [];
    }
}
