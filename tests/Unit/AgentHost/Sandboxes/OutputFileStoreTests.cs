using System.Diagnostics;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.FileTrees;
using Xunit;

namespace MesosOrleans.Tests.Unit.AgentHost.Sandboxes;

/// <summary>What the agent opens and gives away in a sandbox, in which its task may have put anything.</summary>
public sealed class OutputFileStoreTests : IDisposable
{
    private readonly DirectoryInfo _sandbox = Directory.CreateTempSubdirectory("mesos-output-");
    private readonly DirectoryInfo _outside = Directory.CreateTempSubdirectory("mesos-outside-");

    private string Errors => Path.Combine(_sandbox.FullName, "stderr");

    private string Secret => Path.Combine(_outside.FullName, "secret");

    public void Dispose()
    {
        _sandbox.Delete(recursive: true);
        _outside.Delete(recursive: true);
    }

    [Fact]
    public void The_end_of_a_file_is_told_without_what_was_there_before()
    {
        File.WriteAllText(Errors, "before\nwhy\n");

        Assert.Equal("why\n", OutputFileStore.Tail(Errors, from: 7, bytesMax: 100));
        Assert.Equal("y\n", OutputFileStore.Tail(Errors, from: 0, bytesMax: 2));
        Assert.Null(OutputFileStore.Tail(Errors, from: 11, bytesMax: 100));
    }

    [Fact]
    public void What_is_appended_comes_behind_what_is_there()
    {
        foreach (var word in (string[])["one ", "two"])
        {
            using var stream = new FileStream(OutputFileStore.Append(Errors)!, FileAccess.Write);
            stream.Write(System.Text.Encoding.UTF8.GetBytes(word));
        }

        Assert.Equal("one two", File.ReadAllText(Errors));
    }

    [Theory]
    [InlineData("ln", "-s")]
    [InlineData("ln", "")]
    [InlineData("mkfifo", null)]
    public void In_place_of_the_file_nothing_else_is_opened(string program, string? option)
    {
        File.WriteAllText(Secret, "secret");
        string[] arguments = option is null ? [Errors] : [.. option.Split(' ', StringSplitOptions.RemoveEmptyEntries), Secret, Errors];
        Process.Start(program, arguments).WaitForExit();

        Assert.Null(OutputFileStore.Tail(Errors, from: 0, bytesMax: 100));
        Assert.Null(OutputFileStore.Append(Errors));
        Assert.Equal("secret", File.ReadAllText(Secret));
    }

    [Fact]
    public void Who_is_given_a_sandbox_is_not_given_what_its_links_lead_to()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "giving files away needs root");
        File.WriteAllText(Secret, "secret");
        var inner = _sandbox.CreateSubdirectory("a/b");
        File.WriteAllText(Path.Combine(inner.FullName, "own"), "");
        File.CreateSymbolicLink(Errors, Secret);
        Directory.CreateSymbolicLink(Path.Combine(inner.FullName, "out"), _outside.FullName);
        var nobody = UserAccountClient.Find("nobody")!;

        OwnershipStore.GiveAll(_sandbox.FullName, nobody);

        Assert.All(
            [_sandbox.FullName, Errors, inner.FullName, Path.Combine(inner.FullName, "own"), Path.Combine(inner.FullName, "out")],
            path => Assert.Equal(nobody.UserId, FileStatusStore.Of(path)?.UserId));
        Assert.All([_outside.FullName, Secret], path => Assert.Equal(0u, FileStatusStore.Of(path)?.UserId));
    }
}
