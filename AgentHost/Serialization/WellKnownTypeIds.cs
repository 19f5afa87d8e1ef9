using System.Net;
using Orleans.Serialization;
using Orleans.Serialization.Configuration;
using Orleans.Serialization.Invocation;

namespace MesosOrleans.AgentHost.Serialization;

/// <summary>Orleans's format names these types by their place in this list. A reader needs them even to skip an unknown field.</summary>
internal static class WellKnownTypeIds
{
    private static readonly Type[] Types =
    [
        typeof(void), typeof(int), typeof(string), typeof(bool), typeof(short),
        typeof(long), typeof(sbyte), typeof(uint), typeof(ushort), typeof(ulong),
        typeof(byte), typeof(float), typeof(double), typeof(decimal), typeof(char),
        typeof(Guid), typeof(DateTime), typeof(TimeSpan), typeof(DateTimeOffset), typeof(object),
        typeof(DotNetSerializableCodec), typeof(ExceptionCodec), typeof(byte[]), typeof(object[]), typeof(char[]),
        typeof(int[]), typeof(string[]), typeof(Type), typeof(DateOnly), typeof(TimeOnly),
        typeof(DayOfWeek), typeof(Uri), typeof(Version), typeof(IPAddress), typeof(IPEndPoint),
        typeof(ExceptionResponse), typeof(CompletedResponse), typeof(Int128), typeof(UInt128), typeof(Half),
    ];

    public static void AddTo(TypeManifestOptions manifest)
    {
        for (var id = 0u; id < Types.Length; id++)
        {
            manifest.WellKnownTypeIds.Add(id, Types[id]);
        }
    }
}
