using System.Runtime.InteropServices;
using System.Text.Json;

namespace MesosOrleans.ExternalContainerizer.Oci;

/// <summary>
/// The default seccomp profile, which allows nothing that Docker's denies. A call that it does not know fails with ENOSYS, so that a newer
/// C library falls back to an older call. That includes clone3, whose flags a filter cannot read.
/// </summary>
internal static class SeccompProfile
{
    private const int NotPermitted = 1, NotImplemented = 38, CryptoSockets = 38, VirtualMachineSockets = 40, LastSocketFamily = 45;

    /// <summary>The CLONE_NEW flags of clone.</summary>
    private const int NewNamespaces = 0x7e020000, NewUserNamespace = 0x10000000;

    /// <summary>These calls administer the machine or are not namespaced. They fail with EPERM, as under Docker.</summary>
    private const string Denied =
        "acct add_key bpf clock_settime clock_settime64 create_module delete_module fanotify_init finit_module fsconfig fsmount fsopen "
        + "fspick get_kernel_syms init_module io_uring_enter io_uring_register io_uring_setup ioperm iopl kcmp kexec_file_load kexec_load "
        + "keyctl lookup_dcookie migrate_pages mount mount_setattr move_mount move_pages nfsservctl open_by_handle_at open_tree "
        + "perf_event_open pidfd_getfd pivot_root query_module quotactl quotactl_fd reboot request_key setdomainname sethostname setns "
        + "settimeofday stime swapoff swapon sysfs syslog _sysctl umount umount2 unshare uselib userfaultfd ustat vhangup vm86 vm86old "
        + "get_mempolicy mbind set_mempolicy set_mempolicy_home_node process_madvise";

    /// <summary>Linux and its 32-bit form, each also with UNAME26, and the query. The others weaken memory protection.</summary>
    private static readonly long[] Personalities = [0, 0x8, 0x20000, 0x20008, uint.MaxValue];

    public static void Write(Utf8JsonWriter json)
    {
        json.WriteStartObject("seccomp");
        json.WriteString("defaultAction", "SCMP_ACT_ERRNO");
        json.WriteNumber("defaultErrnoRet", NotImplemented);
        WriteList(json, "architectures", RuntimeInformation.ProcessArchitecture switch
        {
            Architecture.X64 => "SCMP_ARCH_X86_64 SCMP_ARCH_X86 SCMP_ARCH_X32",
            Architecture.Arm64 => "SCMP_ARCH_AARCH64 SCMP_ARCH_ARM",
            _ => "",
        });
        json.WriteStartArray("syscalls");
        Rule(json, AllowedSystemCalls.All, isAllowed: true);
        Rule(json, Denied, isAllowed: false);
        Rule(json, "socket", isAllowed: true, ("LT", CryptoSockets, 0));
        for (var family = CryptoSockets; family <= LastSocketFamily; family++)
        {
            Rule(json, "socket", family is not (CryptoSockets or VirtualMachineSockets), ("EQ", family, 0));
        }

        foreach (var personality in Personalities) Rule(json, "personality", isAllowed: true, ("EQ", personality, 0));
        Rule(json, "clone", isAllowed: true, ("MASKED_EQ", NewNamespaces, 0));
        Rule(json, "clone", isAllowed: false, ("MASKED_EQ", NewUserNamespace, NewUserNamespace));
        json.WriteEndArray();
        json.WriteEndObject();
    }

    private static void Rule(Utf8JsonWriter json, string names, bool isAllowed, (string Test, long First, long Second)? argument = null)
    {
        json.WriteStartObject();
        WriteList(json, "names", names);
        json.WriteString("action", isAllowed ? "SCMP_ACT_ALLOW" : "SCMP_ACT_ERRNO");
        if (!isAllowed) json.WriteNumber("errnoRet", NotPermitted);
        if (argument is var (test, first, second))
        {
            json.WritePropertyName("args");
            json.WriteRawValue($$"""[{"index":0,"op":"SCMP_CMP_{{test}}","value":{{first}},"valueTwo":{{second}}}]""");
        }

        json.WriteEndObject();
    }

    private static void WriteList(Utf8JsonWriter json, string name, string words)
    {
        json.WriteStartArray(name);
        foreach (var word in words.Split(' ', StringSplitOptions.RemoveEmptyEntries)) json.WriteStringValue(word);
        json.WriteEndArray();
    }
}
