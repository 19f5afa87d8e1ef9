using MesosOrleans.Frameworks;
using MesosOrleans.Http;
using MesosOrleans.Http.Later;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;
using MesosOrleans.Web;

namespace MesosOrleans.Silo.Http;

/// <summary>
/// Hands a document that goes out while it is made its frameworks, page by page, so that neither is in memory as a whole; after each page who schedules has its turn, since a reader that is fast would otherwise keep a
/// processor busy for as long as the document is.
/// </summary>
internal sealed class PagedFrameworks(ClusterReader cluster, TimeProvider time, JsonBody body, CancellationToken cancelled)
{
    private static readonly TimeSpan Rest = TimeSpan.FromMilliseconds(1);

    public Task<ILookup<FrameworkId?, PlacedExecutor>> Executors(ClusterHead head) => cluster.ReadExecutors(head, cancelled);

    /// <summary>Those that have ended.</summary>
    public async Task Completed(RegistryView? registry, IFrameworkWriter writer)
    {
        foreach (var ended in registry?.Completed ?? [])
        {
            foreach (var page in FrameworkPages.Of(ended, FrameworkPages.HeldBy(ended)))
            {
                writer.Write(page);
                await body.Flush();
            }

            writer.End();
        }
    }

    /// <summary>Those that live.</summary>
    public async Task Live(RegistryView? registry, IFrameworkWriter writer)
    {
        foreach (var id in registry?.Frameworks ?? [])
        {
            await foreach (var page in cluster.Pages(id).WithCancellation(cancelled))
            {
                writer.Write(page);
                await body.Flush();
                if (page.Tasks.Length == FrameworkPages.PageSize)
                {
                    await Pause();
                }
            }

            writer.End();
        }
    }

    /// <summary>Writes many small things, as slaves.</summary>
    public async Task Each<T>(IEnumerable<T> things, Action<T> write)
    {
        var written = 0;
        foreach (var thing in things)
        {
            write(thing);
            await body.Flush();
            if (++written % FrameworkPages.PageSize == 0)
            {
                await Pause();
            }
        }
    }

    private Task Pause() => Task.Delay(Rest, time, cancelled);
}
