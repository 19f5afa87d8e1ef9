using System.Collections.Immutable;
using System.Text;
using MesosOrleans.Wire;

namespace MesosOrleans.Bench.Fuzz;

/// <summary>A parser that faces the outside, and what is known to be right about what it does.</summary>
/// <param name="Name">For the command line.</param>
/// <param name="Seeds">Sound inputs, from which the others are made.</param>
/// <param name="Parse">
/// True: the input was accepted; false: it was refused in the way that the parser declares. Any exception is a defect: of the parser, or a property of what it has accepted that does not hold.
/// </param>
internal sealed record FuzzTarget(string Name, ImmutableArray<byte[]> Seeds, FuzzTarget.Parser Parse)
{
    public delegate bool Parser(ReadOnlySpan<byte> input);

    /// <summary>A parser of text, which refuses by answering false.</summary>
    public static FuzzTarget Text(string name, Func<string, bool> parse, params ReadOnlySpan<string> seeds) =>
        new(name, Bytes(seeds), input => parse(Encoding.UTF8.GetString(input)));

    /// <summary>A parser of text, which refuses by a <see cref="FormatException"/> that says what is wrong.</summary>
    /// <param name="name">For the command line.</param>
    /// <param name="parse">Of an accepted text, what it means; written again it must mean the same.</param>
    /// <param name="write">As text that the parser takes; null: it is never written.</param>
    /// <param name="seeds">Sound texts.</param>
    public static FuzzTarget Format<T>(string name, Func<string, T> parse, Func<T, string>? write, params ReadOnlySpan<string> seeds) => Text(
        name,
        text =>
        {
            T meant;
            try
            {
                meant = parse(text);
            }
            catch (FormatException e)
            {
                return string.IsNullOrWhiteSpace(e.Message) ? throw new InvalidOperationException("it is refused without a word") : false;
            }

            return write is null || Again(write(meant), written => write(parse(written)));
        },
        seeds);

    /// <summary>A message in one of its wire forms; what is accepted must survive being written and read.</summary>
    public static FuzzTarget Message<T>(string name, MessageCodec<T> codec, MessageFormat format, Dialect dialect, params ReadOnlySpan<string> json)
    {
        var seeds = ImmutableArray.CreateBuilder<byte[]>(json.Length);
        foreach (var text in json)
        {
            var bytes = Encoding.UTF8.GetBytes(text);
            seeds.Add(format == MessageFormat.Json ? bytes : codec.ToProtobuf(codec.FromJson(bytes, dialect), dialect));
        }

        return new FuzzTarget(name, seeds.ToImmutable(), input =>
        {
            T message;
            try
            {
                message = codec.Read(input, format, dialect);
            }
            catch (Exception e) when (e is MessageException or System.Text.Json.JsonException)
            {
                return false;
            }

            return Again(
                Convert.ToHexString(codec.Write(message, format, dialect)),
                written => Convert.ToHexString(codec.Write(codec.Read(Convert.FromHexString(written), format, dialect), format, dialect)));
        });
    }

    internal static ImmutableArray<byte[]> Bytes(ReadOnlySpan<string> texts)
    {
        var bytes = ImmutableArray.CreateBuilder<byte[]>(texts.Length);
        foreach (var text in texts)
            bytes.Add(Encoding.UTF8.GetBytes(text));
        return bytes.ToImmutable();
    }

    private static bool Again(string written, Func<string, string> again) =>
        again(written) is var second && second == written
            ? true
            : throw new InvalidOperationException($"written and read again it is another one: first {written}, then {second}");
}
