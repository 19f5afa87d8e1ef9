namespace MesosOrleans.Flags;

/// <summary>A parse error whose message repeats no value, so that it may be shown for a secret flag.</summary>
internal sealed class RedactedFormatException(string message) : FormatException(message);
