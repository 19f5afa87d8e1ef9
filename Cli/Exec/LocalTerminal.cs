using MesosOrleans.Launcher;
using MesosOrleans.Protocol;

namespace MesosOrleans.Cli.Exec;

/// <summary>Keeps the user's terminal raw, so that every key goes to the command, also Ctrl-C.</summary>
internal sealed class LocalTerminal : IDisposable
{
    private readonly byte[] _saved = PseudoTerminal.MakeRaw(0, PseudoTerminal.AfterOutput);

    /// <summary>The size of the first standard stream that is a terminal, or else 24 by 80.</summary>
    public static TtyInfo Describe()
    {
        var size = PseudoTerminal.SizeOf(0) ?? PseudoTerminal.SizeOf(1) ?? PseudoTerminal.SizeOf(2) ?? (24, 80);
        return new TtyInfo { WindowSize = new TtyWindowSize { Rows = size.Rows, Columns = size.Columns } };
    }

    public void Dispose() => PseudoTerminal.Restore(0, _saved);
}
