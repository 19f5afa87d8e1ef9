using System.Globalization;
using System.Text;
using MesosOrleans.FileTrees;

namespace MesosOrleans.AgentHost.Checkpoints;

/// <summary>
/// Keeps the number of the agent's last registration. The numbers follow the clock and must rise, so after a clock that was ahead the
/// masters would refuse a restarted agent until that time has come.
/// </summary>
internal sealed class RegistrationNumberStore(CheckpointLayout layout)
{
    /// <summary>A larger number is no time, so the file is damaged.</summary>
    private static readonly long MaxNumber = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    private string FilePath => Path.Combine(layout.Meta, "registration_number");

    /// <summary>Returns 0 if the file is missing or damaged, which leaves the choice to the clock.</summary>
    public long Read()
    {
        try
        {
            var isNumber = long.TryParse(File.ReadAllText(FilePath), NumberStyles.None, CultureInfo.InvariantCulture, out var number);
            return isNumber && number <= MaxNumber ? number : 0;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return 0;
        }
    }

    public void Write(long number)
    {
        try
        {
            AtomicFile.Write(FilePath, Encoding.ASCII.GetBytes(number.ToString(CultureInfo.InvariantCulture)));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // An agent must register on a full disk too.
        }
    }
}
