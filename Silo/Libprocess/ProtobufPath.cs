using System.Text;
using MesosOrleans.Wire;

namespace MesosOrleans.Silo.Libprocess;

/// <summary>Finds nested fields by their numbers, also in a message that its codec refuses.</summary>
internal static class ProtobufPath
{
    public static List<byte[]> Find(ReadOnlySpan<byte> message, params ReadOnlySpan<int> path)
    {
        var found = new List<byte[]>();
        Collect(message, path, found);
        return found;
    }

    /// <summary>The values of the ID messages at the path.</summary>
    public static IEnumerable<string> Ids(ReadOnlySpan<byte> message, params ReadOnlySpan<int> path) =>
        Find(message, [.. path, 1]).Select(Encoding.UTF8.GetString);

    private static void Collect(ReadOnlySpan<byte> message, ReadOnlySpan<int> path, List<byte[]> found)
    {
        const int MaxFound = 100_000;
        if (path.IsEmpty)
        {
            found.Add(message.ToArray());
            return;
        }

        var reader = new ProtobufReader(message, Dialect.Libprocess);
        while (found.Count < MaxFound && reader.Next() is not 0 and var number)
        {
            if (number == path[0] && reader.Type == WireType.Length)
            {
                Collect(reader.Span(), path[1..], found);
            }
            else
            {
                reader.Skip();
            }
        }
    }
}
