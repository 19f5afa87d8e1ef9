using System.Collections.Concurrent;
using System.Diagnostics;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Containers.Running;

/// <summary>Runs DOCKER containers through the program in one work directory, and removes them afterwards.</summary>
internal sealed class ImageScene : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly ConcurrentQueue<(ContainerizerProgram Program, ContainerizerLaunch Launch)> _launched = [];

    public string Folder => _folder.Path;

    public ContainerizerProgram Oci(params string[] flags) => new(Folder, ["--backend=oci", "--image_disk_headroom=0", .. flags]);

    /// <summary>The launch that corresponds to <c>docker run --net=none --PARAMETER... IMAGE ARGV...</c>.</summary>
    public ContainerizerLaunch TaskOf(string image, string[]? argv = null, string parameters = "", bool forcePull = false)
    {
        var pairs = parameters.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(text => text.Split('=', 2));
        var docker = new DockerInfo
        {
            Image = image,
            Network = DockerNetwork.None,
            ForcePullImage = forcePull,
            Parameters = [.. pairs.Select(pair => new Parameter(pair[0], pair[1]))],
        };
        return TaskOf(new ContainerInfo { Type = ContainerType.Docker, Docker = docker }, argv ?? []);
    }

    public ContainerizerLaunch TaskOf(ContainerInfo container, params string[] argv)
    {
        var launch = ContainerizerProgram.Launch(Oci().NewSandbox(), new CommandInfo { Value = string.Join(' ', argv) });
        return launch with { Argv = [.. argv], TaskInfo = launch.TaskInfo! with { Container = container } };
    }

    public Task<CallResult> Launch(ContainerizerProgram program, ContainerizerLaunch launch)
    {
        _launched.Enqueue((program, launch));
        return program.Launch(launch);
    }

    public async Task Start(ContainerizerProgram program, ContainerizerLaunch launch)
    {
        var result = await Launch(program, launch);
        Assert.True(result.Code == 0, result.Errors);
    }

    /// <summary>Runs a container to its end, and returns its output.</summary>
    public async Task<string> Run(ContainerizerProgram program, ContainerizerLaunch launch)
    {
        await Start(program, launch);
        await program.Termination(launch);
        return Output(launch);
    }

    public static string Output(ContainerizerLaunch launch, string file = "stdout") => File.ReadAllText($"{launch.Directory}/{file}");

    /// <summary>The output of a program that must succeed.</summary>
    public static async Task<string> Tool(string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true };
        using var process = Process.Start(start)!;
        var texts = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        Assert.True(process.ExitCode == 0, texts[1]);
        return texts[0];
    }

    public async Task DestroyAll()
    {
        while (_launched.TryDequeue(out var one)) await one.Program.Destroy(one.Launch);
    }

    public async ValueTask DisposeAsync()
    {
        await DestroyAll();
        _folder.Dispose();
    }
}
