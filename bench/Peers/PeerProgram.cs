using System.Diagnostics;

namespace MesosOrleans.Bench.Peers;

/// <summary>The command line of one side: <c>mesos</c> or <c>nomad</c>.</summary>
internal sealed class PeerProgram(string path)
{
    public Process Start(params string[] arguments) =>
        Process.Start(new ProcessStartInfo(path, arguments) { RedirectStandardOutput = true, RedirectStandardError = true })!;

    /// <summary>Runs a command to its end, and returns its standard output.</summary>
    public Task<string> Run(params string[] arguments) => Finish(Start(arguments));

    /// <summary>Waits for a started command, and returns the rest of its standard output.</summary>
    /// <exception cref="BenchException">The command failed.</exception>
    public async Task<string> Finish(Process process)
    {
        using (process)
        {
            var outputs = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
            await process.WaitForExitAsync();
            return process.ExitCode == 0 ? outputs[0] : throw new BenchException(
                $"{path} {process.StartInfo.ArgumentList[0]} failed with code {process.ExitCode}:\n{string.Concat(outputs).TrimEnd()}");
        }
    }
}
