namespace MesosOrleans.Authorization;

/// <summary>Makes a rule about <c>/files/read.json</c> hold for <c>/files/read</c> too, and the other way round.</summary>
internal static class EndpointAliases
{
    private const string Suffix = ".json";

    /// <summary>The spelling of the path that the first applicable <c>get_endpoints</c> rule uses.</summary>
    public static string? Resolve(Acls acls, string? principal, string? path)
    {
        if (path is null || !path.StartsWith("/files/", StringComparison.Ordinal))
        {
            return path;
        }

        var alias = path.EndsWith(Suffix, StringComparison.Ordinal) ? path[..^Suffix.Length] : path + Suffix;
        var subject = principal is null ? Entity.Any : Entity.Some(principal);
        return acls.Rules.GetValueOrDefault(AclAction.GetEndpoints, [])
            .Where(acl => acl.Subjects[0].Matches(subject))
            .SelectMany(acl => new[] { path, alias }.Where(spelling => acl.Object.Matches(Entity.Some(spelling))))
            .FirstOrDefault(path);
    }
}
