using System.Net;
using MesosOrleans.Authentication;
using MesosOrleans.Flags;
using MesosOrleans.Frameworks;
using MesosOrleans.Http;
using MesosOrleans.Libprocess;
using MesosOrleans.Protocol;
using MesosOrleans.Protocol.Libprocess;

namespace MesosOrleans.Silo.Libprocess;

internal sealed class PeerLinks(
    LibprocessTransport transport, AuthenticationSettings authentication, CredentialsSource credentials, SiloFacts silo, FlagValues flags,
    IClusterMembershipService membership) : IPeerLinks
{
    private readonly DriverEvents _events =
        new(silo.Scheme, masterMoves: flags.Get(ZooKeeperFlags.Url) is not null && flags.Get(LibprocessFlags.Address) is null);

    public long MembershipVersion => membership.CurrentSnapshot.Version.Value;

    public string? Validate(DriverState driver) => driver.Principal switch
    {
        _ when !transport.MayConnect(IPAddress.Parse(driver.Source), Pid.Parse(driver.Pid)) =>
            $"Silo {silo.Ip}:{silo.Port} may not connect to {driver.Pid}; give all silos the same --libprocess and --libprocess_networks",
        null when authentication.Frameworks => $"Framework at {driver.Pid} is not authenticated",
        { } principal when credentials.Find(principal) is null => $"Principal '{principal}' is no longer in --credentials",
        _ => null,
    };

    public IPeerLink Open(string pid)
    {
        var peer = Pid.Parse(pid);
        return new PeerLink(transport.Link(peer), peer, _events);
    }

    private sealed class PeerLink(Link link, Pid peer, DriverEvents events) : IPeerLink
    {
        public Task Connected => link.Connected;

        public Task<string?> Closed => link.Closed;

        public bool IsBehind => link.IsBehind;

        public void Send(string fromPid, string name, byte[] body) => link.Send(new Message(Pid.Parse(fromPid), peer.Id, name, body));

        public void SendRegistered(DriverRegistration registration) => link.Send(
            Pid.Parse(registration.Driver.MasterPid), peer,
            registration.IsReturning ? SchedulerMessages.FrameworkReregistered : SchedulerMessages.FrameworkRegistered,
            new(registration.Info.Id!.Value, MasterInfoMessage.Of(registration.Master, MesosRelease.OfApis)));

        public void Send(DriverState driver, FrameworkInfo framework, SchedulerEvent happening)
        {
            if (events.Of(happening, driver, framework) is var (name, body))
            {
                link.Send(new Message(Pid.Parse(driver.MasterPid), peer.Id, name, body));
            }
        }

        public void Dispose() => link.Dispose();
    }
}
