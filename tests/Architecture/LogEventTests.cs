using System.Reflection;
using Microsoft.Extensions.Logging;
using Xunit;

namespace MesosOrleans.Tests.Architecture;

/// <summary>An event ID names one log message in the whole product, so that a filter on it selects nothing else.</summary>
public sealed class LogEventTests
{
    private const BindingFlags Declared =
        BindingFlags.DeclaredOnly | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.Instance;

    private static readonly LogEvent[] Events =
    [
        .. from type in ProductTypes.All
           from method in type.GetMethods(Declared)
           from message in method.GetCustomAttributes<LoggerMessageAttribute>()
           select new LogEvent(message.EventId, $"{type.Name}.{method.Name}"),
    ];

    [Fact]
    public void Each_log_message_states_its_event_ID()
    {
        Assert.NotEmpty(Events);
        Assert.Empty(Events.Where(logged => logged.Id <= 0).Select(logged => logged.Method));
    }

    [Fact]
    public void No_two_log_messages_share_an_event_ID()
    {
        var shared = Events
            .GroupBy(logged => logged.Id, logged => logged.Method)
            .Where(methods => methods.Count() > 1)
            .Select(methods => $"{methods.Key}: {string.Join(", ", methods)}");

        Assert.Equal("", string.Join('\n', shared));
    }

    private sealed record LogEvent(int Id, string Method);
}
