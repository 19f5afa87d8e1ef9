using System.Runtime.InteropServices;
using MesosOrleans.VolumeHelpers;
using MesosOrleans.VolumeSteps;

// Does one step of a volume operation. The scheduler runs it as a task of the service's user, with the volumes at .volumes/N.
// The agent reports the result file after a success. After a failure that file has the cause, or else standard error has.
if (args is not [var work] || StepJson.Read<StepOrder>(Environment.GetEnvironmentVariable(StepOrder.Variable) ?? "") is not { } order)
{
    Console.Error.WriteLine($"Only the scheduler starts {HelperProtocol.Program}; see 'mesos volumes --help'.");
    return 2;
}

using var termination = PosixSignalRegistration.Create(PosixSignal.SIGTERM, signal => signal.Cancel = ToolProcess.InterruptAll());
var step = new StepContext(order);
try
{
    StepContext.Begin();
    var result = Run(work, step);
    step.Finish(result);
    return 0;
}
catch (Exception e) when (e is StepException or IOException or UnauthorizedAccessException)
{
    step.Scratch.Remove();
    StepContext.Fail(e.Message);
    return 1;
}

static StepResult Run(string work, StepContext step) => work switch
{
    "export" => new ArchiveSteps(step).Export(),
    "import" => new ArchiveSteps(step).Import(),
    "prepare" => new BackupSteps(step).Prepare(),
    "save" => new BackupSteps(step).Save(),
    "check" => new ProofSteps(step).Check(),
    "verify" => new ProofSteps(step).Verify(),
    "prune" => new RepositorySteps(step).Prune(),
    "list" or "choose" => new RepositorySteps(step).List(),
    "password" => new RepositorySteps(step).ChangeKey(),
    "restore" => new RestoreStep(step).Run(),
    "reclaim" => step.ConfirmVolumes(),
    "send-live" => new MoveSteps(step).SendLive(),
    "receive-live" => new MoveSteps(step).ReceiveLive(),
    "send-final" => new MoveSteps(step).SendFinal(),
    "receive-final" => new MoveSteps(step).ReceiveFinal(),
    _ => throw new StepException($"'{work}' is no step of a volume operation"),
};
