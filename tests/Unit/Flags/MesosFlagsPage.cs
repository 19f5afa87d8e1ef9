using MesosOrleans.Flags;

namespace MesosOrleans.Tests.Unit.Flags;

/// <summary>Renders the tables of Mesos's flags and isolators for <c>docs/from-mesos/flags.md</c>.</summary>
internal static class MesosFlagsPage
{
    public static string Render() => $"""
        Each flag is in one class, whether it comes from the command line, a `MESOS_*` variable or a file.

        - **Honoured** flags work under either name, as [All flags](../reference/flags.md#all-flags) describes.
        - **Accepted** flags have no effect. The program logs one line for each, and starts.
        - **Refused** flags stop the start with exit code 2, because ignoring them would change behaviour.

        {Section("Master flags", SiloFlags.Set)}

        {Section("Agent flags", AgentFlags.Set)}

        ### TLS variables

        These apply to every program with TLS flags. The options count only if `LIBPROCESS_SSL_ENABLED` is true, and that variable is
        accepted beside `--tls_ca`. The older prefix `SSL_` counts if `SSL_KEY_FILE` is set.

        {Table(MesosFlagTable.TlsSwitch.Concat(MesosFlagTable.TlsOptions), row => $"`LIBPROCESS_SSL_{row.Name.ToUpperInvariant()}`")}

        ### Isolators

        `--isolation` takes these names besides [our own](../running/isolation.md).

        | Names | Class | Selects | Note |
        | --- | --- | --- | --- |
        {string.Join('\n', MesosIsolator.All.Select(row => $"| {Code(row.Names)} | {row.Support} | {Code(row.Ours)} | {row.Reason} |"))}

        """;

    private static string Section(string title, FlagSet set)
    {
        var rows = MesosFlagTable.Rows.Where(row => row.Programs.HasFlag(set.Programs))
            .Select(row => set.TryGet(row.Name, out _) ? row with { Support = FlagSupport.Honoured, Reason = "", Harmless = [] } : row)
            .OrderBy(row => row.Support).ThenBy(row => row.Name, StringComparer.Ordinal).ToList();
        var counts = string.Join(' ', rows.CountBy(row => row.Support).Select(count => $"{count.Key}: {count.Value}."));
        return $"### {title}\n\n{counts}\n\n" + Table(rows, row => $"`--{row.Name}`" + (row.OldName is { } old ? $" (`--{old}`)" : ""));
    }

    private static string Table(IEnumerable<MesosFlag> rows, Func<MesosFlag, string> name) =>
        "| Names | Class | Reason |\n| --- | --- | --- |\n" + string.Join('\n', rows
            .GroupBy(row => $"{row.Support}{Exemption(row)} | {row.Reason}", name)
            .Select(group => $"| {string.Join(", ", group)} | {group.Key} |"));

    private static string Exemption(MesosFlag row) =>
        row.Harmless.Count > 0 ? $" unless {Code(row.Harmless)}" : "";

    private static string Code(IEnumerable<string> words) =>
        string.Join(", ", words.Select(word => $"`{word.Replace("|", "\\|", StringComparison.Ordinal)}`"));
}
