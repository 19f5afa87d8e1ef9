using System.Globalization;
using System.Net;
using System.Net.Sockets;
using MesosOrleans.Cli.Cluster;
using MesosOrleans.Cli.SandboxFiles;
using MesosOrleans.Cli.Services;
using MesosOrleans.Flags;
using MesosOrleans.Linux;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Exec;

/// <summary><c>mesos port-forward</c>: listens on loopback, and joins each connection to a task's port.</summary>
internal static class PortForwardCommand
{
    private const string Positional = "TASK LOCAL[:REMOTE]...";

    public static readonly FlagSet Set = new(
        "mesos port-forward",
        "Connects ports of 127.0.0.1 to a task until Ctrl-C. REMOTE defaults to LOCAL if the task has that port, and else to its first.",
        [ClusterFlags.Master, .. ClusterFlags.Access, SandboxTarget.Framework, PodTasks.Container, OwnerFlags.LocalUsers], Positional);

    public static async Task<int> Run(string[] args)
    {
        if (!ProgramFlags.Read(Set, args, out var values, out var code)) return code;
        if (values.Positional is not [var task, _, ..]) throw new FlagException($"expected {Positional}, as in 'port-forward db 5432'");

        var pairs = values.Positional.Skip(1).Select(ParsePorts).ToList();
        var users = UsersOf(values);
        using var interrupt = new Interrupt();
        using var master = new MasterHttp(values);
        using var forwarder = new PortForwarder(master, values, task);
        List<Task> listening = [];
        foreach (var pair in pairs)
        {
            var remote = await forwarder.Check(pair, interrupt.Token);
            var listener = Listen(pair.Local);
            await Console.Out.WriteLineAsync(TerminalText.Escape($"{listener.LocalEndpoint} leads to {remote}"));
            listening.Add(Accept(listener, users, forwarder, pair, interrupt.Token));
        }

        await await Task.WhenAny(listening);
        return ExitCodes.Ok;
    }

    /// <summary>Null where the kernel cannot tell the user of a connection.</summary>
    private static LocalUsers? UsersOf(FlagValues values)
    {
        try
        {
            return OperatingSystem.IsLinux() ? LocalUsers.Of(values.Get(OwnerFlags.LocalUsers) ?? []) : null;
        }
        catch (FormatException e)
        {
            throw new FlagException($"--{OwnerFlags.LocalUsers.Name}: {e.Message}");
        }
    }

    private static PortPair ParsePorts(string text)
    {
        var numbers = Array.ConvertAll(text.Split(':'), NumberOf);
        return numbers switch
        {
            [{ } local] => new(local, null),
            [{ } local, > 0 and var remote] => new(local, remote),
            _ => throw new FlagException($"'{text}' is not a port or a pair such as 8080:80; a local port of 0 takes a free one"),
        };

        static int? NumberOf(string word) => ushort.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out var n) ? n : null;
    }

    private static TcpListener Listen(int port)
    {
        var listener = new TcpListener(IPAddress.Loopback, port);
        try
        {
            listener.Start();
            return listener;
        }
        catch (SocketException e)
        {
            listener.Dispose();
            throw new CliException($"cannot listen on 127.0.0.1:{port}: {e.Message}; choose another local port, or 0 for a free one");
        }
    }

    private static async Task Accept(
        TcpListener listener, LocalUsers? users, PortForwarder forwarder, PortPair pair, CancellationToken cancel)
    {
        using (listener)
        {
            while (true)
            {
                // The tunnel has this user's rights, which are not for the machine's other users.
                var client = await listener.AcceptSocketAsync(cancel);
                var user = SocketOwners.OfClient((IPEndPoint)client.RemoteEndPoint!, (IPEndPoint)listener.LocalEndpoint);
                if (users?.Validate(user) is { } reason)
                {
                    ServiceSession.Report($"mesos port-forward: refused a connection: {reason}; --local_users admits other users");
                    client.Close(0);
                    continue;
                }

                _ = forwarder.Serve(client, pair, cancel);
            }
        }
    }
}
