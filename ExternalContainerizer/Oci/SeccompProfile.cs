using System.Runtime.InteropServices;
using System.Text.Json;

namespace MesosOrleans.ExternalContainerizer.Oci;

/// <summary>
/// The default seccomp profile. It denies the system calls that administer the machine, are not namespaced, or open large parts of the
/// kernel to unprivileged code. It lists what is denied, so that images with a newer C library keep working.
/// </summary>
internal static class SeccompProfile
{
    private const int NotPermitted = 1, NotImplemented = 38, NewUserNamespace = 0x10000000, VirtualMachineSockets = 40;

    private const string Denied =
        "acct add_key bpf clock_settime clock_settime64 create_module delete_module fanotify_init finit_module fsconfig fsmount fsopen "
        + "fspick get_kernel_syms init_module io_uring_enter io_uring_register io_uring_setup ioperm iopl kcmp kexec_file_load kexec_load "
        + "keyctl lookup_dcookie migrate_pages mount mount_setattr move_mount move_pages nfsservctl open_by_handle_at open_tree "
        + "perf_event_open pidfd_getfd pivot_root query_module quotactl quotactl_fd reboot request_key setdomainname sethostname setns "
        + "settimeofday stime swapoff swapon sysfs syslog _sysctl umount umount2 unshare uselib userfaultfd ustat vhangup vm86 vm86old";

    public static void Write(Utf8JsonWriter json)
    {
        json.WriteStartObject("seccomp");
        json.WriteString("defaultAction", "SCMP_ACT_ALLOW");
        WriteList(json, "architectures", RuntimeInformation.ProcessArchitecture switch
        {
            Architecture.X64 => "SCMP_ARCH_X86_64 SCMP_ARCH_X86 SCMP_ARCH_X32",
            Architecture.Arm64 => "SCMP_ARCH_AARCH64 SCMP_ARCH_ARM",
            _ => "",
        });
        json.WriteStartArray("syscalls");
        Deny(json, Denied, NotPermitted);
        Deny(json, "socket", NotPermitted, (uint.MaxValue, VirtualMachineSockets));

        // The other namespaces need a capability that containers lack.
        Deny(json, "clone", NotPermitted, (NewUserNamespace, NewUserNamespace));

        // A filter cannot read the flags of clone3. This error makes C libraries fall back to clone.
        Deny(json, "clone3", NotImplemented);
        json.WriteEndArray();
        json.WriteEndObject();
    }

    private static void Deny(Utf8JsonWriter json, string names, int errno, (long Mask, long Value)? firstArgument = null)
    {
        json.WriteStartObject();
        WriteList(json, "names", names);
        json.WriteString("action", "SCMP_ACT_ERRNO");
        json.WriteNumber("errnoRet", errno);
        if (firstArgument is var (mask, value))
        {
            json.WritePropertyName("args");
            json.WriteRawValue($$"""[{"index":0,"op":"SCMP_CMP_MASKED_EQ","value":{{mask}},"valueTwo":{{value}}}]""");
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
