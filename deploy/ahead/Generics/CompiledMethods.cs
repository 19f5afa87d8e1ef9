using System.Diagnostics.Tracing;
using System.Reflection;

namespace MesosOrleans.Generics;

/// <summary>Adds a <see cref="MethodLine"/> to a file for each generic method that this process compiles while it runs.</summary>
/// <param name="path">The file.</param>
internal sealed class CompiledMethods(string path) : EventListener
{
    // Of .NET's event MethodLoadVerbose.
    private const int MethodLoaded = 143, HandleAt = 0, FlagsAt = 5;
    private const uint Dynamic = 1;
    private const EventKeywords Compiler = (EventKeywords)0x10;

    // The public way from a handle to its method asks for the declaring type, if that is generic.
    private static readonly FieldInfo InHandle = typeof(RuntimeMethodHandle).GetField("m_value", BindingFlags.NonPublic | BindingFlags.Instance)!;
    private static readonly MethodInfo MethodOf = typeof(object).GetType().GetMethod("GetMethodBase", BindingFlags.NonPublic | BindingFlags.Static, [typeof(object).GetType(), InHandle.FieldType])!;

    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name == "Microsoft-Windows-DotNETRuntime")
        {
            EnableEvents(eventSource, EventLevel.Verbose, Compiler);
        }
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        if (eventData is { EventId: MethodLoaded, Payload: { } payload } && ((uint)payload[FlagsAt]! & Dynamic) == 0
            && MethodOf.Invoke(null, [null, InHandle.GetValue(RuntimeMethodHandle.FromIntPtr((nint)(ulong)payload[HandleAt]!))]) is MethodBase method
            && (method.IsGenericMethod || method.DeclaringType is { IsGenericType: true }) && MethodLine.Of(method) is { } line)
        {
            File.AppendAllText(path, line + "\n");
        }
    }
}
