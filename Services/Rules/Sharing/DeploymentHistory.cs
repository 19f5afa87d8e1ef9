namespace MesosOrleans.Services;

/// <summary>Bounds the ended deployments. The principal that has the most loses its oldest, so a busy team erases only its own.</summary>
internal sealed class DeploymentHistory
{
    private const int Capacity = 1000;

    /// <summary>A deployment counts once more for each so many services.</summary>
    private const int ActionsPerEntry = 100;

    private readonly Dictionary<string, Queue<(string Id, int Weight)>> _ended = [];
    private readonly Dictionary<string, int> _weights = [];

    public void Add(Deployment deployment)
    {
        var (principal, weight) = (deployment.Principal ?? "", Math.Min(1 + (deployment.Actions.Length / ActionsPerEntry), Capacity / 4));
        _ended.TryAdd(principal, new());
        _ended[principal].Enqueue((deployment.Id, weight));
        _weights[principal] = _weights.GetValueOrDefault(principal) + weight;
    }

    /// <summary>Returns the ID of a deployment to forget, or null if all fit.</summary>
    public string? Evict()
    {
        if (_weights.Values.Sum() <= Capacity)
        {
            return null;
        }

        var principal = _weights.MaxBy(pair => pair.Value).Key;
        var (id, weight) = _ended[principal].Dequeue();
        _weights[principal] -= weight;
        return id;
    }
}
