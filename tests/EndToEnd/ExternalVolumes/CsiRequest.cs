using System.Text;

namespace MesosOrleans.Tests.EndToEnd.ExternalVolumes;

/// <summary>Reads a protobuf message by the field numbers of <c>csi.proto</c>. It shares no code with the product.</summary>
internal sealed class CsiRequest
{
    private readonly List<(int Number, int Value, byte[] Bytes)> _fields = [];

    public CsiRequest(byte[] message)
    {
        using var reader = new BinaryReader(new MemoryStream(message));
        while (reader.BaseStream.Position < message.Length)
        {
            var tag = reader.Read7BitEncodedInt();
            var value = reader.Read7BitEncodedInt();
            var hasLength = (tag & 7) == 2;
            _fields.Add((tag >> 3, value, hasLength ? reader.ReadBytes(value) : []));
        }
    }

    public int Number(int field) => _fields.Find(one => one.Number == field).Value;

    public string Text(int field) => Texts(field).SingleOrDefault("");

    public IEnumerable<string> Texts(int field) => All(field).Select(Encoding.UTF8.GetString);

    public CsiRequest Message(int field) => new(All(field).Single());

    /// <summary>As <c>KEY=VALUE,...</c>.</summary>
    public string Map(int field) =>
        string.Join(',', All(field).Select(bytes => new CsiRequest(bytes)).Select(entry => $"{entry.Text(1)}={entry.Text(2)}"));

    private IEnumerable<byte[]> All(int field) => _fields.Where(one => one.Number == field).Select(one => one.Bytes);
}
