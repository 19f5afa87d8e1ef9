namespace MesosOrleans.Tests.Support;

/// <summary>
/// The agent as a release ships it. <c>./test</c> without a filter compiles it first, and every test that starts <c>AgentHost</c> then gets
/// it. Tests that go through the command line, as <c>./run</c> does, get the managed agent.
/// </summary>
public static class NativeAgent
{
    private static readonly string Program = Path.Combine(Repository.Root, "artifacts/bin/AgentHost/native/mesos-agent");
    private static readonly Lazy<Task<string>> Compiled = new(Compile);

    /// <summary>Null in a run with a filter, which does not wait for the compiler unless a test needs it.</summary>
    public static string? Prepared => Environment.GetEnvironmentVariable("TEST_NATIVE_AGENT") == "1" ? Program : null;

    /// <summary>Returns the path of the program.</summary>
    public static async Task<string> Build() => Prepared ?? await Compiled.Value;

    private static async Task<string> Compile()
    {
        await using var build = TestProgram.StartCommand([Path.Combine(Repository.Root, "tests/Scaffold/build-native-agent.sh")]);
        var code = await build.Exit(TimeSpan.FromMinutes(20));
        return code == 0 ? Program : throw new InvalidOperationException($"the native agent does not compile\n{build.Output}");
    }
}
