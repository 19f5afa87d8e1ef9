using MesosOrleans.ExternalContainerizer.Host;
using MesosOrleans.ExternalContainerizer.Plans;
using MesosOrleans.Launcher;

namespace MesosOrleans.ExternalContainerizer.Oci;

/// <summary>
/// A container as the process has it that launched it and stays: the runtime gives the container's first process our outputs, and leaves it to us as its parent, who alone learn how it ends.
/// </summary>
internal sealed class OciContainerClient(RuntimeClient runtime, string workDirectory, string containerId, Bundle bundle, ContainerPlan plan)
    : IDisposable
{
    private readonly MonitorSocket _monitor = MonitorSocket.Listen(workDirectory, containerId);
    private int _process;

    public string Id => containerId;

    /// <summary>Starts it; afterwards its first process is a child of this one.</summary>
    public void Start()
    {
        Native.AdoptOrphans();
        using var visit = NetworkVisit.Enter(new FileInfo(bundle.TeamNetwork).LinkTarget);
        foreach (var words in runtime.Start(containerId, bundle)) Run(words);
        _process = int.Parse(File.ReadAllText(bundle.PidFile), System.Globalization.CultureInfo.InvariantCulture);
    }

    /// <summary>Ends when its first process has ended, and this is recorded.</summary>
    public void Follow()
    {
        BundleStore.WriteExit(bundle, ChildProgram.Await(_process));
        Dispose();
    }

    /// <summary>Whoever waits for the container looks for how it ended.</summary>
    public void Dispose() => _monitor.Dispose();

    private void Run(IReadOnlyList<string> words)
    {
        var input = plan.HasInput && InputPipe.OpenToRead(plan.Directory) is >= 0 and var pipe
            ? pipe
            : ChildProgram.Open("/dev/null", toAppend: false);
        var output = ChildProgram.Open(Path.Combine(plan.Directory, plan.Stdout), toAppend: true);
        var errors = ChildProgram.Open(Path.Combine(plan.Directory, plan.Stderr), toAppend: true);
        try
        {
            var status = ChildProgram.Await(ChildProgram.Start(words, input, output, errors));
            if (status != 0) throw new ContainerizerException($"container '{containerId}' cannot be started: {Complaint()}");
        }
        finally
        {
            Native.close(input);
            Native.close(output);
            Native.close(errors);
        }
    }

    private string Complaint() => File.Exists(bundle.RuntimeLog) && File.ReadAllText(bundle.RuntimeLog).Trim() is { Length: > 0 } text ? text : "see the sandbox's stderr";
}
