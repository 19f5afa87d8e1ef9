using MesosOrleans.Authorization;

namespace MesosOrleans.Authentication;

/// <summary>The users and agents of a cluster from <c>mesos init</c>. They add to <c>--credentials</c> and <c>--acls</c>.</summary>
internal interface IUserDirectory
{
    TeamTable Teams { get; }

    Credential? Find(string principal);

    /// <summary>An agent's login of the former cluster key, which also works while that key is being replaced.</summary>
    Credential? FindFormer(string principal);

    /// <summary>Returns the same object until the given ACLs or the users change.</summary>
    Acls Extend(Acls given);
}
