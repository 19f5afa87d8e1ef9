using MesosOrleans.AgentHost.Fetcher;
using Xunit;

namespace MesosOrleans.Tests.Agent.Fetcher;

public sealed class ReclaimedSandboxTests : FetchScene
{
    [Fact]
    public async Task A_user_cannot_fetch_the_agents_environment()
    {
        var settings = new FetchSettings { Environment = new FetchSettings().Environment.Add("CLOUD_KEY", "1") };

        var refusal = await Assert.ThrowsAsync<FetchException>(() => Fetch(settings, Nobody, "/proc/self/environ"));

        Assert.Contains("only root's task can fetch from /proc", refusal.Message, StringComparison.Ordinal);
        Assert.False(File.Exists($"{Sandbox}/environ"));
    }

    [Fact]
    public async Task The_fetcher_writes_through_no_link_in_place_of_an_output_file()
    {
        File.CreateSymbolicLink($"{Sandbox}/stderr", $"{Folder}/profile");

        var refusal = await Assert.ThrowsAsync<FetchException>(() => Fetch(new FetchSettings(), Nobody, "x'; id #"));

        Assert.Contains("not a regular file", refusal.Message, StringComparison.Ordinal);
        Assert.False(File.Exists($"{Folder}/profile"));
    }

    [Fact]
    public async Task A_user_who_owns_the_sandbox_already_cannot_change_it_during_a_download()
    {
        Directory.CreateDirectory($"{Folder}/bin");
        await File.WriteAllTextAsync($"{Folder}/bin/hadoop", $"#!/bin/sh\nstat -c '%U %a' {Sandbox} > \"$4\"\n", Cancel);
        Shell($"chmod 755 {Folder}/bin/hadoop; chown nobody {Sandbox}; chmod 777 {Sandbox}");

        await Fetch(new FetchSettings { HadoopHome = Folder }, Nobody, "hdfs://name/seen");

        Assert.Equal("root 700\n", await File.ReadAllTextAsync($"{Sandbox}/seen", Cancel));
        Shell($"[ \"$(stat -c '%U %a' {Sandbox})\" = 'nobody 777' ]");
    }
}
