using System.Text.Json;
using MesosOrleans.Cli.Cluster;
using MesosOrleans.Cli.Transport;
using MesosOrleans.Connection;
using MesosOrleans.Flags;

namespace MesosOrleans.Cli.Tasks;

/// <summary>The Unix user of what <c>mesos execute</c> and <c>mesos batch</c> run without an image.</summary>
internal static class OwnUser
{
    private const string Nobody = "nobody";

    /// <summary>Returns <c>--user</c>, or else the caller. Root gets the cluster's default, so that root is never implied.</summary>
    public static async Task<string> Find(FlagValues values, MasterHttp master, CancellationToken cancel)
    {
        if (values.Get(ExecuteFlags.User) is { } given) return given;
        if (!Environment.IsPrivilegedProcess) return Environment.UserName;

        try
        {
            var document = await master.Json("master/flags", cancel);
            var hasDefault = document.GetProperty("flags").TryGetProperty(SiloFlags.DefaultUser.Name, out var user);
            return hasDefault && user.ValueKind == JsonValueKind.String ? user.GetString()! : Nobody;
        }
        catch (Exception e) when (e is SiloException or MasterUnreachableException)
        {
            // The caller may not read the flags. The subscription meets any other problem again, and reports it.
            return Nobody;
        }
    }
}
