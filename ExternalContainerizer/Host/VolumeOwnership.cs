using System.Runtime.InteropServices;
using MesosOrleans.ExternalContainerizer.Plans;
using MesosOrleans.Launcher;

namespace MesosOrleans.ExternalContainerizer.Host;

/// <summary>Gives persistent volumes to the user of an image, whom the agent does not know.</summary>
internal static class VolumeOwnership
{
    private const uint SameGroup = uint.MaxValue;

    public static void Give(ContainerPlan plan, uint uid)
    {
        // The agent has given the volumes to a task that runs as a user of this machine.
        if (uid == 0 || plan.GainsNoPrivileges) return;
        foreach (var volume in plan.OwnedVolumes.Where(volume => FileOwner.Of(volume).Uid != uid))
        {
            if (Native.chown(volume, uid, SameGroup) != 0)
            {
                var reason = Marshal.GetLastPInvokeErrorMessage();
                throw new ContainerizerException($"a persistent volume cannot be given to the image's user (uid {uid}): {reason}");
            }
        }
    }
}
