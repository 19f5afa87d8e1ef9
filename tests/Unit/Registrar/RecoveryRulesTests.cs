using MesosOrleans.Registrar;
using MesosOrleans.Sessions;
using MesosOrleans.Tests.Unit.Slaves;
using Xunit;

namespace MesosOrleans.Tests.Unit.Registrar;

public sealed class RecoveryRulesTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch;

    private readonly SlaveRecovery _recovery = new(TimeSpan.FromMinutes(1), 100);
    private readonly SlaveHolders _holders = new();

    [Theory, InlineData(true, false, 1), InlineData(false, false, 0), InlineData(true, true, 0)]
    public void A_slave_is_late_only_if_it_was_woken_after_the_last_loss_of_a_silo(bool isWoken, bool losesSilo, int late)
    {
        var rounds = new RecoveryRounds(_recovery, _holders);
        rounds.Restart([ASlave.Id], [], Now);
        if (isWoken)
        {
            rounds.SlavesToWake.Dequeue();
        }

        if (losesSilo)
        {
            rounds.RecordSiloLoss();
        }

        rounds.Judge(Now.AddMinutes(1));
        Assert.Equal(late, rounds.SlavesToExpire.Count);
    }

    [Fact]
    public void A_repeated_admission_does_not_wait_for_an_agent_that_has_registered()
    {
        var admissions = new SlaveAdmissions(_recovery, _holders);
        var admit = new RegistryOperation.Admit(ASlave.Uuid(1), ASlave.Uuid(1), ASlave.Info());
        admissions.Complete(admit, new RegistryVerdict.Mutated(ASlave.Id), [], Now);
        Assert.Equal(1, _recovery.Count);

        admissions.Complete(new RegistryOperation.Readmit(ASlave.Uuid(2), admit.Info), new RegistryVerdict.Unchanged(ASlave.Id), [], Now);
        Assert.Equal(ASlave.Id, admissions.Complete(admit, new RegistryVerdict.Unchanged(ASlave.Id), [], Now).SlaveId);
        Assert.Equal(0, _recovery.Count);
    }

    [Theory, InlineData(1, true, true), InlineData(1, false, false), InlineData(2, true, false)]
    public void Only_the_confirmed_holder_removes_a_slave_and_otherwise_the_registrar_waits(int asker, bool isConfirmed, bool expected)
    {
        _holders.Take(ASlave.Id, new Epoch(ASlave.Uuid(1), 1));
        Assert.Equal(expected, new SlaveAdmissions(_recovery, _holders).TryApproveRemoval(ASlave.Id, ASlave.Uuid(asker), isConfirmed, Now));
        Assert.Equal(expected ? 0 : 1, _recovery.Count);
    }

    [Theory, Trait("Invariant", "8 the masters' trouble never ends a task")]
    [InlineData(1, true, false), InlineData(2, true, true), InlineData(3, false, true)]
    public void After_a_failover_pings_do_not_time_out_a_session_that_the_agent_has_left(int asker, bool hasSession, bool expected)
    {
        _holders.Take(ASlave.Id, new Epoch(ASlave.Uuid(1), 1));
        _holders.Take(ASlave.Id, new Epoch(ASlave.Uuid(2), 2));
        new RecoveryRounds(_recovery, _holders).Restart([], [], Now);

        var admissions = new SlaveAdmissions(_recovery, _holders);
        Assert.Equal(expected, admissions.TryApproveTimeout(ASlave.Id, ASlave.Uuid(asker), hasSession, isConfirmed: true, Now));
        Assert.Equal(expected ? 0 : 1, _recovery.Count);
    }
}
