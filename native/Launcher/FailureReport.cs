namespace MesosOrleans.Launcher;

/// <summary>The report of a command that did not start. It quotes the task's own text, which must not pass for further reports.</summary>
internal static class FailureReport
{
    private const int MaxChars = 900;

    public static string Of(int errno, string failure)
    {
        var line = failure[..Math.Min(failure.Length, MaxChars)].Replace('\n', ' ').Replace('\r', ' ');
        return "failed " + errno + " " + line;
    }
}
