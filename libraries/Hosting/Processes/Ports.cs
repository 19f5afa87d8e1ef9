using System.Net;

namespace MesosOrleans.Hosting;

/// <summary>Finds out about ports before anything is started, so that a taken one is a clear message and not a half-started process.</summary>
public static class Ports
{
    /// <summary>The ports to use: those given, and a free one for each 0. All are free at the time of the call and different from each other.</summary>
    /// <remarks>Another process may be given one of them afterwards; <see cref="PortReservation"/> prevents that.</remarks>
    /// <param name="address">Where they will be bound.</param>
    /// <param name="wanted">The flag that each comes from, and its value.</param>
    /// <exception cref="PortInUseException">One of them is taken, or the address is not one of this machine.</exception>
    public static int[] Claim(IPAddress address, params ReadOnlySpan<(string Flag, int Port)> wanted)
    {
        using var reservation = new PortReservation(address, wanted);
        return [.. reservation.Ports];
    }
}

/// <summary>A port cannot be bound; the message is for the operator.</summary>
public sealed class PortInUseException(string message) : Exception(message);
