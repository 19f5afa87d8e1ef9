using MesosOrleans.Flags;

namespace MesosOrleans.Silo.Migration;

/// <summary>Sorts a Mesos master's flags by what a silo does with them. It never shows a value that can hold a secret.</summary>
internal sealed class MigratedFlags
{
    private const int NamesPerLine = 4;

    private static readonly string[] OfMachine =
        ["ip", "port", "hostname", "advertise_ip", "advertise_port", "work_dir", "log_dir", "quorum", "registry", "registry_strict"];

    private static readonly string[] Concealed = ["zk", "credentials"];

    public MigratedFlags(IEnumerable<(string Name, string Value)> flags, Version oldest)
    {
        List<string> same = [], own = [], idle = [], refused = [];
        foreach (var (name, value) in flags.Where(flag => flag.Name is not ("help" or "version") && flag.Value != ""))
        {
            var row = MesosFlagTable.Find(MesosPrograms.Master, name);
            var (list, line) = OfMachine.Contains(name) ? (own, $"--{name}")
                : !SiloFlags.Set.TryGet(name, out var flag)
                    ? row?.Refuses(value) == false ? (idle, $"--{name}") : (refused, $"--{name}: {row?.Reason ?? "silos do not know it"}")
                : name == "acls" ? (same, "--acls (as on the masters; if not permissive, also allow get_endpoints and change_endpoints)")
                : Concealed.Contains(name) || flag.IsSecret ? (same, $"--{name} (as on the masters)")
                : (same, $"--{name}={value}");
            list.Add(line);
        }

        if (same.Count + own.Count + idle.Count + refused.Count == 0)
        {
            refused.Add("The master does not show its flags; give --credential with a principal that may view them");
        }

        same.Add("--libprocess");
        same.AddRange(oldest < new Version(0, 23) ? ["--zk_format=protobuf (with --zk; programs before Mesos 0.23 exit without it)"] : []);
        Sections =
        [
            ("Flags to give the silos", same), ("Flags to choose anew", Join(own)), ("Flags without effect", Join(idle)),
            ("Flags that are not supported", refused),
        ];
    }

    public (string Title, List<string> Lines)[] Sections { get; }

    private static List<string> Join(List<string> names) => [.. names.Chunk(NamesPerLine).Select(line => string.Join(' ', line))];
}
