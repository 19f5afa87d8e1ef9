using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;

namespace MesosOrleans.Tests.Cluster;

/// <summary>A client of Orleans that writes other names into its messages than Orleans does, as a program can that speaks the protocol by itself.</summary>
internal sealed class ForgingClient : IAsyncDisposable
{
    private const int LengthBytes = sizeof(int), IdBytes = sizeof(uint) + sizeof(long);

    private readonly IHost _host;

    private ForgingClient(JsonNode gateways)
    {
        _host = new HostBuilder().UseOrleansClient(client => client
            .UseStaticClustering(IPEndPoint.Parse((string)gateways["gateways"]![0]!))
            .Configure<ClusterOptions>(cluster => (cluster.ClusterId, cluster.ServiceId) = ((string)gateways["cluster_id"]!, (string)gateways["service_id"]!))
            .Configure<ClientMessagingOptions>(messaging => messaging.ResponseTimeout = TimeSpan.FromSeconds(5))
            .Configure<ClientConnectionOptions>(connections => connections.ConfigureConnection(connection => connection.Use(next => one => Stand(one, next))))).Build();
        Client = _host.Services.GetRequiredService<IClusterClient>();
    }

    public IClusterClient Client { get; }

    /// <summary>The key of the client that it says it is; null: its own.</summary>
    public string? Sender { get; set; }

    /// <summary>The type of grain that its calls are for, whatever they were made for; null: what they were made for.</summary>
    public string? Target { get; set; }

    /// <param name="gateways">What <c>/master/gateways</c> answers.</param>
    public static async Task<ForgingClient> Connect(JsonNode gateways)
    {
        var client = new ForgingClient(gateways);
        await client._host.StartAsync();
        return client;
    }

    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync();
        _host.Dispose();
    }

    private async Task Stand(ConnectionContext connection, ConnectionDelegate next)
    {
        var (written, transport) = (new Pipe(), connection.Transport);
        connection.Transport = new Forged(transport.Input, written.Writer);
        var forging = Forge(written.Reader, transport.Output);
        try
        {
            await next(connection);
        }
        finally
        {
            connection.Transport = transport;
            await written.Writer.CompleteAsync();
            await forging;
        }
    }

    private async Task Forge(PipeReader from, PipeWriter to)
    {
        // The first thing has one length before it, all others two: of the head and of the body.
        for (var prefix = LengthBytes; ; prefix = 2 * LengthBytes)
        {
            var lengths = await from.ReadAtLeastAsync(prefix);
            if (lengths.Buffer.Length < prefix)
            {
                return;
            }

            var sizes = lengths.Buffer.Slice(0, prefix).ToArray();
            from.AdvanceTo(lengths.Buffer.GetPosition(prefix));
            var first = BinaryPrimitives.ReadInt32LittleEndian(sizes);
            var all = first + (prefix == LengthBytes ? 0 : BinaryPrimitives.ReadInt32LittleEndian(sizes.AsSpan(LengthBytes)));
            var message = await from.ReadAtLeastAsync(all);
            var bytes = message.Buffer.Slice(0, all).ToArray();
            from.AdvanceTo(message.Buffer.GetPosition(all));
            var head = prefix == LengthBytes ? bytes : Forge(bytes.AsSpan(0, first));
            BinaryPrimitives.WriteInt32LittleEndian(sizes, head.Length);
            await to.WriteAsync((byte[])[.. sizes, .. head, .. bytes.AsSpan(prefix == LengthBytes ? all : first)]);
        }
    }

    /// <summary>Flags and number, then three names: the sender's type and key, and the target's type.</summary>
    private byte[] Forge(ReadOnlySpan<byte> head)
    {
        var forged = new List<byte>(head[..IdBytes].ToArray());
        var rest = head[IdBytes..];
        foreach (var name in (string?[])[null, Sender, Target])
        {
            // None of these names is longer than 127 bytes; before its bytes stands its hash.
            var length = (rest[0] >> 1) + (rest[0] == 1 ? 0 : LengthBytes) + 1;
            if (name is null)
            {
                forged.AddRange(rest[..length]);
            }
            else
            {
                forged.Add((byte)((name.Length << 1) | 1));
                forged.AddRange(BitConverter.GetBytes(IdSpan.Create(name).GetHashCode()));
                forged.AddRange(Encoding.UTF8.GetBytes(name));
            }

            rest = rest[length..];
        }

        return [.. forged, .. rest];
    }

    private sealed record Forged(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
