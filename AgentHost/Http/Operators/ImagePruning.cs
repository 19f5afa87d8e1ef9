using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Exec;
using MesosOrleans.Operators;
using MesosOrleans.Web;

namespace MesosOrleans.AgentHost.Http.Operators;

/// <summary>Serves <c>PRUNE_IMAGES</c>. An agent that runs no images has none to remove.</summary>
internal static class ImagePruning
{
    public static async Task Serve(HttpContext http, PruneImagesCall? call)
    {
        var excluded = call?.ExcludedImages ?? [];
        try
        {
            if (excluded.Any(image => image.Docker is not { Name.Length: > 0 }))
                throw new ContainerizerException("Each of 'excluded_images' needs the type DOCKER and a name");
            if (http.RequestServices.GetService<ExternalExec>() is { } containerizer)
                await containerizer.PruneImages(excluded.Select(image => image.Docker!.Name), http.RequestAborted);
        }
        catch (Exception e) when (e is ContainerizerException or ArgumentException)
        {
            await ApiCall.Refuse(http, StatusCodes.Status400BadRequest, e.Message);
        }
    }
}
