using System.Collections.Concurrent;
using System.Net.Sockets;

namespace MesosOrleans.Router.Network;

/// <summary>
/// Finds dead machines for DNS and UDP, which have no connection that could fail. Only a question starts a probe, so the cost follows the
/// traffic and not the cluster's size.
/// </summary>
internal sealed class MachineProbes
{
    private const long IntervalMilliseconds = 2000, ForgetMilliseconds = 3_600_000;
    private const int MaxRunning = 64;

    private readonly ConcurrentDictionary<string, Machine> _machines = [];
    private int _running;

    /// <summary>The port to try. A refusal proves a machine alive too. With 0, no machine is probed.</summary>
    public int Port { get; set; }

    /// <summary>Answers from the last probe. A machine that has never answered may be behind a firewall, and counts as alive.</summary>
    public bool IsDead(string ip)
    {
        if (Port == 0) return false;

        var machine = _machines.GetOrAdd(ip, _ => new());
        if (_running < MaxRunning && machine.TryBegin(Environment.TickCount64)) _ = Probe(ip, machine);
        return machine.IsDead;
    }

    public void ForgetUnused()
    {
        var limit = Environment.TickCount64 - ForgetMilliseconds;
        foreach (var unused in _machines.Where(one => one.Value.DueAt < limit)) _machines.TryRemove(unused);
    }

    private async Task Probe(string ip, Machine machine)
    {
        Interlocked.Increment(ref _running);
        var answers = await Answers(ip) || await Answers(ip);
        Interlocked.Decrement(ref _running);
        machine.End(answers, Environment.TickCount64);
    }

    private async Task<bool> Answers(string ip)
    {
        try
        {
            using var socket = await Sockets.Connect(ip, Port);
            socket.Close(0);
            return true;
        }
        catch (SocketException e)
        {
            return e.SocketErrorCode is not (SocketError.TimedOut or SocketError.HostUnreachable or SocketError.NetworkUnreachable);
        }
    }

    private sealed class Machine
    {
        private long _dueAt;
        private bool _hasAnswered;

        public long DueAt => Volatile.Read(ref _dueAt);

        public bool IsDead { get; private set; }

        public bool TryBegin(long now)
        {
            var due = DueAt;
            return due <= now && Interlocked.CompareExchange(ref _dueAt, long.MaxValue, due) == due;
        }

        public void End(bool answers, long now)
        {
            _hasAnswered |= answers;
            IsDead = _hasAnswered && !answers;
            Volatile.Write(ref _dueAt, now + IntervalMilliseconds);
        }
    }
}
