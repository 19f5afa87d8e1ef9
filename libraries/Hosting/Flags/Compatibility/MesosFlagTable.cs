using static MesosOrleans.Flags.MesosPrograms;

namespace MesosOrleans.Flags;

/// <summary>
/// Every flag of Mesos 1.11's master and agent, and what happens when it is given. The parser and <c>docs/from-mesos/flags.md</c> follow
/// this table.
/// A flag that the program defines is honoured, whatever its row says.
/// </summary>
/// <remarks>A list has blanks between names. <c>new|old</c> gives both names of a flag, and <c>?</c> marks a boolean.</remarks>
internal static class MesosFlagTable
{
    private const string NoModules = "C++ modules are not loaded";
    private const string NoAccessModules = NoModules + "; use the built-in credentials and ACLs";
    private const string SystemTls = "the system's OpenSSL configuration chooses protocols, ciphers and curves";

    public static readonly IReadOnlyList<MesosFlag> Rows =
    [
        .. Honoured(Both,
            "advertise_ip advertise_port authenticate_http_readonly authenticate_http_readwrite|authenticate_http help hostname "
            + "hostname_lookup ip ip_discovery_command log_dir logging_level port quiet version work_dir"),
        .. Honoured(Agent, "csi_plugin_config_dir default_container_dns network_cni_config_dir network_cni_plugins_dir"),
        .. Honoured(Both, "domain"),
        .. Honoured(Master, "filter_gpu_resources require_agent_domain"),
        .. Honoured(Agent, "nvidia_gpu_devices"),
        .. Honoured(Master, "zk zk_session_timeout"),
        .. Honoured(Master,
            "acls agent_ping_timeout|slave_ping_timeout agent_reregister_timeout|slave_reregister_timeout allocation_interval "
            + "authenticate_agents|authenticate_slaves authenticate_frameworks|authenticate authenticate_http_frameworks cluster "
            + "agent_removal_rate_limit|slave_removal_rate_limit max_unreachable_tasks_per_framework registry_gc_interval "
            + "registry_max_agent_age registry_max_agent_count "
            + "credentials log_auto_initialize max_agent_ping_timeouts|max_slave_ping_timeouts max_completed_frameworks "
            + "max_completed_tasks_per_framework offer_timeout quorum recovery_agent_removal_limit|recovery_slave_removal_limit "
            + "publish_per_framework_metrics "
            + "registry registry_fetch_timeout registry_store_timeout registry_strict roles root_submissions weights whitelist"),
        .. Honoured(Agent, "container_logger http_heartbeat_interval modules"),
        .. Honoured(Agent,
            "agent_subsystems|slave_subsystems attributes authenticate_http_executors cgroups_enable_cfs cgroups_hierarchy "
            + "cgroups_limit_swap cgroups_root container_disk_watch_interval containerizers credential default_role disk_watch_interval "
            + "docker_registry docker_store_dir image_providers "
            + "docker_config docker_remove_delay docker_socket docker_stop_timeout enforce_container_disk_quota "
            + "executor_environment_variables executor_registration_timeout executor_reregistration_timeout "
            + "executor_shutdown_grace_period fetcher_cache_dir fetcher_cache_size fetcher_stall_timeout frameworks_home gc_delay "
            + "gc_disk_headroom hadoop_home http_credentials isolation launcher master recover recovery_timeout "
            + "max_completed_executors_per_framework systemd_enable_support systemd_runtime_directory "
            + "reconfiguration_policy registration_backoff_factor resources strict switch_user"),

        .. Accepted(Both, "logbufsecs", "log lines are written at once"),
        .. Accepted(Both, "initialize_driver_logging?", "there is no glog to set up"),
        .. Accepted(Both, "external_log_file", "only the log in --log_dir is served over HTTP"),
        .. Accepted(Both, "memory_profiling?", "there is no jemalloc; use dotnet-gcdump"),
        .. Accepted(Agent, "zk_session_timeout", "the agent reads ZooKeeper when it needs a master, and keeps no session"),
        .. Accepted(Master, "webui_dir", "the web UI is part of the program"),
        .. Accepted(Master, "allocator_agent_recovery_factor allocator_recovery_timeout",
            "offers never pause; absent agents count against quota limits"),
        .. Accepted(Master, "authentication_v0_timeout", "authentication uses the timeouts and retries of the connection"),
        .. Accepted(Master, "max_operator_event_stream_subscribers", "--max_open_per_client limits event streams"),
        .. Accepted(Master, "offer_constraints_re2_max_mem offer_constraints_re2_max_program_size", "RE2 is not used"),
        .. Accepted(Master, "max_executors_per_agent|max_executors_per_slave", "it only configures an isolator that --isolation refuses"),
        .. Accepted(Agent, "authentication_backoff_factor authentication_timeout_max authentication_timeout_min",
            "authentication uses the timeouts and retries of the connection"),
        .. Accepted(Agent, "launcher_dir", "the helper programs are installed beside the agent"),
        .. Accepted(Agent, "runtime_dir", "the agent keeps all state in --work_dir, and detects a reboot by the boot ID"),
        .. Accepted(Agent, "agent_features", "the agent's capabilities are fixed"),
        .. Accepted(Agent, "appc_simple_discovery_uri_prefix appc_store_dir", "appc images are not supported"),
        .. Accepted(Agent, "cgroups_cpu_enable_pids_and_tids_count?", "the cgroup isolators do not count processes and threads"),
        .. Accepted(Agent, "cgroups_destroy_timeout", "the agent retries until the cgroup is gone"),
        .. Accepted(Agent, "docker", "the containerizer calls the engine at --docker_socket, and needs no docker program"),
        .. Accepted(Agent, "docker_mesos_image", "Docker tasks need no executor container"),
        .. Accepted(Agent, "image_gc_config", "any unused image may be removed; see --image_disk_headroom"),
        .. Accepted(Agent, "image_provisioner_backend", "root filesystems are always overlays"),
        .. Accepted(Agent, "docker_volume_checkpoint_dir docker_volume_chown?", "the agent does not mount volumes of plugins itself"),
        .. Accepted(Agent, "domain_socket_location http_executor_domain_sockets?",
            "executors find the agent's socket in MESOS_EXECUTOR_SOCKET"),
        .. Accepted(Agent, "executor_reregistration_retry_interval http_command_executor?",
            "the built-in executors use HTTP, and reconnect by themselves"),
        .. Accepted(Agent, "gc_non_executor_container_sandboxes?", "the sandboxes of nested containers are always collected"),
        .. Accepted(Agent, "jwt_secret_key|executor_secret_key", "the agent makes its own key for executor tokens"),
        .. Accepted(Agent, "network_cni_metrics?", "the agent reports no traffic counters"),
        .. Accepted(Agent, "network_cni_root_dir_persist?", "the records of CNI networks always outlive a reboot"),
        .. Accepted(Agent, "oversubscribed_resources_interval qos_correction_interval_min revocable_cpu_low_priority?",
            "there are no revocable resources"),
        .. Accepted(Agent, "perf_duration perf_events perf_interval", "the agent samples no perf events"),
        .. Accepted(Agent,
            "allowed_devices check_agent_port_range_only? container_ports_isolated_range container_ports_watch_interval "
            + "egress_flow_classifier_parent egress_rate_limit_per_container egress_unique_flow_per_container? "
            + "ephemeral_ports_per_container eth0_name lo_name network_enable_snmp_statistics? "
            + "network_enable_socket_statistics_details? network_enable_socket_statistics_summary? xfs_kill_containers? "
            + "xfs_project_range default_container_shm_size",
            "it only configures an isolator that --isolation refuses"),

        .. Refused(Both, "modules_dir hooks master_detector", NoModules),
        .. Refused(Both, "http_authenticators", NoAccessModules, "basic"),
        .. Refused(Both, "firewall_rules",
            "endpoints cannot be disabled; use --authenticate_http, and get_endpoints in the silos' --acls", "{}"),
        .. Refused(Master, "modules master_contender", NoModules),
        .. Refused(Master, "allocator", NoModules, "hierarchical", "HierarchicalDRF"),
        .. Refused(Master, "authenticators", NoAccessModules, "crammd5"),
        .. Refused(Master, "authorizers", NoAccessModules, "local"),
        .. Refused(Master, "http_framework_authenticators", NoAccessModules, "basic"),
        .. Refused(Master, "rate_limits", "rates cannot be set for each principal; see --max_open_per_client", "{}"),
        .. Refused(Master, "fair_sharing_excluded_resource_names", "every scalar resource counts in the fair share"),
        .. Refused(Master, "framework_sorter role_sorter|user_sorter", "the allocator always uses DRF", "drf"),
        .. Refused(Master, "min_allocatable_resources", "a framework's offer needs 0.1 CPUs and more than 32 MB", "cpus:0.01|mem:32"),
        .. Refused(Agent, "disk_profile_adaptor qos_controller resource_estimator secret_resolver", NoModules),
        .. Refused(Agent, "authenticatee", NoAccessModules, "crammd5"),
        .. Refused(Agent, "authorizer", NoAccessModules, "local"),
        .. Refused(Agent, "acls", "an agent has no ACLs of its own; give --acls to the silos and --authenticate_http to the agent", "{}"),
        .. Refused(Agent, "bounding_capabilities effective_capabilities|allowed_capabilities",
            "the agent does not limit capabilities; run tasks as an unprivileged user or in containers"),
        .. Refused(Agent, "seccomp_config_dir seccomp_profile_name",
            "containers with an image get a built-in seccomp profile, and other tasks get none"),
        .. Refused(Agent, "disallow_sharing_agent_ipc_namespace?", "tasks outside containers share the agent's IPC namespace", "false"),
        .. Refused(Agent, "disallow_sharing_agent_pid_namespace?",
            "only --isolation=namespaces/pid gives each task a PID namespace", "false"),
        .. Refused(Agent, "enforce_container_ports?", "the agent does not check which ports a task listens on", "false"),
        .. Refused(Agent, "cgroups_net_cls_primary_handle cgroups_net_cls_secondary_handles",
            "the agent does not tag the packets of tasks"),
        .. Refused(Agent, "resource_provider_config_dir", "resource providers are not supported, so no agent creates disks"),
        .. Refused(Agent, "default_container_info", "only an image can be a default; use --default_container_image"),
        .. Refused(Agent, "docker_ignore_runtime?", "an image's entry point and variables always apply", "false"),
        .. Refused(Agent, "docker_kill_orphans?", "the agent always removes its own orphaned containers, and no others", "true"),
        .. Refused(Agent, "host_path_volume_force_creation", "the agent does not create missing host paths"),
        .. Refused(Agent, "ip6 ip6_discovery_command", "the agent reports one address for its tasks; see --ip"),
        .. Refused(Agent, "sandbox_directory", "the sandbox is always at /mnt/mesos/sandbox in a container", "/mnt/mesos/sandbox"),
        .. Refused(Agent, "volume_gid_range", "the agent does not assign groups to volumes"),
    ];

    /// <summary>The variable that switches TLS on, without its prefix <c>LIBPROCESS_SSL_</c>.</summary>
    public static readonly IReadOnlyList<MesosFlag> TlsSwitch =
        [.. Refused(Both, "enabled?", "TLS is off without --tls_cert, --tls_key and --tls_ca; give them", "false")];

    /// <summary>The variables that ask for stricter TLS, without the prefix.</summary>
    public static readonly IReadOnlyList<MesosFlag> TlsOptions =
    [
        .. Refused(Both, "require_cert? require_client_cert?",
            "HTTP callers are not asked for a certificate; use --authenticate_http", "false"),
        .. Refused(Both, "ciphers", SystemTls),
        .. Refused(Both, "ecdh_curves", SystemTls, "auto"),
        .. Refused(Both, "enable_tls_v1_2?", SystemTls, "true"),
    ];

    public static MesosFlag? Find(MesosPrograms programs, string name)
    {
        var key = Flag.KeyOf(name);
        return Rows.FirstOrDefault(row => (row.Programs & programs) != None && (row.Name == key || row.OldName == key));
    }

    private static IEnumerable<MesosFlag> Honoured(MesosPrograms programs, string names) =>
        Parse(programs, names, FlagSupport.Honoured, "", []);

    private static IEnumerable<MesosFlag> Accepted(MesosPrograms programs, string names, string reason) =>
        Parse(programs, names, FlagSupport.Accepted, reason, []);

    private static IEnumerable<MesosFlag> Refused(MesosPrograms programs, string names, string reason, params string[] harmless) =>
        Parse(programs, names, FlagSupport.Refused, reason, harmless);

    private static IEnumerable<MesosFlag> Parse(MesosPrograms programs, string list, FlagSupport support, string reason, string[] harmless)
    {
        foreach (var entry in list.Split(' '))
        {
            var names = entry.TrimEnd('?').Split('|');
            yield return new MesosFlag(programs, names[0], support, reason)
            {
                OldName = names.ElementAtOrDefault(1),
                IsBoolean = entry.EndsWith('?'),
                Harmless = harmless,
            };
        }
    }
}
