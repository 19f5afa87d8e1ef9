namespace MesosOrleans.AgentHost.Exec;

/// <summary>Decides which port of a task a forwarded connection may reach.</summary>
/// <param name="Declared">The task's TCP ports in the order of their declaration, as its network numbers them.</param>
/// <param name="Held">The machine's ports among the task's resources.</param>
/// <param name="HasOwnNetwork">The agent connects within the task's own network namespace.</param>
internal sealed record ForwardedPorts(IReadOnlyList<int> Declared, Func<int, bool> Held, bool HasOwnNetwork)
{
    /// <summary>A caller that names only its own port means the same number if the task has it, and else the task's first.</summary>
    public int Choose(int local) => Declared.Count == 0 || Declared.Contains(local) ? local : Declared[0];

    /// <summary>The agent's socket is root's, so on the machine's network it must not reach what trusts root or loopback.</summary>
    public string? Validate(int port)
    {
        if (port is < 1 or > ushort.MaxValue) return "The task declares no port; name one, as in 8080:80";
        if (HasOwnNetwork || Held(port)) return null;

        var own = Declared.Where(Held).ToList();
        return $"The task shares its machine's network, and port {port} is not its own; "
            + (own is [] ? "it has no port" : $"it has {string.Join(", ", own)}");
    }
}
