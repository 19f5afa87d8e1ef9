namespace MesosOrleans.Exec;

/// <summary>
/// The unused tickets of one agent. A ticket names a principal without showing its secret to the agent. An agent pass would not do,
/// because agents that share a secret can forge passes for each other.
/// </summary>
internal sealed class ExecTickets
{
    public const int CountMax = 1024;

    public static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(1);

    private readonly OrderedDictionary<string, (string Principal, DateTimeOffset Expiry)> _unused = [];

    public void Add(string ticket, string principal, DateTimeOffset now)
    {
        if (_unused.Count == CountMax)
        {
            // A principal that hoards tickets loses only its own.
            var largest = _unused.Values.CountBy(entry => entry.Principal).MaxBy(count => count.Value).Key;
            _unused.Remove(_unused.First(pair => pair.Value.Principal == largest).Key);
        }

        _unused.Add(ticket, (principal, now + Lifetime));
    }

    /// <summary>Returns the ticket's principal, or null if the ticket is unknown, used or expired.</summary>
    public string? Redeem(string ticket, DateTimeOffset now) =>
        _unused.Remove(ticket, out var entry) && now < entry.Expiry ? entry.Principal : null;
}
