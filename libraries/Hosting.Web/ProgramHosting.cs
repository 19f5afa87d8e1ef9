namespace MesosOrleans.Web;

/// <summary>What silo and agent are built on.</summary>
internal static class ProgramHosting
{
    /// <summary>
    /// To notice a change of <c>appsettings.json</c>, ASP.NET would watch every directory below the current one: all sandboxes, or under systemd the whole machine. Flags are read once, at the start.
    /// </summary>
    private const string WatchNoFiles = "--hostBuilder:reloadConfigOnChange=false";

    /// <param name="webRoot">Where the files of the web UI lie; null: the program has none.</param>
    public static WebApplicationBuilder CreateBuilder(string? webRoot = null) =>
        WebApplication.CreateSlimBuilder(new WebApplicationOptions { Args = [WatchNoFiles], WebRootPath = webRoot });
}
