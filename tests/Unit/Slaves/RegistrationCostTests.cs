using MesosOrleans.Protocol;
using MesosOrleans.Registrar;
using MesosOrleans.Sessions;
using MesosOrleans.Slaves;
using Xunit;

namespace MesosOrleans.Tests.Unit.Slaves;

public sealed class RegistrationCostTests
{
    /// <summary>Collecting what registrations allocate is a third of a silo's work in a burst. Raise this only with a reason.</summary>
    private const int MaxBytes = 2700;

    private readonly MasterSettings _settings = new();
    private readonly AdmitAnswer _admitted = new() { SlaveId = ASlave.Id };
    private readonly AgentRegistration _registration = new()
    {
        Info = ASlave.Info("cpus:4;mem:1024;disk:1024"),
        Total = ASlave.Info("cpus:4;mem:1024;disk:1024").Resources,
        Number = 1,
        IsFirst = true,
    };

    [Fact]
    public void The_rules_of_a_registration_stay_within_their_allocation_budget()
    {
        Register();
        var before = GC.GetAllocatedBytesForCurrentThread();
        var slave = Register();

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, MaxBytes);
        Assert.True(slave.Machine!.Connected);
    }

    private SlaveLifecycle Register()
    {
        // The registrar and the agent's grain each check the agent.
        var problem = SlaveValidation.Judge(AgentEligibility.Mark(_registration.Info, _settings));
        _ = AgentEligibility.Mark(_registration.Info, _settings);
        Assert.Null(problem ?? SlaveValidation.Judge(_registration));
        var slave = new SlaveLifecycle(ASlave.Id, ASlave.Activation, new HealthProbe(5), () => new OfferId("o"), () => Guid.Empty);
        slave.OpenSession(_registration, new Epoch(ASlave.Activation, 1), _admitted, new SlaveEffects());
        slave.ReportLedger();
        return slave;
    }
}
