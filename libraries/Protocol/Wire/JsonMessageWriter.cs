using System.Buffers;
using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace MesosOrleans.Wire;

/// <summary>Writes a message's JSON; numbers are numbers, bytes are base64, a double shows its point as Mesos writes it.</summary>
internal sealed class JsonMessageWriter : IDisposable
{
    // Quotes and letters stay readable, as in Mesos; the bodies are no HTML.
    private static readonly JsonWriterOptions Options = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, SkipValidation = true };

    // A larger buffer than this is not kept for the next message.
    private const int KeptMax = 64 << 10;

    [ThreadStatic]
    private static JsonMessageWriter? _kept;

    private readonly ArrayBufferWriter<byte> _bytes = new(1024);
    private readonly Utf8JsonWriter _json;

    private JsonMessageWriter() => _json = new Utf8JsonWriter(_bytes, Options);

    public bool IsV1 { get; private set; }

    public bool IsV0 => !IsV1;

    /// <summary>What was written. Gone with the writer.</summary>
    public ReadOnlySpan<byte> Written
    {
        get
        {
            _json.Flush();
            return _bytes.WrittenSpan;
        }
    }

    /// <summary>The writer of this thread, or a new one if that is at work. <see cref="Dispose"/> gives it back.</summary>
    public static JsonMessageWriter Take(Dialect dialect)
    {
        var writer = _kept ?? new JsonMessageWriter();
        _kept = null;
        writer.IsV1 = dialect == Dialect.V1;
        return writer;
    }

    public void Dispose()
    {
        if (_bytes.Capacity > KeptMax)
            return;
        _bytes.ResetWrittenCount();
        _json.Reset();
        _kept = this;
    }

    public void Begin() => _json.WriteStartObject();

    public void End() => _json.WriteEndObject();

    public void BeginList() => _json.WriteStartArray();

    public void EndList() => _json.WriteEndArray();

    public void Name(ReadOnlySpan<byte> name) => _json.WritePropertyName(name);

    /// <summary>A name that is data: a map's.</summary>
    public void Key(string name) => _json.WritePropertyName(Whole(name));

    public void Bool(bool value) => _json.WriteBooleanValue(value);

    public void Int32(int value) => _json.WriteNumberValue(value);

    public void UInt32(uint value) => _json.WriteNumberValue(value);

    public void Int64(long value) => _json.WriteNumberValue(value);

    public void UInt64(ulong value) => _json.WriteNumberValue(value);

    public void Double(double value)
    {
        Span<byte> text = stackalloc byte[40];
        if (!double.IsFinite(value))
        {
            _json.WriteStringValue(double.IsNaN(value) ? "NaN" : value > 0 ? "Infinity" : "-Infinity");
            return;
        }

        value.TryFormat(text, out var length, provider: CultureInfo.InvariantCulture);
        if (text[..length].IndexOfAny(".E"u8) < 0)
        {
            ".0"u8.CopyTo(text[length..]);
            length += 2;
        }

        _json.WriteRawValue(text[..length], skipInputValidation: true);
    }

    /// <summary>Half a surrogate pair, which UTF-8 cannot hold, becomes U+FFFD, as in protobuf.</summary>
    public void String(string value) => _json.WriteStringValue(Whole(value));

    /// <summary>A text that is known to need no care: an enum's name.</summary>
    public void Text(ReadOnlySpan<byte> value) => _json.WriteStringValue(value);

    public void Bytes(ImmutableArray<byte> value) => _json.WriteBase64StringValue(value.AsSpan());

    public void Guid(Guid value)
    {
        Span<byte> bytes = stackalloc byte[16];
        value.TryWriteBytes(bytes, bigEndian: true, out _);
        _json.WriteBase64StringValue(bytes);
    }

    public void Duration(TimeSpan value)
    {
        Begin();
        Name("nanoseconds"u8);
        Int64(DurationInfo.Nanoseconds(value));
        End();
    }

    private static string Whole(string value) =>
        value.AsSpan().ContainsAnyInRange('\uD800', '\uDFFF') ? Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(value)) : value;
}
