using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;

namespace MesosOrleans.Flags;

/// <summary>Keeps the values of secret flags out of <c>/proc/PID/cmdline</c>, which every user of the machine can read.</summary>
internal static class SecretArguments
{
    // The positions of arg_start and arg_end in proc_pid_stat(5), counted from the field behind the name.
    private const int StartField = 45, EndField = 46;

    /// <summary>Whether a value is private: by its flag, or because it is a URL with a login. The name of a file never is.</summary>
    public static bool IsPrivate(Flag flag, string value)
    {
        if (value.Length == 0 || value.StartsWith("file://", StringComparison.Ordinal)) return false;
        if (flag.IsSecret || flag.IsConcealed) return true;

        return value.Split("://", 2) is [var scheme, var rest] && scheme.All(char.IsAsciiLetter) && rest.Split('/')[0].Contains('@');
    }

    /// <summary>Overwrites the private values in this process's own arguments with asterisks. The runtime has its own copy.</summary>
    public static void Conceal(IEnumerable<GivenFlag> given)
    {
        var values = given.Where(one => IsPrivate(one.Flag, one.Raw)).SelectMany(one => one.Raw.Split('\0')).ToList();
        if (values.Count == 0 || FindArguments() is not var (start, length)) return;

        var arguments = new byte[length];
        Marshal.Copy(start, arguments, 0, length);
        foreach (var value in values) Overwrite(arguments, Encoding.UTF8.GetBytes(value + "\0"));
        Marshal.Copy(arguments, 0, start, length);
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

    private static void Overwrite(Span<byte> arguments, ReadOnlySpan<byte> terminatedValue)
    {
        for (var at = arguments.IndexOf(terminatedValue); at >= 0; at = arguments.IndexOf(terminatedValue))
        {
            var isWholeValue = at == 0 || arguments[at - 1] is 0 or (byte)'=';
            if (isWholeValue) arguments.Slice(at, terminatedValue.Length - 1).Fill((byte)'*');
            arguments = arguments[(at + terminatedValue.Length)..];
        }
    }

    /// <summary>Returns null on a system that does not tell where the arguments lie.</summary>
    private static (nint Start, int Length)? FindArguments()
    {
        const string Stat = "/proc/self/stat";
        if (!OperatingSystem.IsLinux() || !File.Exists(Stat)) return null;

        var text = File.ReadAllText(Stat);
        var fields = text[(text.LastIndexOf(')') + 2)..].Split(' ');
        if (fields.Length <= EndField) return null;

        var start = nint.Parse(fields[StartField], CultureInfo.InvariantCulture);
        var end = nint.Parse(fields[EndField], CultureInfo.InvariantCulture);
        return start > 0 && end > start ? (start, (int)(end - start)) : null;
    }
}
