using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Deployment;

public sealed class MovedBuildTests
{
    [Fact]
    public async Task A_built_silo_serves_its_web_files_without_the_folders_that_they_came_from()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "Mounts need root.");
        const string Hide = """mount -t tmpfs none "$0/Silo" && mount -t tmpfs none "$0/artifacts/obj" && exec "$@" """;
        await using var mesos = new Operator();
        var port = FreePorts.Next();
        await mesos.StartThrough(["unshare", "--mount", "sh", "-c", Hide, Repository.Root], $"silo --work_dir=silo --port={port}");
        using var http = new HttpClient(new SocketsHttpHandler { AutomaticDecompression = System.Net.DecompressionMethods.GZip });

        var style = await http.GetStringAsync(new Uri($"http://127.0.0.1:{port}/ui/site.css"));

        Assert.Equal(await File.ReadAllTextAsync($"{Repository.Root}/Silo/wwwroot/ui/site.css"), style);
        Assert.NotEmpty(await http.GetStringAsync(new Uri($"http://127.0.0.1:{port}/_content/MudBlazor/MudBlazor.min.js")));
        Assert.NotEmpty(await http.GetStringAsync(new Uri($"http://127.0.0.1:{port}/_framework/blazor.web.js")));
    }
}
