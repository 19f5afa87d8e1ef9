using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;

namespace MesosOrleans.Libprocess;

/// <summary>Gives grains links from their own silo to libmesos programs.</summary>
internal interface IPeerLinks
{
    /// <summary>Changes when a silo joins or leaves, which is when the messages of peers get lost.</summary>
    long MembershipVersion { get; }

    /// <summary>Returns why this silo's flags and credentials do not admit the driver, or null.</summary>
    string? Validate(DriverState driver);

    IPeerLink Open(string pid);
}

/// <summary>A connection to a libmesos program. Sending never waits, and disposing first sends what is queued.</summary>
internal interface IPeerLink : IDisposable
{
    Task Connected { get; }

    /// <summary>Completes with the reason when the link breaks, or with null when it is disposed.</summary>
    Task<string?> Closed { get; }

    bool IsBehind { get; }

    void Send(string fromPid, string name, byte[] body);

    void SendRegistered(DriverRegistration registration);

    void Send(DriverState driver, FrameworkInfo framework, SchedulerEvent happening);
}
