using System.Globalization;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using MesosOrleans.ExternalContainerizer.Host;
using MesosOrleans.ExternalContainerizer.Oci;
using MesosOrleans.ExternalContainerizer.Plans;
using MesosOrleans.Launcher;

namespace MesosOrleans.ExternalContainerizer.Exec;

/// <summary>Has the runtime start a copy of the container's own process description with other arguments.</summary>
internal sealed class OciExec(Settings settings, string containerId) : IExecTarget
{
    private readonly OciLayout _layout = new(settings.WorkDirectory);

    public async Task<string> DescribeNetwork()
    {
        var pid = (await File.ReadAllTextAsync(_layout.BundleOf(containerId).PidFile)).Trim();

        // The file outlives the process, whose ID may be another task's by now. Only root has cgroups, and only root uses the ID.
        var processes = new ContainerProcesses(OciSpecRules.CgroupOf(containerId));
        if (Environment.IsPrivilegedProcess && !processes.Contains(int.Parse(pid, CultureInfo.InvariantCulture)))
            throw new ContainerizerException("it is not running");

        return pid;
    }

    public async Task<int> Run(ExecRequest request, Task stop)
    {
        var (pid, terminal) = Start(request);
        using var resizing = request.HasTerminal ? PosixSignalRegistration.Create(PosixSignal.SIGWINCH, _ => Resize(terminal)) : null;
        var output = Task.CompletedTask;
        if (request.HasTerminal)
        {
            Resize(terminal);
            _ = Relay.Start(() => Relay.Copy(0, terminal));
            output = Relay.Start(() => Relay.Copy(terminal, 1));
        }

        var processes = new ContainerProcesses(OciSpecRules.CgroupOf(containerId));
        var exit = Task.Run(() => ChildProgram.Await(pid));
        if (await Task.WhenAny(exit, stop) == stop)
        {
            processes.KillSession(pid);
            return ExecCalls.Killed;
        }

        processes.KillLeftovers(pid, request.HasTerminal);
        await Task.WhenAny(output, stop);
        var status = await exit;
        return (status & 0x7F) is > 0 and var signal ? 128 + signal : status >> 8;
    }

    private static void Resize(int terminal)
    {
        var (rows, columns) = ExecRequest.WindowSize;
        PseudoTerminal.Resize(terminal, rows, columns);
    }

    /// <summary>The runtime sends the terminal's name with it.</summary>
    private static int TerminalFrom(Socket connection) =>
        Linux.UnixSocket.ReceiveDescriptors((int)connection.Handle, stackalloc byte[256]) is [var terminal]
            ? terminal
            : throw new IOException("no terminal has arrived from the runtime");

    // The runtime detaches, so the command becomes a child of this process. Without a terminal it inherits our streams.
    private (int Pid, int Terminal) Start(ExecRequest request)
    {
        var runtime = RuntimeClient.Find(settings.Runtime) ?? throw new ContainerizerException("there is no OCI runtime");
        // The description repeats the spec's variables, so it goes beside the spec, which may be in memory.
        var spec = new FileInfo(_layout.BundleOf(containerId).Spec);
        var folder = Path.Combine(Path.GetDirectoryName(spec.LinkTarget ?? spec.FullName)!, "exec-" + Environment.ProcessId);
        var process = ProcessOf(request);
        Directory.CreateDirectory(folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        try
        {
            File.WriteAllText(folder + "/process.json", process);
            using var listener = request.HasTerminal ? new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified) : null;

            // The folder's own path may be too long for a socket address.
            var console = $"/proc/{Environment.ProcessId}/fd/{Native.Open(folder, Descriptors.PathOnly)}/console";
            listener?.Bind(new UnixDomainSocketEndPoint(console));
            listener?.Listen();
            string[] words =
            [
                runtime, "--root", _layout.State, "exec", "--detach", "--pid-file", folder + "/pid", "--process", folder + "/process.json",
                .. request.HasTerminal ? new[] { "--tty", "--console-socket", console } : [], containerId,
            ];
            Native.AdoptOrphans();
            using var visit = NetworkVisit.Enter(new FileInfo(_layout.BundleOf(containerId).TeamNetwork).LinkTarget);
            if (ChildProgram.Await(ChildProgram.Start(words, 0, 1, 2)) != 0)
                throw new ContainerizerException($"cannot start {request.Words[0]}");
            using var connection = listener?.Accept();
            var pid = int.Parse(File.ReadAllText(folder + "/pid"), CultureInfo.InvariantCulture);
            return (pid, connection is null ? -1 : TerminalFrom(connection));
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private string ProcessOf(ExecRequest request)
    {
        var process = JsonNode.Parse(File.ReadAllText(_layout.BundleOf(containerId).Spec))!["process"]!;
        var variables = Enumerable.Reverse(request.Variables).Concat(process["env"]!.AsArray().Select(variable => (string)variable!))
            .DistinctBy(variable => variable.Split('=')[0]);
        process["env"] = new JsonArray([.. variables.Select(variable => JsonValue.Create(variable))]);
        var chdir = ChdirCommand.PrefixIn([.. process["args"]!.AsArray().Select(word => (string)word!)]);
        process["args"] = new JsonArray([.. chdir.Concat(request.Words).Select(word => JsonValue.Create(word))]);
        process["terminal"] = request.HasTerminal;
        var (rows, columns) = ExecRequest.WindowSize;
        if (request.HasTerminal) process["consoleSize"] = new JsonObject { ["height"] = rows, ["width"] = columns };
        return process.ToJsonString();
    }
}
