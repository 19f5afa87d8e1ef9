namespace MesosOrleans.Flags;

/// <summary>
/// Refuses the variables of Mesos 1.x that ask for protection which we do not give, so that a closed cluster never starts open.
/// The same names on the command line are refused as unknown flags. Each rule returns null, or a sentence for the user.
/// </summary>
internal static class UnsupportedProtection
{
    private const string Mesos = "MESOS_", Ssl = "LIBPROCESS_SSL_", LegacySsl = "SSL_";
    private const string NoModules = "modules are not loaded; use the built-in credentials and ACLs";
    private const string NoCapabilities = "the agent does not limit capabilities; run tasks as an unprivileged user or in containers";
    private const string NoSeccomp = "the agent applies no seccomp profile; run tasks in Docker containers";
    private const string NoClientCertificates = "HTTP callers are not asked for a certificate; use --authenticate_http";
    private const string SystemTls = "the system's OpenSSL configuration chooses protocols, ciphers and curves";

    private static readonly string[] Off = ["false", "0"];

    private static readonly Setting[] Shared =
    [
        new("firewall_rules", "endpoints cannot be disabled; use --authenticate_http, and get_endpoints in the silos' --acls", "", "{}"),
        new("http_authenticators", NoModules, "", "basic"),
    ];

    private static readonly Setting[] Silo =
    [
        .. Shared,
        new("authenticators", NoModules, "", "crammd5"),
        new("authorizers", NoModules, "", "local"),
        new("http_framework_authenticators", NoModules, "", "basic"),
        new("rate_limits", "rates cannot be set for each principal; see --max_open_per_client", "", "{}"),
    ];

    private static readonly Setting[] Agent =
    [
        .. Shared,
        new("acls", "an agent has no ACLs of its own; give --acls to the silos and --authenticate_http to the agent", "", "{}"),
        new("authenticatee", NoModules, "", "crammd5"),
        new("authorizer", NoModules, "", "local"),
        new("allowed_capabilities", NoCapabilities, ""),
        new("bounding_capabilities", NoCapabilities, ""),
        new("effective_capabilities", NoCapabilities, ""),
        new("seccomp_config_dir", NoSeccomp, ""),
        new("seccomp_profile_name", NoSeccomp, ""),
        new("disallow_sharing_agent_ipc_namespace", "tasks outside containers share the agent's IPC namespace", Off),
        new("disallow_sharing_agent_pid_namespace", "only --isolation=namespaces/pid gives each task a PID namespace", Off),
        new("enforce_container_ports", "the agent does not check which ports a task listens on", Off),
    ];

    private static readonly Setting[] TlsSwitch = [new("enabled", "TLS is off without --tls_cert, --tls_key and --tls_ca; give them", Off)];

    private static readonly Setting[] TlsOptions =
    [
        new("require_cert", NoClientCertificates, Off),
        new("require_client_cert", NoClientCertificates, Off),
        new("ciphers", SystemTls, ""),
        new("ecdh_curves", SystemTls, "", "auto"),
        new("enable_tls_v1_2", SystemTls, "", "true", "1"),
    ];

    public static string? ValidateSilo(FlagValues values) => Validate(values, Mesos, Silo);

    public static string? ValidateAgent(FlagValues values) => Validate(values, Mesos, Agent);

    /// <summary>Applies to every program that has the TLS flags: a command would send its secret in the clear.</summary>
    public static string? ValidateTls(FlagValues values)
    {
        if (!values.Set.Flags.Contains(TlsFlags.Authority))
        {
            return null;
        }

        // Other software uses SSL_ENABLED too. The variable is meant for Mesos only beside the key file that Mesos needs.
        string[] prefixes = values.Environment.ContainsKey(LegacySsl + "KEY_FILE") ? [Ssl, LegacySsl] : [Ssl];
        string? Check(Setting[] settings) =>
            prefixes.Select(prefix => Validate(values, prefix, settings)).OfType<string>().FirstOrDefault();
        return Check(TlsSwitch) is not { } problem ? null : values.Get(TlsFlags.Authority) is null ? problem : Check(TlsOptions);
    }

    private static string? Validate(FlagValues values, string prefix, Setting[] settings)
    {
        var problems = new List<string>();
        foreach (var (variable, value) in values.Environment)
        {
            // 'mesos local' has the agent's rules and the silo's --acls.
            if (value is not null && variable.StartsWith(prefix, StringComparison.Ordinal)
                && Array.Find(settings, one => one.Name == Flag.KeyOf(variable[prefix.Length..])) is { } setting
                && !setting.Harmless.Contains(value.Trim()) && !(prefix == Mesos && values.Set.TryGet(setting.Name, out _)))
            {
                problems.Add($"the variable {variable} asks for protection that is not given: {setting.Reason}. "
                    + "To start without that protection, unset the variable");
            }
        }

        return problems.Count == 0 ? null : string.Join('\n', problems.Order(StringComparer.Ordinal));
    }

    /// <summary>A variable without its prefix, why it is refused, and the values that ask for no more than we do.</summary>
    private sealed record Setting(string Name, string Reason, params string[] Harmless);
}
