namespace MesosOrleans.Hosting;

/// <summary>
/// The .NET settings with which <c>mesos local</c> starts its silo and agents (docs/internals/runtime.md, "Runtime settings"). They
/// use .NET's
/// older prefix, so a user's <c>DOTNET_*</c> variable overrides them, and an agent can keep them from its tasks.
/// </summary>
internal static class LocalRuntime
{
    public static IReadOnlyList<KeyValuePair<string, string>> Variables { get; } =
    [
        new("COMPlus_gcServer", "0"),
        new("COMPlus_EnableWriteXorExecute", "0"),
        // Hexadecimal: a method is optimized after 8,192 calls instead of 30.
        new("COMPlus_TC_CallCountThreshold", "2000"),
    ];
}
