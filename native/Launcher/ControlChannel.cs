using System.Text;

namespace MesosOrleans.Launcher;

/// <summary>The line to the agent: text lines over one end of a stream. It ends when the agent does.</summary>
internal sealed unsafe class ControlChannel(int fd)
{
    private const int LongestLine = 64;
    private const string KillCommand = "kill ", StartCommand = "start", OrderCommand = "order ";

    private readonly byte[] _line = new byte[LongestLine];
    private int _length;
    private int _orderBytes;

    /// <summary>Whether the agent may still say something.</summary>
    public bool IsOpen { get; private set; } = true;

    /// <summary>Whether the agent has said that the command may start.</summary>
    public bool MayStart { get; private set; }

    /// <summary>What poll is to look at: nothing (-1) once the agent has said all.</summary>
    public int ReadFd => IsOpen ? fd : -1;

    /// <summary>An agent that is gone cannot be told; that it is gone is noticed by reading, so a failure needs no answer here.</summary>
    public void Send(string line)
    {
        var bytes = Encoding.UTF8.GetBytes(line + "\n");
        fixed (byte* start = bytes)
        {
            for (nint sent = 0; sent < bytes.Length;)
            {
                var count = Native.send(fd, start + sent, bytes.Length - sent, Native.NoSignal);
                if (count < 0 && Native.Errno != Native.Interrupted) return;
                sent += Math.Max(0, count);
            }
        }
    }

    /// <summary>Reads what has come; gives the shortest grace in milliseconds of the kills among it, or -1. Notices the end.</summary>
    public int ReceiveKill()
    {
        var grace = -1;
        var buffer = stackalloc byte[LongestLine];
        while (true)
        {
            var count = Native.recv(fd, buffer, LongestLine, Native.DoNotWait);
            if (count < 0 && Native.Errno == Native.Interrupted) continue;
            if (count < 0 && Native.Errno == Native.WouldBlock) return grace;
            if (count <= 0)
            {
                IsOpen = false;
                return grace;
            }

            for (var i = 0; i < count; i++)
                if (Take(buffer[i]) is >= 0 and var asked && (grace < 0 || asked < grace)) grace = asked;
        }
    }

    /// <summary>Waits for the line <c>order BYTES</c> and for the words that follow it, each ended by a zero. Kills that come before it are for the last command. Null: the agent has hung up.</summary>
    public string[]? ReceiveOrder()
    {
        Span<byte> next = stackalloc byte[1];
        for (_orderBytes = 0; _orderBytes <= 0; Take(next[0]))
            if (!Fill(next)) return null;
        var order = new byte[_orderBytes];
        MayStart = false;
        return Fill(order) ? Encoding.UTF8.GetString(order, 0, order.Length - 1).Split('\0') : null;
    }

    public void Close() => Native.close(fd);

    private bool Fill(Span<byte> buffer)
    {
        fixed (byte* start = buffer)
        {
            for (nint filled = 0; filled < buffer.Length;)
            {
                var count = Native.recv(fd, start + filled, buffer.Length - filled, 0);
                if (count == 0 || (count < 0 && Native.Errno != Native.Interrupted)) return false;
                filled += Math.Max(0, count);
            }
        }

        return true;
    }

    private int Take(byte next)
    {
        if (next != '\n')
        {
            // A line that is too long is none that we know: its start is dropped, so that it cannot be taken for one.
            if (_length == LongestLine) _length = 0;
            _line[_length++] = next;
            return -1;
        }

        var line = Encoding.UTF8.GetString(_line, 0, _length);
        _length = 0;
        MayStart |= line == StartCommand;
        if (line.StartsWith(OrderCommand, StringComparison.Ordinal)) _ = int.TryParse(line.AsSpan(OrderCommand.Length), out _orderBytes);
        return line.StartsWith(KillCommand, StringComparison.Ordinal) && int.TryParse(line.AsSpan(KillCommand.Length), out var grace) ? grace : -1;
    }
}
