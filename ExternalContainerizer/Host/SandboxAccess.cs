using MesosOrleans.FileTrees;

namespace MesosOrleans.ExternalContainerizer.Host;

/// <summary>Lets the user of an image, whom this machine need not know, into a sandbox that is its owner's alone.</summary>
internal static class SandboxAccess
{
    /// <summary>Nothing is changed for root and for the owner. The owner stays: the agent judges by it who may read the sandbox.</summary>
    /// <exception cref="ContainerizerException">The file system has no access control lists.</exception>
    public static void Admit(string directory, uint uid, params uint[] readers)
    {
        if (readers is [] && (uid == 0 || FileOwner.Of(directory).Uid == uid)) return;
        try
        {
            AccessControlList.Admit(directory, uid, AccessControlList.All, readers);
        }
        catch (IOException e)
        {
            throw new ContainerizerException($"{directory}: cannot grant access to the image's user (uid {uid}): "
                + $"{e.Message}; put --work_dir on a file system with access control lists", e);
        }
    }
}
