using MesosOrleans.ExternalContainerizer.Plans;

namespace MesosOrleans.ExternalContainerizer.Host;

/// <summary>
/// Remembers to whom a registry has given a stored image, in an empty file for each user. A task that is not root's gets a stored image
/// only after the registry has answered its user, or has answered without any login.
/// </summary>
/// <param name="prefix">Begins the paths of the files, in a directory that only the agent's user may enter.</param>
internal sealed class ImageAccess(string prefix)
{
    private const string Everybody = "public";

    public bool Allows(ContainerPlan plan) => plan.OwnerId == 0 || File.Exists(prefix + Everybody) || File.Exists(prefix + plan.OwnerId);

    public void Record(ContainerPlan plan, bool hasUsedLogin)
    {
        Directory.CreateDirectory(
            Path.GetDirectoryName(prefix)!, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        File.WriteAllBytes(hasUsedLogin ? prefix + plan.OwnerId : prefix + Everybody, []);
    }
}
