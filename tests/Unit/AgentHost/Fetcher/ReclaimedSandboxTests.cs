using MesosOrleans.AgentHost.Fetcher;
using Xunit;

namespace MesosOrleans.Tests.Unit.AgentHost.Fetcher;

public sealed class ReclaimedSandboxTests : FetchScene
{
    [Fact]
    public async Task A_user_who_owns_the_sandbox_already_cannot_change_it_during_a_download()
    {
        Directory.CreateDirectory($"{Folder}/bin");
        await File.WriteAllTextAsync($"{Folder}/bin/hadoop", "#!/bin/sh\nstat -c '%U %a' . > \"$4\"\n", Cancel);
        Shell($"chmod 755 {Folder}/bin/hadoop; chown nobody {Sandbox}; chmod 777 {Sandbox}");

        await Fetch(new FetchSettings { HadoopHome = Folder }, Nobody, "hdfs://name/seen");

        Assert.Equal("root 700\n", await File.ReadAllTextAsync($"{Sandbox}/seen", Cancel));
        Shell($"[ \"$(stat -c '%U %a' {Sandbox})\" = 'nobody 777' ]");
    }
}
