using MesosOrleans.Protocol;
using MesosOrleans.Slaves;
using Xunit;

namespace MesosOrleans.Tests.Unit.Slaves;

public sealed class SlaveChangeLogTests
{
    private static readonly SlaveId A = new("a");
    private static readonly SlaveId B = new("b");

    private readonly SlaveChangeLog _log = new(capacity: 4);

    [Fact]
    public void Each_reader_gets_each_slave_that_changed_since_its_own_position_once()
    {
        var (early, nothing) = _log.Read(null);
        _log.Add(A);
        var (late, _) = _log.Read(null);
        _log.Add(B);
        _log.Add(B);

        Assert.Null(nothing);
        Assert.Equal([A, B], _log.Read(early).Slaves!);
        Assert.Equal([B], _log.Read(late).Slaves!);
        Assert.Empty(_log.Read(_log.Read(late).Next).Slaves!);
    }

    [Fact]
    public void A_reader_that_fell_behind_is_told_so_and_not_given_a_part()
    {
        Array.ForEach([A, A, A, A, B], _log.Add);

        Assert.Null(_log.Read(1).Slaves);
        Assert.Equal([A, B], _log.Read(2).Slaves!);
        Assert.Null(_log.Read(6).Slaves);
    }
}
