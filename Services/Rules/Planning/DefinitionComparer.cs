using System.Collections;
using System.Reflection;

namespace MesosOrleans.Services;

/// <summary>Compares definitions by value. Records alone would compare their arrays by reference.</summary>
internal static class DefinitionComparer
{
    /// <summary>True if the copies of one definition can serve as copies of the other.</summary>
    public static bool HasSameConfig(ServiceDefinition left, ServiceDefinition right) => AreEqual(Config(left), Config(right));

    /// <summary>Compares the fields whose change replaces no copy.</summary>
    public static bool HasSameScale(ServiceDefinition left, ServiceDefinition right) =>
        left.Instances == right.Instances && AreEqual(left.Live, right.Live);

    /// <summary>Leaves the sizes out. A definition that was rebuilt from an agent knows only where its volumes are mounted.</summary>
    public static bool HasSameVolumes(ServiceDefinition left, ServiceDefinition right) => left.IsRecovered || right.IsRecovered
        ? left.Volumes.Select(volume => volume.ContainerPath).SequenceEqual(right.Volumes.Select(volume => volume.ContainerPath))
        : left.Volumes.Select(WithoutSize).SequenceEqual(right.Volumes.Select(WithoutSize));

    public static bool HasSameConfig(Jobs.JobDefinition left, Jobs.JobDefinition right) =>
        AreEqual(left, right with { Version = left.Version, Principal = left.Principal });

    /// <summary>A new priority is no reason for a deployment to run the job.</summary>
    public static bool HasSameWork(Jobs.JobDefinition left, Jobs.JobDefinition right) =>
        HasSameConfig(left, right with { Priority = left.Priority, IsPreemptible = left.IsPreemptible });

    public static bool AreEqual(object? left, object? right) => Equals(left, right) || (left, right) switch
    {
        (null or string, _) or (_, null) => false,
        (IList these, IList those) => these.Count == those.Count && Enumerable.Range(0, these.Count).All(i => AreEqual(these[i], those[i])),
        (ValueType, _) => false,
        _ => left.GetType().GetProperties(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
            .All(property => !property.CanWrite || AreEqual(property.GetValue(left), property.GetValue(right))),
    };

    private static PersistentVolume WithoutSize(PersistentVolume volume) => volume with { Size = 0 };

    private static ServiceDefinition Config(ServiceDefinition service) => service with
    {
        Task = service.Task with
        {
            Env = [.. service.Task.Env.OrderBy(variable => variable.Name, StringComparer.Ordinal)],
            Labels = [.. service.Task.Labels.OrderBy(label => label.Key, StringComparer.Ordinal)],
        },
        Instances = 0,
        Live = LiveSettings.Default,
        Version = default,
        ConfigVersion = default,
        LastScalingAt = default,
        Principal = null,
    };
}
