using System.Collections.Immutable;
using System.Text;
using MesosOrleans.Authentication;
using MesosOrleans.Libprocess;
using MesosOrleans.Protocol;
using MesosOrleans.Protocol.Libprocess;
using MesosOrleans.Wire;
using static MesosOrleans.Protocol.Libprocess.AuthenticationMessages;

namespace MesosOrleans.Silo.Libprocess;

/// <summary>Carries the CRAM-MD5 exchange of schedulers and agents to the <see cref="IPeerGrain"/> of their process.</summary>
internal sealed class PeerAuthentication(LibprocessTransport transport, LibprocessMaster master, IGrainFactory grains, TimeProvider time)
{
    /// <summary>A client starts again at once after an error.</summary>
    private static readonly TimeSpan ErrorDelay = TimeSpan.FromSeconds(1);

    public ConnectionPrincipals Connections { get; } = new();

    public void Map()
    {
        transport.Handle(LibprocessMaster.Actor, Authenticate, Begin);
        transport.Handle(LibprocessMaster.Actor, AuthenticationStart, (sender, start) => Step(sender, start.Mechanism, start.Data));
        transport.Handle(LibprocessMaster.Actor, AuthenticationStep, (sender, step) => Step(sender, null, step.Data));
    }

    public IPeerGrain PeerOf(Sender sender) => grains.GetGrain<IPeerGrain>($"{sender.Source}/{sender.Pid.Endpoint}");

    private async ValueTask Begin(Sender sender, AuthenticateMessage message)
    {
        var pid = Pid.ParseUnresolved(message.Pid) is { } named ? await transport.Resolve(sender.Source, named) : null;
        if (pid is null || !pid.Endpoint.Address.Equals(sender.Pid.Endpoint.Address))
        {
            throw new MessageException("'pid' must name an actor at the sender's IP address");
        }

        Connections.Begin(sender, pid);
        await PeerOf(sender).Authenticate(sender.Pid.ToString(), pid.ToString());
        transport.Send(master.Pid, sender.Pid, AuthenticationMechanisms, new() { Mechanisms = [CramMd5.Name] });
    }

    private async ValueTask Step(Sender sender, string? mechanism, ImmutableArray<byte> data)
    {
        switch (await PeerOf(sender).Step(sender.Pid.ToString(), mechanism, data))
        {
            case AuthenticationReply.Step step:
                transport.Send(master.Pid, sender.Pid, AuthenticationStep, new(step.Data));
                break;
            case AuthenticationReply.Completed:
                Connections.Complete(sender, CramMd5.PrincipalOf(Encoding.UTF8.GetString(data.AsSpan())));
                transport.Send(master.Pid, sender.Pid, AuthenticationCompleted, new UnreadMessage());
                break;
            case AuthenticationReply.Error error:
                await Task.Delay(ErrorDelay, time);
                transport.Send(master.Pid, sender.Pid, AuthenticationError, new(error.Message));
                break;
            default:
                transport.Send(master.Pid, sender.Pid, AuthenticationFailed, new UnreadMessage());
                break;
        }
    }
}
