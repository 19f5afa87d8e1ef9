namespace MesosOrleans.Sessions;

/// <summary>Names that no other has, without the system call that each <see cref="Guid.NewGuid"/> is. Who has seen some can guess the next: so not for what proves anything, as the epoch of a session does.</summary>
internal static class Unique
{
    /// <summary>128 bits of a generator that the system has seeded for this thread.</summary>
    public static Guid Next()
    {
        Span<byte> bytes = stackalloc byte[16];
        Random.Shared.NextBytes(bytes);
        return new Guid(bytes);
    }
}
