namespace MesosOrleans.Flags;

/// <summary>Warns about or refuses the settings of Mesos that have no effect here, as <see cref="MesosFlagTable"/> says.</summary>
internal static class MesosFlagRules
{
    private const string Ssl = "LIBPROCESS_SSL_", LegacySsl = "SSL_";

    /// <summary>Returns a warning for each setting that is accepted without effect.</summary>
    /// <param name="values">The flags that the program defines.</param>
    /// <param name="unsupported">The flags of Mesos that were given, and that the program does not define.</param>
    /// <exception cref="FlagException">Names all refused settings, so that one attempt shows everything to change.</exception>
    public static List<string> Validate(FlagValues values, IEnumerable<GivenFlag> unsupported)
    {
        List<string> warnings = [], refusals = [];
        foreach (var given in unsupported)
        {
            // No message shows the value, which can hold a secret.
            var row = MesosFlagTable.Find(values.Set.Programs, given.Flag.Name)!;
            if (row.Refuses(given.Raw))
            {
                refusals.Add(Refusal(given.Origin, row.Reason));
            }
            else
            {
                warnings.Add($"{given.Origin} has no effect: {row.Reason}");
            }
        }

        if (values.Set.Programs.HasFlag(MesosPrograms.Agent))
        {
            ValidateContainers(values, warnings, refusals);
        }

        refusals.AddRange(TlsRefusals(values));
        return refusals.Count == 0 ? warnings : throw new FlagException(string.Join('\n', refusals));
    }

    private static void ValidateContainers(FlagValues values, List<string> warnings, List<string> refusals)
    {
        var isolation = values.GetOrDefault(IsolationFlags.Isolation);
        foreach (var name in isolation)
        {
            switch (MesosIsolator.Find(name))
            {
                case { Support: FlagSupport.Accepted } row:
                    warnings.Add($"{name} in --isolation: {row.Reason}");
                    break;
                case { Support: FlagSupport.Refused } row:
                    refusals.Add(Refusal($"{name} in --isolation", row.Reason));
                    break;
            }
        }

        var containerizers = values.GetOrDefault(ContainerizerFlags.Containerizers) ?? [];
        if (containerizers.Contains("external") || isolation.Contains("external")) return;
        var pulls = values.GetOrDefault(ImageFlags.Providers) is not null;
        if (containerizers.Contains("docker"))
        {
            Warn([ImageFlags.Providers, .. ImageFlags.Store], "with docker in --containerizers: the engine pulls and runs all images");
            return;
        }

        // The agent then chooses the runtime that the flags are for.
        if (containerizers.IsEmpty && !pulls) return;

        Warn(pulls ? [DockerFlags.Socket, DockerFlags.RemoveDelay] : [.. DockerFlags.All], "without docker in --containerizers");
        if (!pulls) Warn([.. ImageFlags.Store], "without --image_providers=docker");

        void Warn(Flag[] flags, string when) => warnings.AddRange(
            flags.Where(flag => values.Set.Flags.Contains(flag) && values.IsGiven(flag)).Select(f => $"--{f.Name} has no effect {when}"));
    }

    // This applies to every program that has the TLS flags: a command would send its secret in the clear.
    private static List<string> TlsRefusals(FlagValues values)
    {
        // Other software uses SSL_ENABLED too. The variable is meant for Mesos only beside the key file that Mesos needs.
        string[] prefixes = values.Environment.ContainsKey(LegacySsl + "KEY_FILE") ? [Ssl, LegacySsl] : [Ssl];
        var names = values.Environment.Keys.Where(name => prefixes.Any(one => name.StartsWith(one, StringComparison.Ordinal))).ToList();
        if (names.Count == 0 || !values.Set.Flags.Contains(TlsFlags.Authority))
        {
            return [];
        }

        var enabled = Check(MesosFlagTable.TlsSwitch);
        return enabled.Count == 0 || values.Get(TlsFlags.Authority) is null ? enabled : Check(MesosFlagTable.TlsOptions);

        List<string> Check(IReadOnlyList<MesosFlag> rows) =>
        [
            .. from row in rows
               from name in names
               where Flag.KeyOf(name.Split(LegacySsl, 2)[1]) == row.Name && values.Environment[name] is { } value && row.Refuses(value)
               select Refusal($"the variable {name}", row.Reason),
        ];
    }

    private static string Refusal(string origin, string reason) => $"{origin} is not supported: {reason}. Remove it to start anyway";
}
