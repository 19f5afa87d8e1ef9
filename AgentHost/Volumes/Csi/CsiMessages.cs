using System.Security.Cryptography;
using MesosOrleans.Protocol;
using MesosOrleans.Wire;

namespace MesosOrleans.AgentHost.Volumes.Csi;

/// <summary>A volume as a task describes it, with the values of its secrets. It is not a record, so that nothing prints those.</summary>
internal sealed class CsiOrder(CsiProvisioning volume, Func<SecretReference, string> reveal)
{
    public CsiProvisioning Volume => volume;

    public CsiContextEntry[] StageSecrets { get; } = Reveal(volume.NodeStageSecrets, reveal);

    public CsiContextEntry[] PublishSecrets { get; } = Reveal(volume.NodePublishSecrets, reveal);

    /// <summary>Stands for all that the plugin is told when it stages the volume. The salt keeps equal secrets from showing.</summary>
    public string StageDigest(Guid salt) => Digest(salt, []);

    /// <summary>As <see cref="StageDigest"/>, for the staging and the publication.</summary>
    public string WholeDigest(Guid salt) => Digest(salt, PublishSecrets);

    /// <summary>Plugins often quote their whole mount command in an error.</summary>
    public string Redact(string error)
    {
        var flags = volume.VolumeCapability.Mount!.MountFlags.SelectMany(flag => flag.Split(','));
        var values = StageSecrets.Concat(PublishSecrets).SelectMany(secret => FormsOf(secret.Value.Trim()));

        // A flag without a value, such as 'ro', is no secret and occurs in ordinary words.
        var hidden = values.Concat(flags.Where(flag => flag.Contains('=', StringComparison.Ordinal))).Where(text => text.Length > 0);
        foreach (var text in hidden.OrderByDescending(text => text.Length))
            error = error.Replace(text, "(hidden)", StringComparison.Ordinal);

        return error;
    }

    /// <summary>A plugin may quote a secret in any notation, and all of those leave its letters and digits as they are.</summary>
    private static IEnumerable<string> FormsOf(string secret)
    {
        const int MinWordLength = 4;
        var words = secret.Split([.. secret.Where(letter => !char.IsAsciiLetterOrDigit(letter)).Append(' ').Distinct()]);
        var quoted = secret.Replace(@"\", @"\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal);
        return [secret, quoted, Uri.EscapeDataString(secret), .. words.Where(word => word.Length >= MinWordLength)];
    }

    private static CsiContextEntry[] Reveal(IEnumerable<CsiSecret> secrets, Func<SecretReference, string> reveal) =>
        [.. secrets.Select(secret => new CsiContextEntry(secret.Key, reveal(secret.Value.Reference!)))];

    /// <summary>Leaves the access mode out, because the claims decide which modes go together.</summary>
    private string Digest(Guid salt, CsiContextEntry[] publishSecrets)
    {
        using var writer = new ProtobufWriter(Dialect.V1);
        var mount = volume.VolumeCapability.Mount!;
        writer.String(1, mount.FsType ?? "");
        foreach (var flag in mount.MountFlags) writer.String(2, flag);
        CsiMessages.WriteMap(writer, 3, Sorted(volume.VolumeContext));
        CsiMessages.WriteMap(writer, 4, Sorted(StageSecrets));
        CsiMessages.WriteMap(writer, 5, Sorted(publishSecrets));
        return Convert.ToHexStringLower(HMACSHA256.HashData(salt.ToByteArray(), writer.Written.ToArray()));

        static IEnumerable<CsiContextEntry> Sorted(IEnumerable<CsiContextEntry> map) => map.OrderBy(one => one.Key, StringComparer.Ordinal);
    }
}

/// <summary>Writes and reads the messages of CSI 1.x. The numbers are those of <c>csi.proto</c>.</summary>
internal static class CsiMessages
{
    /// <summary>A node's capability.</summary>
    public const int StageUnstageVolume = 1;

    /// <summary>A controller's capability.</summary>
    public const int PublishUnpublishVolume = 2;

    public static byte[] Stage(CsiOrder order, string staging)
    {
        using var writer = new ProtobufWriter(Dialect.V1);
        writer.String(1, order.Volume.VolumeId);
        writer.String(3, staging);
        WriteCapability(writer, 4, order.Volume.VolumeCapability);
        WriteMap(writer, 5, order.StageSecrets);
        WriteMap(writer, 6, order.Volume.VolumeContext);
        return writer.Written.ToArray();
    }

    public static byte[] Publish(CsiOrder order, string? staging, string target, bool isReadOnly)
    {
        using var writer = new ProtobufWriter(Dialect.V1);
        writer.String(1, order.Volume.VolumeId);
        if (staging is not null) writer.String(3, staging);
        writer.String(4, target);
        WriteCapability(writer, 5, order.Volume.VolumeCapability);
        writer.Bool(6, isReadOnly);
        WriteMap(writer, 7, order.PublishSecrets);
        WriteMap(writer, 8, order.Volume.VolumeContext);
        return writer.Written.ToArray();
    }

    /// <summary>The requests to unpublish and to unstage have the same fields.</summary>
    public static byte[] Undo(string volumeId, string path)
    {
        using var writer = new ProtobufWriter(Dialect.V1);
        writer.String(1, volumeId);
        writer.String(2, path);
        return writer.Written.ToArray();
    }

    /// <summary>Reads <c>capabilities.rpc.type</c> from the answer of a node or a controller.</summary>
    /// <exception cref="MessageException">The answer is malformed.</exception>
    public static bool HasCapability(byte[] answer, int type) => Contains(new ProtobufReader(answer, Dialect.V1), type, depth: 2);

    public static void WriteMap(ProtobufWriter writer, int number, IEnumerable<CsiContextEntry> entries)
    {
        foreach (var (key, value) in entries)
        {
            var entry = writer.Begin(number);
            writer.String(1, key);
            writer.String(2, value);
            writer.End(entry);
        }
    }

    private static bool Contains(ProtobufReader reader, int type, int depth)
    {
        for (var number = reader.Next(); number != 0; number = reader.Next())
        {
            var expected = depth == 0 ? WireType.Varint : WireType.Length;
            if (number != 1 || reader.Type != expected)
            {
                reader.Skip();
                continue;
            }

            var isFound = depth == 0 ? reader.Int32() == type : Contains(reader.Nested(reader.Span()), type, depth - 1);
            if (isFound) return true;
        }

        return false;
    }

    private static void WriteCapability(ProtobufWriter writer, int number, CsiCapability capability)
    {
        var whole = writer.Begin(number);
        var mount = writer.Begin(2);
        if (capability.Mount!.FsType is { } type) writer.String(1, type);
        foreach (var flag in capability.Mount.MountFlags) writer.String(2, flag);
        writer.End(mount);

        var access = writer.Begin(3);
        writer.Int32(1, (int)capability.AccessMode.Mode);
        writer.End(access);
        writer.End(whole);
    }
}
