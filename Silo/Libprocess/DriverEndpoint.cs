using MesosOrleans.Flags;
using MesosOrleans.Frameworks;
using MesosOrleans.Libprocess;
using MesosOrleans.Protocol.Libprocess;

namespace MesosOrleans.Silo.Libprocess;

/// <summary>Takes the messages of scheduler drivers. Their framework grains answer them, from whichever silo those run on.</summary>
internal sealed class DriverEndpoint(
    LibprocessTransport transport, LibprocessMaster master, PeerAuthentication peers, FlagValues flags, IGrainFactory grains,
    TimeProvider time)
{
    private readonly long _maxCallBytes = flags.Get(SiloFlags.MaxRequestBody);

    public void Map()
    {
        var forwarder = new DriverForwarder(transport, grains, time, Refuse);
        foreach (var name in DriverRequests.Names)
        {
            transport.Handle(LibprocessMaster.Actor, name, (sender, body) => Handle(forwarder, sender, name, body));
        }
    }

    private async ValueTask Handle(DriverForwarder forwarder, Sender sender, string name, ReadOnlyMemory<byte> body)
    {
        switch (DriverRequests.Read(name, body, _maxCallBytes))
        {
            case DriverRequest.Submit submit:
                if (MarathonHeartbeat.Answer(submit, time) is { } answer)
                {
                    transport.Send(master.Pid, sender.Pid, TaskMessages.StatusUpdate, answer);
                }

                // A heartbeat is forwarded too, so that a driver that is no longer registered gets its error.
                await forwarder.Forward(sender, submit, body.Length);
                break;
            case DriverRequest.Register register when await peers.PeerOf(sender).Register(RegistrationOf(sender, register)) is { } reason:
                Refuse(sender, reason);
                break;
            case DriverRequest.InvalidRegistration invalid:
                Refuse(sender, invalid.Reason);
                break;
        }
    }

    private void Refuse(Sender sender, string reason)
    {
        transport.Warn(sender.Source, $"the driver at {sender.Pid} is refused: {reason}");
        transport.Send(master.Pid, sender.Pid, SchedulerMessages.FrameworkError, new(reason));
    }

    private DriverRegistration RegistrationOf(Sender sender, DriverRequest.Register register)
    {
        var driver = new DriverState(sender.Pid.ToString(), sender.Source.ToString(), master.Info.Pid)
        {
            Principal = peers.Connections.Find(sender),
            IsLegacy = register.IsLegacy,
            SuppressedRoles = register.SuppressedRoles,
        };
        var isReturning = register is { Info.Id: not null, Force: false };
        return new(driver, register.Info, master.Info) { Force = register.Force, IsReturning = isReturning };
    }
}
