namespace MesosOrleans.Authentication;

/// <summary>
/// What a silo's gateway holds of messages whose rest has not come. A client may send a large one; but clients that begin many and end none shall not make the silo hold more than it has. Safe for several threads.
/// </summary>
/// <param name="most">Bytes, of all connections together.</param>
public sealed class HeldMessages(long most)
{
    /// <summary>Whose connection holds no more is let be, however much others hold: nearly all messages are smaller.</summary>
    public const int LetBe = 1 << 20;

    private long _held;

    /// <summary>A connection holds another amount than before. False: it is too much, and this one has a part in it.</summary>
    public bool TryHold(long before, long now) => Interlocked.Add(ref _held, now - before) <= most || now <= LetBe;
}
