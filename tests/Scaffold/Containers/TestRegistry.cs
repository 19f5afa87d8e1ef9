using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.Http.Headers;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Containers.Running;

/// <summary>Debian's docker-registry on loopback, with images of busybox. The images have no <c>/bin/sh</c>.</summary>
public sealed class TestRegistry : IAsyncLifetime
{
    private const string Oci = "application/vnd.oci.image.";

    private readonly TemporaryFolder _folder = new();
    private readonly HttpClient _http = new();
    private readonly ConcurrentQueue<Process> _servers = [];

    public static string ThisArchitecture => RuntimeInformation.ProcessArchitecture == Architecture.X64 ? "amd64" : "arm64";

    /// <summary>HOST:PORT of the server that asks for no login.</summary>
    public string Host { get; private set; } = "";

    /// <summary>The file from which the registry serves the gzip layer.</summary>
    public string LayerFile => Directory.GetDirectories(
        _folder.Path + "/data/docker/registry/v2/blobs", Digest(File.ReadAllBytes(Tar + ".gzip"))[7..], SearchOption.AllDirectories)[0]
        + "/data";

    private string Tar => _folder.Path + "/root.tar";

    public async ValueTask InitializeAsync()
    {
        RootFilesystem.Make(_folder.Path + "/root");
        File.Delete(_folder.Path + "/root/bin/sh");
        RootFilesystem.Pack(_folder.Path + "/root", Tar);
        using var packing = Process.Start("sh", ["-c", "for z in gzip zstd; do $z -1 < $0 > $0.$z; done", Tar]);
        await packing.WaitForExitAsync();
        Host = await Serve("");
    }

    /// <summary>Starts another server for the same images, with one more line of configuration.</summary>
    public async Task<string> Serve(string setting)
    {
        var host = $"127.0.0.1:{FreePorts.Next()}";
        var file = $"{_folder.Path}/{host}.yml";
        await File.WriteAllTextAsync(file, $$"""
            version: 0.1
            storage: { filesystem: { rootdirectory: "{{_folder.Path}}/data" } }
            http: { addr: "{{host}}" }
            {{setting}}
            """);
        var server = Process.Start("sh", ["-c", "exec docker-registry serve $0 > $0.log 2>&1", file]);
        _servers.Enqueue(server);
        await Eventually.Holds("the registry listens", () => server.HasExited || Log().Contains("listening on", StringComparison.Ordinal));
        Assert.False(server.HasExited, Log());
        return host;

        string Log() => File.Exists(file + ".log") ? File.ReadAllText(file + ".log") : "";
    }

    /// <summary>Pushes <c>app:TAG</c> with these members of an image's <c>config</c>, and returns its name.</summary>
    public async Task<string> Push(string tag, string config, string compression = "gzip")
    {
        await PushManifest(tag, config, compression, ThisArchitecture);
        return $"{Host}/app:{tag}";
    }

    /// <summary>Pushes an index of images that print their architecture.</summary>
    public async Task<string> PushIndex(string tag, params string[] architectures)
    {
        List<string> entries = [];
        foreach (var name in architectures)
        {
            var descriptor = await PushManifest(name, $""" "Cmd":["echo","{name}"] """, "gzip", name);
            entries.Add($$"""{{descriptor[..^1]}},"platform":{"os":"linux","architecture":"{{name}}"} }""");
        }

        await PutDocument(tag, "index.v1+json", $""" "manifests":[{string.Join(',', entries)}] """);
        return $"{Host}/app:{tag}";
    }

    public async Task<string> DigestOf(string tag)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"http://{Host}/v2/app/manifests/{tag}");
        request.Headers.Accept.Add(new(Oci + "manifest.v1+json"));
        using var answer = await _http.SendAsync(request);
        return Digest(await answer.Content.ReadAsByteArrayAsync());
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var server in _servers)
        {
            server.Kill();
            await server.WaitForExitAsync();
            server.Dispose();
        }

        _http.Dispose();
        _folder.Dispose();
    }

    private async Task<string> PushManifest(string tag, string config, string compression, string architecture)
    {
        var layer = await PutBlob("layer.v1.tar+" + compression, await File.ReadAllBytesAsync($"{Tar}.{compression}"));
        var document = await PutBlob("config.v1+json", Encoding.UTF8.GetBytes($$"""
            {"architecture":"{{architecture}}","os":"linux","config":{ {{config}} },
             "rootfs":{"type":"layers","diff_ids":["{{Digest(await File.ReadAllBytesAsync(Tar))}}"]} }
            """));
        return await PutDocument(tag, "manifest.v1+json", $""" "config":{document},"layers":[{layer}] """);
    }

    private Task<string> PutDocument(string tag, string type, string members) => Put(
        $"http://{Host}/v2/app/manifests/{tag}", type,
        Encoding.UTF8.GetBytes($$"""{"schemaVersion":2,"mediaType":"{{Oci + type}}",{{members}} }"""));

    private async Task<string> PutBlob(string type, byte[] content)
    {
        using var upload = await _http.PostAsync(new Uri($"http://{Host}/v2/app/blobs/uploads/"), null);
        return await Put($"{upload.Headers.Location!.OriginalString}&digest={Digest(content)}", type, content);
    }

    private async Task<string> Put(string url, string type, byte[] content)
    {
        using var body = new ByteArrayContent(content) { Headers = { ContentType = new MediaTypeHeaderValue(Oci + type) } };
        using var answer = await _http.PutAsync(new Uri(url), body);
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
        return $$"""{"mediaType":"{{Oci + type}}","size":{{content.Length}},"digest":"{{Digest(content)}}"}""";
    }

    private static string Digest(byte[] content) => "sha256:" + Convert.ToHexStringLower(SHA256.HashData(content));
}
