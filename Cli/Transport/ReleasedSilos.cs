using System.Net;
using MesosOrleans.Api;

namespace MesosOrleans.Cli.Transport;

/// <summary>Silos of version 0.1.0 send no <see cref="ApiHeaders.Refusal"/>, so their refusals are recognized by text.</summary>
internal static class ReleasedSilos
{
    public static string? RefusalOf(SiloAnswer answer) => answer.Status switch
    {
        HttpStatusCode.ServiceUnavailable when answer.Body.AsSpan().StartsWith("Too much waits"u8) => ApiHeaders.Busy,
        HttpStatusCode.ServiceUnavailable when answer.Body.AsSpan().StartsWith("the silo is starting"u8) => ApiHeaders.Starting,
        HttpStatusCode.BadRequest when answer.Body.AsSpan().StartsWith("Failed to "u8) => ApiHeaders.InvalidCall,
        _ => null,
    };
}
