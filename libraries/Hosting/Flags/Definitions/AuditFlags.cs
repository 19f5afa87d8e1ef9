namespace MesosOrleans.Flags;

internal static class AuditFlags
{
    public const int MaxEntries = 100_000;

    private const int DefaultEntries = 10_000;

    public static readonly Flag<int?> Entries = Flag.OptionalValue("audit_entries", FlagKinds.Integer(0, MaxEntries, DefaultEntries),
        "Entries that the audit trail keeps. Defaults to 10000 in a cluster from 'mesos init', and else to 0, which turns it off.");

    public static int CapacityOf(FlagValues values) => values.Get(Entries) ?? (values.Folder is null ? 0 : DefaultEntries);
}
