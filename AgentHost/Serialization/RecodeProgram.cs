using Orleans.Serialization;
using Orleans.Serialization.Buffers;
using Orleans.Serialization.Codecs;

namespace MesosOrleans.AgentHost.Serialization;

/// <summary>
/// Reads lines of a type's name and a value in Base64, and prints each value as this build writes it. The native compiler cannot prove
/// that it has kept all that a codec needs, so the tests pass values of every type through the compiled program.
/// </summary>
internal static class RecodeProgram
{
    public const string Word = "recode";

    public static int Run()
    {
        var table = AgentCodecs.CreateTable();
        var serializer = table.Build();
        var types = table.Types.ToDictionary(type => type.ToString());
        while (Console.ReadLine() is { } line)
        {
            if (line.Split(' ') is not [var name, var value] || !types.TryGetValue(name, out var type))
            {
                Console.Error.WriteLine("mesos agent recode: each line needs the name of a message type, a space and a value in Base64");
                return 2;
            }

            try
            {
                var message = Read(serializer, type, Convert.FromBase64String(value));
                Console.WriteLine(Convert.ToBase64String(Write(serializer, type, message)));
            }
            catch (Exception e)
            {
                Console.Error.WriteLine($"mesos agent recode: a value of {name} cannot be read or written: {e.Message}");
                return 1;
            }
        }

        return 0;
    }

    public static object? Read(Serializer serializer, Type type, ReadOnlySpan<byte> bytes)
    {
        using var session = serializer.SessionPool.GetSession();
        var reader = Reader.Create(bytes, session);
        var field = reader.ReadFieldHeader();
        return session.CodecProvider.GetCodec(type).ReadValue(ref reader, field);
    }

    /// <summary>It uses the same kind of writer as <c>SerializeToArray</c>, because each kind has its own native code.</summary>
    public static byte[] Write(Serializer serializer, Type type, object? message)
    {
        using var session = serializer.SessionPool.GetSession();
        var writer = Writer.CreatePooled(session);
        try
        {
            session.CodecProvider.GetCodec(type).WriteField(ref writer, 0, type, message);
            writer.Commit();
            return writer.Output.ToArray();
        }
        finally
        {
            writer.Dispose();
        }
    }
}
