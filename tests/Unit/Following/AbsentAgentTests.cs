using System.Text;
using MesosOrleans.Cli.SandboxFiles;
using Xunit;

namespace MesosOrleans.Tests.Unit.Following;

/// <summary>Following one task's file while its agent does not answer.</summary>
public sealed class AbsentAgentTests : ServedLog
{
    [Fact]
    public async Task Following_goes_on_when_the_agent_returns()
    {
        using var output = new MemoryStream();
        Append("");

        await new FollowedFile(Log, output).Follow(LeaveAndReturn, Cancel);

        Assert.Equal("written meanwhile\n", Encoding.UTF8.GetString(output.ToArray()));

        Task<bool> LeaveAndReturn()
        {
            IsAgentAway = !IsAgentAway;
            Append(IsAgentAway ? "written meanwhile\n" : "");
            return Task.FromResult(!IsAgentAway);
        }
    }

    [Fact]
    public async Task An_agent_that_has_never_answered_is_an_error()
    {
        IsAgentAway = true;

        await Assert.ThrowsAsync<IOException>(() => new FollowedFile(Log, Stream.Null).Follow(() => Task.FromResult(false), Cancel));
    }
}
