using System.Collections.Immutable;
using MesosOrleans.Libprocess;
using MesosOrleans.Protocol;

namespace MesosOrleans.Silo.Libprocess;

/// <summary>What one message of a scheduler driver asks for.</summary>
internal abstract record DriverRequest
{
    private DriverRequest()
    {
    }

    public sealed record Register(FrameworkInfo Info, string[] SuppressedRoles, bool Force, bool IsLegacy) : DriverRequest;

    public sealed record InvalidRegistration(string Reason) : DriverRequest;

    public sealed record Submit(FrameworkId Framework, ImmutableArray<DriverCall> Calls) : DriverRequest;
}
