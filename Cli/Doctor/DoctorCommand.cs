using System.Text.Json;
using MesosOrleans.Cli.Cluster;
using MesosOrleans.Cli.Listings;
using MesosOrleans.Connection;
using MesosOrleans.Flags;
using MesosOrleans.Hosting;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Doctor;

/// <summary><c>mesos doctor</c>: whether a silo and an agent would run well here, and what to do if not.</summary>
internal static class DoctorCommand
{
    private static readonly Flag<int> AgentPort = Flag.Port("agent_port", "5051", "Port of the agent's HTTP endpoints.").FromCommandLineOnly();

    private static readonly Flag<string> WorkDir = Flag.Of(
        "work_dir", FlagKinds.Path, "/var/lib/mesos", "Work directory to check. For other users than root, ~/.local/state/mesos.");

    private static readonly Flag<string?> Master =
        Flag.Text("master", "Comma-separated HOST:PORT of silos to check for readiness, clock skew and the path to their agents.");

    public static readonly FlagSet Set = new(
        "mesos doctor",
        "Checks that this machine can run a silo and an agent, and suggests fixes. Changes nothing. Exits with 1 if a check fails.",
        [
            ProcessFlags.Ip, SiloFlags.Port, AgentPort, ProcessFlags.Hostname, WorkDir, Master, SiloFlags.ClusterDatabase,
            SiloFlags.LogReplicas, RouterFlags.Forwarders, .. ClusterFlags.Access, ClusterFlags.Json,
        ]);

    public static async Task<int> Run(string[] args)
    {
        if (!ProgramFlags.Read(Set, args, out var values, out var code))
        {
            return code;
        }

        using var interrupt = new Interrupt();
        var findings = await Look(values, interrupt.Token);
        await Console.Out.WriteAsync(values.Get(ClusterFlags.Json)
            ? ListingText.JsonLines(findings.Select(finding => JsonSerializer.Serialize(finding, FindingJson.Default.Finding)))
            : DoctorText.Of(findings, Paint.ForOutput()));
        return findings.Any(finding => finding.Verdict == Verdict.Bad) ? ExitCodes.Failed : ExitCodes.Ok;
    }

    private static async Task<IReadOnlyList<Finding>> Look(FlagValues values, CancellationToken cancel)
    {
        var workDir = values.IsGiven(WorkDir) ? values.Get(WorkDir) : PrivateDirectory.StateRoot;
        using var tls = TlsFlags.IdentityOf(values);
        Finding[] ofPrograms =
        [
            .. await CheckProgram("silo", SiloFlags.Set, SiloFlags.Port, SiloFlags.Port),
            .. await CheckProgram("agent", AgentFlags.Set, AgentFlags.Port, AgentPort),
        ];
        List<Finding> findings =
        [
            .. MachineProbe.Programs(),
            .. ofPrograms.Distinct(),
            .. MachineProbe.MissingDisks(workDir),
            MachineProbe.Disk(workDir),
            await MachineProbe.Clock(cancel),
            DoctorRules.Containers(ImageRuntimes.Find(dockerSocket: null)),
            MachineProbe.VolumePrograms(),
        ];
        if (OperatingSystem.IsLinux())
        {
            findings.Add(MachineProbe.Cgroups());
            findings.AddRange(TeamChecks.Run(workDir));
            findings.AddRange(MachineProbe.Limits());
            findings.AddRange(InstallationChecks.Run());
        }

        if (tls?.Files.Current is { } files)
        {
            var now = TimeProvider.System.GetUtcNow();
            findings.Add(CertificateChecks.Expiry("the CA", files.Authorities.MaxBy(one => one.NotAfter)!, now));
            if (files.Own is { } own) findings.Add(CertificateChecks.Expiry(values.Get(TlsFlags.Certificate)!, own, now));
        }

        var hasSilo = false;
        foreach (var master in values.Get(Master) is { } masters ? await new MasterLocator(masters, tls is not null).Resolve(cancel) : [])
        {
            findings.Add(await ClusterProbe.Master(master, tls, TimeProvider.System, cancel));
            hasSilo |= findings[^1].Verdict != Verdict.Bad;
            if (tls is not null && await ClusterProbe.Certificate(master, tls, cancel) is { } shown)
                findings.Add(CertificateChecks.Expiry($"the certificate of {master.Authority}", shown, TimeProvider.System.GetUtcNow()));
        }

        // A machine's own login may not read the cluster.
        if (hasSilo && values.Get(Master) is { } silos && !File.Exists(values.Folder?.Certificate))
        {
            using var client = new MasterHttp(silos, values);
            findings.AddRange(await AgentProbe.Run(client, cancel));
        }

        if (values.Folder is { } folder && File.Exists(folder.ClusterKey) && !File.Exists(folder.SecretsKey))
            findings.Add(new("secrets", Verdict.Warning, $"{folder.SecretsKey} is missing", "put back your copy of that file"));

        if (values.Folder is { } node && File.Exists(node.Certificate) && LimitChecks.OfFolder(node) is { } limits) findings.Add(limits);

        findings.AddRange(await ForwarderChecks.Run(values.Get(RouterFlags.Forwarders), cancel));

        string?[] databases = [values.Get(SiloFlags.ClusterDatabase), .. values.Get(SiloFlags.LogReplicas) ?? []];
        foreach (var database in databases.OfType<string>())
        {
            findings.AddRange(await ClusterProbe.Database(database, cancel));
        }

        return findings;

        // Flags describe a program that is run by hand. Without them, the installed unit is meant.
        async Task<List<Finding>> CheckProgram(string name, FlagSet set, Flag<int> portOfUnit, Flag<int> port)
        {
            if (Array.Exists<Flag>([ProcessFlags.Ip, ProcessFlags.Hostname, WorkDir, port], values.IsGiven))
                return await CheckGiven(name, values, values.Get(port), tls, cancel);

            return await UnitChecks.Run(name, set, portOfUnit, cancel)
                ?? [.. UnitChecks.Unreadable(name), .. await CheckGiven(name, values, values.Get(port), tls, cancel)];
        }
    }

    private static async Task<List<Finding>> CheckGiven(
        string name, FlagValues values, int port, TlsIdentity? tls, CancellationToken cancel)
    {
        if (MachineProbe.Address(name, values) is { } lost) return [lost];

        var ip = values.Get(ProcessFlags.Ip);
        var hostname = values.Folder is null ? ProcessFlags.AdvertisedName(values) : values.Get(ProcessFlags.Hostname) ?? $"{ip}";
        return [await MachineProbe.Port(name, ip, port, tls, cancel), MachineProbe.Name(hostname, ip)];
    }
}
