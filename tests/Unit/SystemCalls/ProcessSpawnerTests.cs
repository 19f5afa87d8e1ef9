using MesosOrleans.Launcher;
using MesosOrleans.Linux;
using MesosOrleans.Tests.Support;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace MesosOrleans.Tests.Unit.SystemCalls;

public sealed class ProcessSpawnerTests
{
    private const int NotFound = 2, BadDescriptor = 9, SigPipe = 13;

    [Fact]
    public void A_child_gets_the_given_name_variables_directory_and_descriptors()
    {
        using var folder = new TemporaryFolder();

        var output = OutputOf("/bin/sh", ["named", "-c", "echo $0 $A ${HOME-none}; pwd; readlink /proc/self/fd/0"], folder.Path);

        Assert.Equal($"named b=c none\n{folder.Path}\n/dev/null\n", output);
    }

    [Fact]
    public void Only_the_chosen_signals_are_blocked()
    {
        var output = OutputOf("/bin/grep", ["grep", "SigBlk", "/proc/self/status"], "/", Native.SigTerm);

        Assert.Equal("SigBlk:\t0000000000004000\n", output);
    }

    [Fact]
    public void A_child_does_not_inherit_that_the_runtime_ignores_SIGPIPE()
    {
        Assert.Equal(0, ProcessSpawner.Start("/bin/sh", ["sh", "-c", "kill -PIPE $$"], [], default, out var pid));

        Assert.Equal(SigPipe, ProcessSpawner.WaitFor(pid));
    }

    [Fact]
    public void The_PATH_is_searched_only_on_request()
    {
        Assert.Equal(NotFound, ProcessSpawner.Start("true", ["true"], [], default, out _));
        Assert.Equal(0, ProcessSpawner.Start("true", ["true"], [], new SpawnOptions { SearchesPath = true }, out var pid));
        Assert.Equal(0, ProcessSpawner.WaitFor(pid));
    }

    [Fact]
    public void A_missing_directory_or_descriptor_keeps_the_program_from_starting()
    {
        Assert.Equal(NotFound, ProcessSpawner.Start("/bin/true", ["true"], [], new SpawnOptions { Directory = "/no/such" }, out _));
        Assert.Equal(BadDescriptor, ProcessSpawner.Start("/bin/true", ["true"], [], new SpawnOptions { Descriptors = [-1] }, out _));
    }

    [Fact]
    public void A_text_that_the_kernel_would_cut_short_is_refused()
    {
        Assert.Throws<ArgumentException>(() => ProcessSpawner.Start("/bin/true", ["true", "a\0b"], [], default, out _));
        Assert.Throws<ArgumentException>(() => ProcessSpawner.Start("/bin/true", ["true"], [], new() { Directory = "/\0x" }, out _));
    }

    private static string OutputOf(string program, string[] argv, string directory, params int[] blocked)
    {
        var (read, write) = Descriptors.Pipe();
        using var reader = new StreamReader(new FileStream(new SafeFileHandle(read, ownsHandle: true), FileAccess.Read));
        var options = new SpawnOptions { Descriptors = [SpawnOptions.NullDevice, write], Directory = directory, BlockedSignals = blocked };
        var errno = ProcessSpawner.Start(program, argv, ["A=b=c", "PATH=/usr/bin:/bin"], options, out var pid);
        Native.close(write);
        Assert.Equal(0, errno);

        var output = reader.ReadToEnd();
        Assert.Equal(0, ProcessSpawner.WaitFor(pid));
        return output;
    }
}
