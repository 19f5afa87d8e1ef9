using System.Diagnostics;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using MesosOrleans.Values;
using MesosOrleans.Wire;

namespace MesosOrleans.Tests.Containers.Running;

/// <summary>What a call said.</summary>
internal sealed record CallResult(int Code, byte[] Output, string Errors)
{
    public T Message<T>(MessageCodec<T> codec) => HostFrame.Read(codec, Output);
}

/// <summary>
/// The program as an agent calls it, in an environment of its own. The native program where there is one.
/// </summary>
internal sealed class ContainerizerProgram(string workDirectory, params string[] flags)
{
    private static readonly string Output = Path.Combine(Repository.Root, "artifacts/bin/ExternalContainerizer/release");

    /// <summary>What starts the managed program, which does the same where there is no linker.</summary>
    public static string[] Managed { get; } = ["dotnet", Output + "/mesos-external-containerizer.dll"];

    /// <summary>The native program, where there is one.</summary>
    public string[] Words { get; init; } = File.Exists(Output + "/native/mesos-external-containerizer") ? [Output + "/native/mesos-external-containerizer"] : Managed;

    /// <summary>More variables for each call.</summary>
    public Dictionary<string, string> Variables { get; } = [];

    public string WorkDirectory => workDirectory;

    /// <summary>A stand-in for <c>mesos-fetcher</c>, in the libexec directory.</summary>
    public void MakeFetcher(string script)
    {
        Directory.CreateDirectory(workDirectory + "/libexec");
        var file = Path.Combine(workDirectory, "libexec", "mesos-fetcher");
        File.WriteAllText(file, $"#!/bin/sh\n{script}\n");
        File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserExecute | UnixFileMode.UserWrite);
    }

    /// <summary>Its owner's alone, as the agent makes it.</summary>
    public string NewSandbox() => Directory.CreateDirectory(
        Path.Combine(workDirectory, "sandbox-" + Path.GetRandomFileName()), UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute).FullName;

    /// <summary>A launch of a command task, or of an executor.</summary>
    public static ContainerizerLaunch Launch(string sandbox, CommandInfo command, bool isTask = true, string resources = "cpus:0.5;mem:64")
    {
        var launch = new ContainerizerLaunch
        {
            ContainerId = new(Guid.NewGuid().ToString()),
            ExecutorInfo = new ExecutorInfo
            {
                ExecutorId = new("executor"),
                FrameworkId = new("framework"),
                Command = command,
                Resources = Resources.Parse(resources),
            },
            Directory = sandbox,
            SlaveId = new("slave"),
        };
        return !isTask ? launch : launch with
        {
            TaskInfo = new TaskInfo { Name = "task", TaskId = new("task"), SlaveId = new("slave"), Resources = Resources.Parse(resources), Command = command },
        };
    }

    public Task<CallResult> Launch(ContainerizerLaunch launch) => Call("launch", ContainerizerLaunchCodec.Instance, launch, launch.Directory);

    public Task<CallResult> Wait(ContainerizerLaunch launch) => Call("wait", ContainerizerWaitCodec.Instance, new ContainerizerWait(launch.ContainerId), launch.Directory);

    public async Task<ContainerizerTermination> Termination(ContainerizerLaunch launch) => (await Wait(launch)).Message(ContainerizerTerminationCodec.Instance);

    public Task<CallResult> Destroy(ContainerizerLaunch launch, TimeSpan? grace = null) =>
        Call("destroy", ContainerizerDestroyCodec.Instance, new ContainerizerDestroy(launch.ContainerId) { Grace = grace }, launch.Directory);

    public Task<CallResult> Update(ContainerizerLaunch launch, string resources) => Call(
        "update", ContainerizerUpdateCodec.Instance, new ContainerizerUpdate { ContainerId = launch.ContainerId, Resources = Resources.Parse(resources) }, launch.Directory);

    public Task<CallResult> Usage(ContainerizerLaunch launch) => Call("usage", ContainerizerUsageCodec.Instance, new ContainerizerUsage(launch.ContainerId), launch.Directory);

    public async Task<string[]> Containers() =>
        [.. (await Call<ContainerizerWait>("containers", null, null, null)).Message(ContainerizerContainersCodec.Instance).Containers.Select(id => id.Value)];

    public Task<CallResult> Recover() => Call<ContainerizerWait>("recover", null, null, null);

    /// <summary>What a person asks.</summary>
    public Task<CallResult> Ask(string words) => Call<ContainerizerWait>(words, null, null, null);

    /// <summary>A call that is left to itself. Its input stays open, as an agent leaves it.</summary>
    public Process Start<T>(string call, MessageCodec<T>? codec, T? message, string? sandbox)
    {
        var start = new ProcessStartInfo(
            TestProgram.StrictUmask[0], [.. TestProgram.StrictUmask.Skip(1), .. Words, .. flags, .. call.Split(' ')])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = sandbox ?? workDirectory,
        };
        start.Environment["MESOS_WORK_DIRECTORY"] = workDirectory;
        start.Environment["MESOS_LIBEXEC_DIRECTORY"] = workDirectory + "/libexec";
        start.Environment["MESOS_DIRECTORY"] = sandbox;
        start.Environment["MESOS_EXECUTOR_SOCKET"] = "executor.sock";
        start.Environment["DOCKER_CONFIG"] = workDirectory;
        foreach (var (name, value) in Variables) start.Environment[name] = value;
        var process = Process.Start(start)!;
        if (codec is null) return process;
        process.StandardInput.BaseStream.Write(HostFrame.Of(codec, message!));
        process.StandardInput.BaseStream.Flush();
        return process;
    }

    /// <summary>A call whose input is these bytes, and then closed.</summary>
    public async Task<CallResult> Call(string call, byte[] input)
    {
        using var process = Start<ContainerizerWait>(call, null, null, null);
        await process.StandardInput.BaseStream.WriteAsync(input);
        process.StandardInput.Close();
        return await Result(process);
    }

    public Process StartWait(ContainerizerLaunch launch) => Start("wait", ContainerizerWaitCodec.Instance, new ContainerizerWait(launch.ContainerId), launch.Directory);

    private async Task<CallResult> Call<T>(string call, MessageCodec<T>? codec, T? message, string? sandbox)
    {
        using var process = Start(call, codec, message, sandbox);
        return await Result(process);
    }

    private static async Task<CallResult> Result(Process process)
    {
        using var output = new MemoryStream();
        var errors = process.StandardError.ReadToEndAsync();
        await process.StandardOutput.BaseStream.CopyToAsync(output);
        await process.WaitForExitAsync();
        return new CallResult(process.ExitCode, output.ToArray(), await errors);
    }
}
