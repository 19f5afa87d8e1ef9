using System.Net;
using MesosOrleans.Flags;
using MesosOrleans.Http;
using MesosOrleans.Libprocess;
using MesosOrleans.Protocol;

namespace MesosOrleans.Silo.Libprocess;

/// <summary>The master that libmesos programs see when they reach this silo. They drop messages from any other PID.</summary>
internal sealed class LibprocessMaster
{
    public const string Actor = "master";

    public LibprocessMaster(SiloFacts silo, FlagValues flags)
    {
        var shared = flags.Get(LibprocessFlags.Address);
        Pid = new Pid(Actor, shared ?? new IPEndPoint(IPAddress.Parse(silo.Ip), silo.Port));
        Info = new MasterInfo
        {
            Id = silo.Id,
            Ip = Pid.Endpoint.Address.ToString(),
            Port = Pid.Endpoint.Port,
            Pid = Pid.ToString(),
            Domain = silo.Domain,
            Hostname = shared?.Address.ToString() ?? silo.Hostname,
        };
    }

    public Pid Pid { get; }

    public MasterInfo Info { get; }
}
