using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using MesosOrleans.Connection;

namespace MesosOrleans.Cli.Doctor;

/// <summary>Whether each server of <c>--dns_forwarders</c> resolves names for this machine.</summary>
internal static class ForwarderChecks
{
    private const string Check = "dns forwarder";
    private const int HeaderBytes = 12, IdBytes = 2, Attempts = 3;

    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(1.5);

    /// <summary>A query after its ID. It asks with recursion for the root's name servers, which every resolver knows.</summary>
    private static ReadOnlySpan<byte> RootQuery => [1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 2, 0, 1];

    public static Task<Finding[]> Run(IPEndPoint[]? servers, CancellationToken cancel) =>
        Task.WhenAll((servers ?? []).Select(server => Probe(server, cancel)));

    private static async Task<Finding> Probe(IPEndPoint server, CancellationToken cancel)
    {
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            if (await Ask(server, cancel) is not { } answer) continue;

            return DnsAnswers.FindFailure(answer) is { } failure
                ? new(Check, Verdict.Warning, $"{server} {failure}", "let it resolve for this machine, or take it out of --dns_forwarders")
                : new(Check, Verdict.Good, $"{server} resolves names");
        }

        return new(Check, Verdict.Warning, $"{server} does not answer", "check the server and the firewall, or correct --dns_forwarders");
    }

    private static async Task<byte[]?> Ask(IPEndPoint server, CancellationToken cancel)
    {
        byte[] query = [.. RandomNumberGenerator.GetBytes(IdBytes), .. RootQuery];
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        timeout.CancelAfter(AttemptTimeout);
        try
        {
            using var client = new UdpClient(server.AddressFamily);
            client.Connect(server);
            await client.SendAsync(query, timeout.Token);
            var answer = (await client.ReceiveAsync(timeout.Token)).Buffer;
            return answer.Length >= HeaderBytes && answer.AsSpan().StartsWith(query.AsSpan(0, IdBytes)) ? answer : null;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException && !cancel.IsCancellationRequested)
        {
            return null;
        }
    }
}
