namespace MesosOrleans.Slaves;

/// <summary>What a tick of the probe asks for.</summary>
public enum ProbeVerdict
{
    /// <summary>Ping; all is well.</summary>
    Ping,

    /// <summary>Ping, and offer nothing meanwhile: the last ping was not answered.</summary>
    Silent,

    /// <summary>Too many in a row were not answered: remove it.</summary>
    Remove,
}

/// <summary>
/// Judges a slave's health (rule 4.2.10): a tick every <c>--slave_ping_timeout</c> finds the last ping answered or not; the <c>--max_slave_ping_timeouts</c>th miss in a row removes the slave.
/// A slave that has no session is not judged here: the registrar waits for it (<see cref="Registrar.SlaveRecovery"/>).
/// </summary>
/// <param name="missesMax">So many misses in a row remove the slave.</param>
/// <param name="phase">A hash of the slave: those that have registered at once are pinged, remind and ask one after the other.</param>
public sealed class HealthProbe(int missesMax, uint phase = 0)
{
    /// <summary>Every so many ticks frameworks are reminded of their offers: rarely, since it only mends what a silo's loss may leave.</summary>
    private const int TicksPerReminder = 20;

    private readonly double _offset = (double)phase / uint.MaxValue;
    private int _ticks = (int)(phase % TicksPerReminder);
    private bool _hasSession;
    private bool _outstanding;

    /// <summary>Ticks in a row that found a ping unanswered.</summary>
    public int Misses { get; private set; }

    public bool HasTimedOut => Misses >= missesMax;

    /// <summary>The last tick was one at which frameworks are reminded of their offers.</summary>
    public bool Reminds => _ticks == 0;

    /// <summary>
    /// The last tick was a reminder's and found the agent well: the registrar is asked whether the slave is part of the cluster still. While silos lose each other another activation may have had it removed, and
    /// nobody else tells the one that serves the agent (design, invariant 3).
    /// </summary>
    public bool AsksRegistrar => Reminds && _hasSession && Misses == 0;

    /// <summary>Until the first tick: from half a period to one and a half, so that slaves which came at once are pinged evenly over each period and not in a burst.</summary>
    public TimeSpan FirstTick(TimeSpan period) => period * (0.5 + _offset);

    /// <summary>The agent was heard.</summary>
    public void Heard()
    {
        _hasSession = true;
        _outstanding = false;
        Misses = 0;
    }

    /// <summary>The session was closed, so nothing is judged until the agent registers again.</summary>
    public void RecordSessionEnd() => (_hasSession, Misses) = (false, 0);

    /// <summary>The agent asks to register. It is alive, however long the registrar takes to answer.</summary>
    public void RecordRegistrationAttempt() => Misses = 0;

    /// <summary>One period has passed.</summary>
    /// <param name="mastersWereDown">The masters could not answer in this period, so a miss does not count towards removal.</param>
    public ProbeVerdict Tick(bool mastersWereDown = false)
    {
        _ticks = (_ticks + 1) % TicksPerReminder;
        if (!_hasSession)
        {
            return ProbeVerdict.Silent;
        }

        if (_outstanding && mastersWereDown)
        {
            Misses = Math.Max(Misses, 1);
            return ProbeVerdict.Silent;
        }

        Misses = _outstanding ? Misses + 1 : 0;
        _outstanding = true;
        return Misses == 0 ? ProbeVerdict.Ping : Misses < missesMax ? ProbeVerdict.Silent : ProbeVerdict.Remove;
    }
}
