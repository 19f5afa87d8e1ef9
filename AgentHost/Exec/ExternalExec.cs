using System.Collections.Immutable;
using System.Net;
using System.Runtime.CompilerServices;
using System.Text;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Containerizers.External;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.Operators;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Exec;

/// <summary>Makes the optional calls of an external containerizer: <c>features</c>, <c>exec</c> and so on.</summary>
internal sealed class ExternalExec(ExternalSettings settings, TaskLauncherClient launcher, TimeProvider time)
{
    private const int AnswerLengthMax = 64 << 10;

    private readonly ConditionalWeakTable<IContainer, TaskNetwork> _networks = [];
    private readonly Lock _gate = new();
    private Task<string[]>? _features;

    public Task<bool> IsSupported(CancellationToken cancel) => Has("exec", cancel);

    /// <summary>Returns none if the program cannot tell. The container runs by now, so a failure here must not fail its launch.</summary>
    public async Task<ImmutableArray<string>> FindAddresses(ContainerId container)
    {
        using var limit = new CancellationTokenSource(settings.Timeout, time);
        try
        {
            return await Has("addresses", limit.Token)
                ? [.. (await Call($"addresses {container}", limit.Token)).Output.Split('\n').Where(line => IPAddress.IsValid(line))]
                : [];
        }
        catch (Exception e) when (e is LaunchFailedException or IOException or InvalidOperationException or OperationCanceledException)
        {
            return [];
        }
    }

    /// <summary>The command travels in variables with fixed names, so it can influence neither a shell nor the program.</summary>
    public LaunchSpec LaunchOf(ContainerId container, ExecSpec spec)
    {
        var launch = LaunchOf($"exec {container}");
        var variables = new Dictionary<string, string>(launch.Environment, StringComparer.Ordinal);
        foreach (var (index, word) in spec.Words.Index()) variables[$"MESOS_EXEC_ARGUMENT_{index}"] = word;
        foreach (var (index, variable) in spec.Command.Environment.Index())
            variables[$"MESOS_EXEC_VARIABLE_{index}"] = $"{variable.Name}={variable.Reveal()}";
        return launch with { Admission = spec.Admit(), Environment = variables, Exec = new ExecOptions { IsRelay = true } };
    }

    public async Task<TaskNetwork> FindNetwork(IContainer container, CancellationToken cancel)
    {
        if (_networks.TryGetValue(container, out var known)) return known;
        var (exit, output, errors) = await Call($"network {container.Id}", cancel);
        return exit.ExitCode == 0
            ? _networks.GetValue(container, _ => TaskNetwork.Parse(output))
            : throw new ContainerizerException($"cannot find the container's network: {exit.Message}: {errors.Trim()}");
    }

    public async Task<bool> IsUnreachable(ContainerId container, CancellationToken cancel)
    {
        try
        {
            return await IsSupported(cancel) && (await Call($"network {container}", cancel)).Exit.ExitCode != 0;
        }
        catch (Exception e) when (e is LaunchFailedException or IOException or InvalidOperationException)
        {
            return true;
        }
    }

    /// <summary>Removes the pulled images that no container uses, except the named ones.</summary>
    public async Task PruneImages(IEnumerable<string> excluded, CancellationToken cancel)
    {
        if (!await Has("prune", cancel)) throw new ContainerizerException("The agent's external containerizer has no 'prune' call");
        var kept = excluded.Index().ToDictionary(one => $"MESOS_KEPT_IMAGE_{one.Index}", one => one.Item);
        var (exit, _, errors) = await Call("prune", cancel, kept);
        if (exit.ExitCode != 0) throw new ContainerizerException($"The images cannot be pruned: {errors.Trim()}");
    }

    private async Task<bool> Has(string feature, CancellationToken cancel)
    {
        lock (_gate)
        {
            if (_features is null or { IsFaulted: true }) _features = Task.Run(AskFeatures, CancellationToken.None);
        }

        return (await _features.WaitAsync(cancel)).Contains(feature);
    }

    // A program for Mesos 0.19 may answer an unknown call with an error, with nothing, or never.
    private async Task<string[]> AskFeatures()
    {
        using var limit = new CancellationTokenSource(settings.Timeout, time);
        try
        {
            var (exit, output, _) = await Call("features", limit.Token);
            return exit.ExitCode == 0 ? output.Split('\n') : [];
        }
        catch (OperationCanceledException)
        {
            return [];
        }
    }

    private async Task<(TaskExit Exit, string Output, string Errors)> Call(
        string call, CancellationToken cancel, Dictionary<string, string>? variables = null)
    {
        var launch = LaunchOf(call);
        if (variables is not null)
            launch = launch with { Environment = variables.UnionBy(launch.Environment, one => one.Key).ToDictionary() };
        var (output, errors) = (new StringBuilder(), new StringBuilder());
        await using var process = await ExecProcess.Start(launcher, launch);
        process.CloseInput();
        return (await process.CopyOutput(Take, cancel), output.ToString(), errors.ToString());

        Task Take(ProcessDataType stream, ReadOnlyMemory<byte> bytes)
        {
            var text = stream == ProcessDataType.Stdout ? output : errors;
            if (text.Length < AnswerLengthMax) text.Append(Encoding.UTF8.GetString(bytes.Span));
            return Task.CompletedTask;
        }
    }

    private LaunchSpec LaunchOf(string call) => new()
    {
        Admission = Admission.OfAgentTool,

        // The shell must not stay, because only the first process gets SIGTERM.
        Argv = ["/bin/sh", "-c", $"exec {(settings.Path.StartsWith('/') ? "" : "env ")}{settings.Path} {call}"],

        // With TERM, a .NET program writes control sequences to its terminal.
        Environment = settings.Environment.SetItems(settings.Options).Remove("TERM")
            .SetItem("MESOS_WORK_DIRECTORY", settings.WorkDirectory).SetItem("MESOS_LIBEXEC_DIRECTORY", settings.LibexecDirectory),
        WorkingDirectory = settings.WorkDirectory,
        StdoutPath = "-",
        StderrPath = "-",
        Exec = new ExecOptions(),
    };
}
