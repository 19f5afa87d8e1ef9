using System.Text;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Security;

/// <summary>Reads a secret from a pipe, or from the terminal without showing it.</summary>
internal static class HiddenInput
{
    public static byte[] Read(string prompt, int maxBytes)
    {
        if (!Console.IsInputRedirected) return Encoding.UTF8.GetBytes(Ask(prompt));
        using var input = Console.OpenStandardInput();
        return WithoutLineEnd(ReadAll(input, maxBytes));
    }

    /// <summary><c>echo</c> adds a newline that is no part of a password. Keys in PEM and binary data need theirs.</summary>
    public static byte[] WithoutLineEnd(byte[] bytes) =>
        bytes is [.., (byte)'\n'] && bytes.AsSpan().Count((byte)'\n') == 1 && System.Text.Unicode.Utf8.IsValid(bytes)
            ? bytes[..^(bytes is [.., (byte)'\r', _] ? 2 : 1)]
            : bytes;

    public static byte[] ReadAll(Stream input, int maxBytes)
    {
        var bytes = new byte[maxBytes + 1];
        var count = input.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);
        return count <= maxBytes ? bytes[..count] : throw new CliException($"the input exceeds {maxBytes} bytes", ExitCodes.BadUsage);
    }

    private static string Ask(string prompt)
    {
        var text = new StringBuilder();
        Console.TreatControlCAsInput = true;
        try
        {
            // The question turns the echo off before the prompt invites typing.
            _ = Console.KeyAvailable;
            Console.Error.Write($"{prompt} (hidden): ");
            for (var key = Console.ReadKey(true); key.Key != ConsoleKey.Enter || Console.KeyAvailable; key = Console.ReadKey(true))
            {
                if (key.KeyChar is '\u0003' or '\u0004') throw new CliException("nothing was changed", ExitCodes.Interrupted);
                if (key.Key == ConsoleKey.Backspace) text.Length = Math.Max(0, text.Length - 1);
                else if (key.KeyChar != 0) text.Append(key.Key == ConsoleKey.Enter ? '\n' : key.KeyChar);
            }

            return text.ToString();
        }
        finally
        {
            Console.TreatControlCAsInput = false;
            Console.Error.WriteLine();
        }
    }
}
