using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;

namespace MesosOrleans.Flags;

/// <summary>Keeps the values of secret flags out of <c>/proc/PID/cmdline</c>, which every user of the machine can read.</summary>
internal static class SecretArguments
{
    /// <summary>Whether a value is private: by its flag, or because it is a URL with a login. The name of a file never is.</summary>
    public static bool IsPrivate(Flag flag, string value)
    {
        if (value.Length == 0 || value.StartsWith("file://", StringComparison.Ordinal)) return false;
        if (flag.IsSecret || flag.IsConcealed) return true;

        return value.Split("://", 2) is [var scheme, var rest] && scheme.All(char.IsAsciiLetter) && rest.Split('/')[0].Contains('@');
    }

    /// <summary>
    /// Overwrites the private values with asterisks, in this process's own arguments and in those of a sudo that has started it.
    /// The runtime has its own copy.
    /// </summary>
    public static void Conceal(IEnumerable<GivenFlag> given) =>
        ConcealValues([.. given.Where(one => IsPrivate(one.Flag, one.Raw)).SelectMany(one => one.Raw.Split('\0'))]);

    /// <summary>The same for arguments that are no flags.</summary>
    public static void ConcealValues(List<string> values)
    {
        if (values.Count == 0 || ArgumentArea.Of(Environment.ProcessId) is not { } own) return;

        var arguments = new byte[own.Length];
        Marshal.Copy(own.Start, arguments, 0, own.Length);
        Overwrite(arguments, values);
        Marshal.Copy(arguments, 0, own.Start, own.Length);
        if (Environment.IsPrivilegedProcess) ConcealInSudo(own, values);
    }

    /// <summary>Turns a child's private <c>--name=value</c> arguments into the variables that set the same flags.</summary>
    public static void MoveToEnvironment(ProcessStartInfo start, FlagSet set)
    {
        foreach (var argument in start.ArgumentList.ToList())
        {
            if (argument.Split('=', 2) is not [['-', '-', .. var name], var value]) continue;
            if (!set.TryGet(name, out var flag) || !IsPrivate(flag, value)) continue;

            // A flag's variable may be written in any letter case, and two spellings would be refused.
            var overridden = start.Environment.Keys.Where(key => key.Equals(flag.Variable, StringComparison.OrdinalIgnoreCase));
            foreach (var key in overridden.ToList()) start.Environment.Remove(key);
            start.Environment[flag.Variable] = value;
            start.ArgumentList.Remove(argument);
        }
    }

    /// <summary>sudo waits for its command, and shows that command's whole line meanwhile. With a terminal it is two processes.</summary>
    private static void ConcealInSudo(ArgumentArea child, List<string> values)
    {
        try
        {
            for (var sudo = ArgumentArea.Of(child.Parent); sudo is { Name: "sudo" }; sudo = ArgumentArea.Of(sudo.Parent))
            {
                using var memory = File.OpenHandle($"/proc/{sudo.Pid}/mem", FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
                var arguments = new byte[sudo.Length];
                if (RandomAccess.Read(memory, arguments, sudo.Start) < arguments.Length) return;

                Overwrite(arguments, values);
                RandomAccess.Write(memory, arguments, sudo.Start);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine($"other users can read a secret in sudo's command line; give it as file://PATH ({e.Message})");
        }
    }

    private static void Overwrite(byte[] arguments, List<string> values)
    {
        foreach (var value in values) Overwrite(arguments, Encoding.UTF8.GetBytes(value + "\0"));
    }

    private static void Overwrite(Span<byte> arguments, ReadOnlySpan<byte> terminatedValue)
    {
        for (var at = arguments.IndexOf(terminatedValue); at >= 0; at = arguments.IndexOf(terminatedValue))
        {
            var isWholeValue = at == 0 || arguments[at - 1] is 0 or (byte)'=';
            if (isWholeValue) arguments.Slice(at, terminatedValue.Length - 1).Fill((byte)'*');
            arguments = arguments[(at + terminatedValue.Length)..];
        }
    }
}
