using System.Collections.Concurrent;
using MesosOrleans.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.ExternalVolumes;

/// <summary>The storage that the plugins of all machines share. Each directory is a volume. It does not fence, as most do not.</summary>
internal sealed class FakeStorage(string folder)
{
    public string Folder => folder;

    /// <summary>Calls that break the specification, and second writers.</summary>
    public ConcurrentQueue<string> Faults { get; } = [];

    /// <summary>By target path.</summary>
    public ConcurrentDictionary<string, (string Volume, bool IsOnlyWriter)> Published { get; } = [];
}

/// <summary>A CSI plugin of one machine, which makes bind mounts. It fails and records each call that comes in a wrong order.</summary>
internal sealed class FakeCsiPlugin(FakeStorage storage, string socket) : IAsyncDisposable
{
    public const int NotFound = 5, FailedPrecondition = 9, Aborted = 10, Internal = 13;

    private readonly ConcurrentDictionary<string, string> _staged = [];
    private readonly ConcurrentDictionary<string, string> _published = [];
    private readonly ConcurrentDictionary<string, bool> _busy = [];
    private WebApplication? _server;

    /// <summary>Each call for a volume, with what it carried.</summary>
    public ConcurrentQueue<string> Calls { get; } = [];

    /// <summary>By method: what happens before the call. A result takes the place of the call.</summary>
    public ConcurrentDictionary<string, Func<Task<(int Status, string Error)?>>> Before { get; } = [];

    public bool HasMounts => !_staged.IsEmpty || !_published.IsEmpty;

    public async Task Start()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.ListenUnixSocket(socket, listen => listen.Protocols = HttpProtocols.Http2));
        _server = builder.Build();
        _server.Run(Answer);
        await _server.StartAsync();
    }

    public async Task Stop()
    {
        if (_server is null) return;

        await _server.StopAsync(new CancellationToken(canceled: true));
        await _server.DisposeAsync();
        _server = null;
        File.Delete(socket);
    }

    public void Fail(string method, int status, string error) => Before[method] = () => Task.FromResult<(int, string)?>((status, error));

    /// <summary>Ends all mounts, as the loss of power does.</summary>
    public async Task LosePower()
    {
        foreach (var path in _published.Keys.Concat(_staged.Values))
        {
            await Run("umount", "-l", path);
            storage.Published.TryRemove(path, out _);
        }

        _published.Clear();
        _staged.Clear();
    }

    public async ValueTask DisposeAsync()
    {
        await Stop();
        await LosePower();
    }

    public static async Task Run(params string[] command)
    {
        await using var program = TestProgram.StartCommand(command);
        Assert.True(await program.Exit() == 0, program.Output);
    }

    private async Task Answer(HttpContext http)
    {
        using var body = new MemoryStream();
        await http.Request.Body.CopyToAsync(body);
        var method = http.Request.Path.Value!.Split('/')[^1];
        if (http.Request.ContentType != "application/grpc" || http.Request.Headers.TE != "trailers") Fault($"{method} is not gRPC");

        // A node says that it stages, and a controller that it attaches.
        byte[] message = http.Request.Path.Value switch
        {
            "/csi.v1.Node/NodeGetCapabilities" => [10, 4, 10, 2, 8, 2, 10, 4, 10, 2, 8, 1],
            "/csi.v1.Controller/ControllerGetCapabilities" => [10, 4, 10, 2, 8, 2],
            _ => [],
        };
        var failure = message.Length > 0 ? null : await Serve(method, new(body.ToArray()[5..]));

        http.Response.ContentType = "application/grpc";
        if (failure is var (status, error))
        {
            http.Response.Headers["grpc-status"] = $"{status}";
            http.Response.Headers["grpc-message"] = Uri.EscapeDataString(error);
            return;
        }

        await http.Response.Body.WriteAsync((byte[])[0, 0, 0, 0, (byte)message.Length, .. message]);
        http.Response.AppendTrailer("grpc-status", "0");
    }

    private async Task<(int, string)?> Serve(string method, CsiRequest request)
    {
        var volume = request.Text(1);
        if (!_busy.TryAdd(volume, true)) return Fault($"{method} of {volume} came during another call");

        try
        {
            Calls.Enqueue($"{method} {volume}{DetailsOf(method, request)}");
            if (Before.TryGetValue(method, out var before) && await before() is { } instead) return instead;
            if (!Directory.Exists($"{storage.Folder}/{volume}")) return (NotFound, $"there is no volume {volume}");

            return await (method switch
            {
                "NodeStageVolume" => Stage(volume, request.Text(3)),
                "NodePublishVolume" => Publish(volume, request),
                "NodeUnpublishVolume" => Unpublish(request.Text(2)),
                "NodeUnstageVolume" => Unstage(volume, request.Text(2)),
                _ => Task.FromResult(Fault($"{method} is not for a volume that exists")),
            });
        }
        finally
        {
            _busy.TryRemove(volume, out _);
        }
    }

    private static string DetailsOf(string method, CsiRequest request)
    {
        return method switch
        {
            "NodeStageVolume" => $" {Describe(request.Message(4))} secrets[{request.Map(5)}] context[{request.Map(6)}]",
            "NodePublishVolume" =>
                $" {Describe(request.Message(5))} readonly={request.Number(6)} secrets[{request.Map(7)}] context[{request.Map(8)}]",
            _ => "",
        };

        static string Describe(CsiRequest capability)
        {
            var mount = capability.Message(2);
            return $"mode={capability.Message(3).Number(1)} fs[{string.Join(',', mount.Texts(1).Concat(mount.Texts(2)))}]";
        }
    }

    private (int, string)? Fault(string fault)
    {
        storage.Faults.Enqueue(fault);
        return (FailedPrecondition, fault);
    }

    private async Task<(int, string)?> Stage(string volume, string path)
    {
        if (_staged.TryGetValue(volume, out var known)) return known == path ? null : Fault($"{volume} is staged at another path");
        if (!Directory.Exists(path)) return Fault("the staging directory is missing");

        await Run("mount", "--bind", $"{storage.Folder}/{volume}", path);
        _staged[volume] = path;
        return null;
    }

    private async Task<(int, string)?> Publish(string volume, CsiRequest request)
    {
        const int MultiNodeMultiWriter = 5;
        var (staging, target) = (request.Text(3), request.Text(4));
        if (_staged.GetValueOrDefault(volume) != staging) return Fault($"{volume} is published before it is staged");
        if (_published.ContainsKey(target)) return null;
        if (Path.Exists(target) || !Directory.Exists(Path.GetDirectoryName(target))) return Fault("only the target's parent must exist");

        var isOnlyWriter = request.Number(6) == 0 && request.Message(5).Message(3).Number(1) != MultiNodeMultiWriter;
        if (isOnlyWriter && storage.Published.Values.Contains((volume, true))) return Fault($"{volume} gets a second writer");

        await Run("mount", "--bind", staging, Directory.CreateDirectory(target).FullName);
        _published[target] = volume;
        storage.Published[target] = (volume, isOnlyWriter);
        return null;
    }

    private async Task<(int, string)?> Unpublish(string target)
    {
        if (_published.ContainsKey(target)) await Run("umount", target);
        if (Directory.Exists(target)) Directory.Delete(target);
        _published.TryRemove(target, out _);
        storage.Published.TryRemove(target, out _);
        return null;
    }

    private async Task<(int, string)?> Unstage(string volume, string path)
    {
        if (_published.Values.Contains(volume)) return Fault($"{volume} is unstaged while it is published");
        if (!_staged.TryGetValue(volume, out var known)) return null;
        if (known != path) return Fault($"{volume} is staged at another path");

        await Run("umount", path);
        _staged.TryRemove(volume, out _);
        return null;
    }
}
