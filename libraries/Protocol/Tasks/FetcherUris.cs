using System.Collections.Immutable;
using System.Text;
using MesosOrleans.Protocol;
using MesosOrleans.Wire;

namespace MesosOrleans.AgentHost.Tasks;

/// <summary>
/// Passes URIs to <c>mesos-fetcher</c> as a CommandInfo in JSON. Mesos 0.19's <c>MESOS_EXECUTOR_URIS</c> cannot carry <c>cache</c>,
/// <c>output_file</c> or a space.
/// </summary>
internal static class FetcherUris
{
    public const string Variable = "MESOS_FETCHER_URIS";

    /// <summary>Returns an empty text if <c>MESOS_EXECUTOR_URIS</c> is enough. JSON is longer, and Linux limits a variable.</summary>
    public static string Format(ImmutableArray<CommandUri> uris) =>
        uris.Any(uri => uri.Cache == true || uri.OutputFile is not null || uri.Value.Contains(' ', StringComparison.Ordinal))
            ? Encoding.UTF8.GetString(CommandInfoCodec.Instance.ToJson(CommandInfo.None with { Uris = uris }, Dialect.V1))
            : "";

    public static ImmutableArray<CommandUri> Parse(string json) =>
        CommandInfoCodec.Instance.FromJson(Encoding.UTF8.GetBytes(json), Dialect.V1).Uris;
}
