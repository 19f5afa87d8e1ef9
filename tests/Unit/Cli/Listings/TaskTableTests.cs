using System.Text.Json;
using MesosOrleans.Cli.Describe;
using MesosOrleans.Cli.Listings;
using MesosOrleans.Terminal;
using Xunit;

namespace MesosOrleans.Tests.Unit.Cli.Listings;

public sealed class TaskTableTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.FromUnixTimeSeconds(1000);

    private static readonly JsonElement State = JsonElement.Parse(
        """{"frameworks": [{"id": "F", "name": "services"}], "slaves": [{"id": "S", "hostname": "node1"}]}""");

    [Fact]
    public void A_row_has_names_health_age_and_a_part_of_the_id_and_is_red_while_unhealthy() => Assert.Equal(
        "ID        NAME  FRAMEWORK  HOST   STATE    HEALTH     AGE\n\e[31m7728950e  web   services   node1  running  unhealthy  10m\e[0m\n",
        TaskTable.Render(State, [Task("web")], Now, 100, new Paint(true)));

    [Theory, InlineData(100), InlineData(80)]
    public void A_long_name_loses_its_middle(int width)
    {
        var row = TaskTable.Render(State, [Task($"a{new string('x', 500)}z")], Now, width, Paint.Off).Split('\n')[1];
        Assert.Matches("^7728950e  ax+…x+z  services .* 10m$", row);
        Assert.Equal(width, row.Length);
    }

    [Fact]
    public void A_description_escapes_control_characters() =>
        Assert.Contains(@"name:         \x1b[2J", DescriptionText.OfTask(State, Task(@"\u001b[2J"), Now), StringComparison.Ordinal);

    private static JsonElement Task(string name) => JsonElement.Parse(
        $$"""
        {"id": "{{name}}.instance-0f8fad5b-d9cb-469f-a165-70867728950e._app.1", "name": "{{name}}", "framework_id": "F", "slave_id": "S",
         "state": "TASK_RUNNING", "statuses": [{"state": "TASK_RUNNING", "timestamp": 400, "healthy": false}]}
        """);
}
