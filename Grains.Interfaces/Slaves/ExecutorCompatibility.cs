using System.Collections.Immutable;
using System.Text.Json;
using MesosOrleans.Protocol;

namespace MesosOrleans.Slaves;

/// <summary>Whether two tasks that name the same executor mean the same one (rule 8.5, check 5): an executor that runs is not changed by a task that comes later.</summary>
public static partial class ExecutorCompatibility
{
    /// <summary>Null: they are the same in every field. Otherwise the first that differs, as <c>command.value: 'running' and not 'asked for'</c>.</summary>
    public static string? Difference(ExecutorInfo running, ExecutorInfo asked) => CompareMessages(running, asked);

    // ComparisonGenerator writes CompareMessages, which calls the methods below. A record's own equality would compare arrays by reference.
    private static string? InField<T>(string message, string field, T running, string? difference)
    {
        if (difference is null || (running is null && WasDropped($"{message}.{field}")))
        {
            return null;
        }

        var separator = difference[0] == '\'' ? ": " : ".";
        return JsonNamingPolicy.SnakeCaseLower.ConvertName(field) + separator + difference;
    }

    /// <summary>Version 0.1.0 dropped these fields, so an executor that it started lacks them though its framework sent them.</summary>
    private static bool WasDropped(string field) => field is "CommandUri.Cache" or "CommandUri.OutputFile"
        or "ContainerInfo.LinuxInfo" or "ContainerInfo.TtyInfo" or "DockerInfo.VolumeDriver" or "ContainerImage.Appc"
        or "ContainerImage.Cached" or "Volume.Image" or "Volume.Source";

    private static string? CompareItems<T>(ImmutableArray<T> some, ImmutableArray<T> others, Func<T, T, string?> compare)
    {
        var same = some.Length == others.Length;
        for (var i = 0; same && i < some.Length; i++)
        {
            same = compare(some[i], others[i]) is null;
        }

        return same ? null : Text(string.Join(' ', some), string.Join(' ', others));
    }

    private static string? CompareValues<T>(T one, T other) => EqualityComparer<T>.Default.Equals(one, other) ? null : Text(one, other);

    private static string Text(object? one, object? other) => $"'{one}' and not '{other}'";
}
