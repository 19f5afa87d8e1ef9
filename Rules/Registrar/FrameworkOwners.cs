using MesosOrleans.Protocol;

namespace MesosOrleans.Registrar;

/// <summary>Whose frameworks are there, so that one principal has no more than so many at once.</summary>
/// <param name="most">Of one principal.</param>
/// <param name="known">Those that there are already.</param>
public sealed class FrameworkOwners(int most, IReadOnlyDictionary<FrameworkId, string> known)
{
    private readonly Dictionary<FrameworkId, string> _owners = new(known);

    /// <summary>Null: the principal has one more. Otherwise why not.</summary>
    /// <param name="framework">Which.</param>
    /// <param name="principal">Null: nobody was authenticated, and nothing is counted.</param>
    public string? Add(FrameworkId framework, string? principal)
    {
        if (principal is null)
        {
            return null;
        }

        if (_owners.Values.Count(owner => owner == principal) >= most)
        {
            return $"principal {principal} has {most} frameworks, as many as --max_open_per_client allows: end some first";
        }

        _owners.Add(framework, principal);
        return null;
    }

    /// <summary>It has ended.</summary>
    public void Remove(FrameworkId framework) => _owners.Remove(framework);
}
