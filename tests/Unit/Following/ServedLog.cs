using System.Text;
using MesosOrleans.AgentHost.Http;
using MesosOrleans.Following;
using MesosOrleans.Http;
using MesosOrleans.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Xunit;

namespace MesosOrleans.Tests.Unit.Following;

/// <summary>A task's log behind the agent's real file endpoint.</summary>
public abstract class ServedLog : IAsyncLifetime
{
    private const string Runs = "/slaves/S/frameworks/F/executors/E/runs";

    private readonly TemporaryFolder _work = new();
    private readonly HttpClient _http = new();
    private readonly WebApplication _app;

    protected ServedLog()
    {
        StartRun("R1");
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        _app = builder.Build();
        _app.Urls.Add("http://127.0.0.1:0");
        _app.MapFiles(new AttachedFiles("/slave/log", null, _work.Path));
    }

    protected static CancellationToken Cancel => TestContext.Current.CancellationToken;

    /// <summary>The newest file of the latest run.</summary>
    protected string Stdout => $"{_work.Path}{Runs}/latest/stdout";

    protected bool IsAgentAway { get; set; }

    private protected AgentLog Log { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        await _app.StartAsync(Cancel);
        var agents = new AgentHttpClient(_http, "http", "no such file");
        Log = new(agents, new Uri(_app.Urls.Single()).Authority, $"{Runs}/latest/stdout", FindPass);

        Task<string?> FindPass(CancellationToken cancel) =>
            IsAgentAway ? throw new IOException("the agent does not answer") : Task.FromResult<string?>(null);
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await _app.DisposeAsync();
        _work.Dispose();
        GC.SuppressFinalize(this);
    }

    protected void Append(string text) => Append(Encoding.UTF8.GetBytes(text));

    protected void Append(byte[] bytes) => File.AppendAllBytes(Stdout, bytes);

    /// <summary>Keeps two rotated files, and starts an empty one.</summary>
    protected void Rotate()
    {
        if (File.Exists(Stdout + ".1"))
        {
            File.Move(Stdout + ".1", Stdout + ".2", overwrite: true);
        }

        File.Move(Stdout, Stdout + ".1");
        Append("");
    }

    /// <summary>Points <c>latest</c> to a new sandbox, as the agent does when an executor starts again.</summary>
    protected void StartRun(string run)
    {
        Directory.CreateDirectory($"{_work.Path}{Runs}/{run}");
        File.Delete($"{_work.Path}{Runs}/latest");
        File.CreateSymbolicLink($"{_work.Path}{Runs}/latest", run);
    }
}
