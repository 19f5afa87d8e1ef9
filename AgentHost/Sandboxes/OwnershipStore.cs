using System.Runtime.CompilerServices;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.FileTrees;

namespace MesosOrleans.AgentHost.Sandboxes;

/// <summary>
/// Gives a directory with all that is in it to a user. Links are given themselves, not what they lead to. Who owns the tree already may change it meanwhile: each directory is opened, and what is in it is named from there, so that nothing
/// outside is ever reached.
/// </summary>
internal static class OwnershipStore
{
    /// <exception cref="IOException">The system refuses.</exception>
    public static void GiveAll(string directory, UserAccount account)
    {
        try
        {
            using var opened = DirectoryHandle.Open(directory, FileNative.NoFollow);
            GiveContent(opened, account);

            // The path may lead to the next container of this name by now, into which root is fetching.
            opened.SetOwner(RawName.Of("."), account.UserId, account.GroupId);
        }
        catch (Exception e) when (e is IOException or InsufficientExecutionStackException)
        {
            throw new IOException($"{directory} cannot be given to the user '{account.Name}': {e.Message}", e);
        }
    }

    private static void GiveContent(DirectoryHandle directory, UserAccount account)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        foreach (var name in directory.List())
        {
            using var child = directory.OpenDirectory(name);
            if (child is not null) GiveContent(child, account);
            directory.SetOwner(name, account.UserId, account.GroupId);
        }
    }
}
