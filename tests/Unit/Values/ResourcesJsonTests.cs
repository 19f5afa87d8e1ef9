using MesosOrleans.Flags;
using MesosOrleans.Values;
using Xunit;

namespace MesosOrleans.Tests.Unit.Values;

public sealed class ResourcesJsonTests
{
    private const string Json = """
        [ // One of each type.
          {"name": "cpus", "type": "SCALAR", "scalar": {"value": 2.5}},
          {"name": "disk", "type": "SCALAR", "scalar": {"value": 0}},
          {"name": "ports", "type": "RANGES", "ranges": {"range": [{"begin": 1, "end": "5"}]}, "role": "*"},
          {"name": "bays", "type": "SET", "set": {"item": ["a", "b",]}, "reservations": [{"type": "STATIC", "role": "web"}]},
        ]
        """;

    [Fact]
    public void Json_means_the_same_as_text() =>
        Assert.Equal(Resources.Parse("cpus(ads):2.5;ports:[1-5];bays(web):{a,b}"), Resources.Parse(Json, "ads"));

    [Fact]
    public void An_empty_entry_counts_as_given() =>
        Assert.Equal(["bays", "cpus", "disk", "ports"], ResourceNames.In(Json).Order(StringComparer.Ordinal));

    [Theory]
    [InlineData("0}}", """0}, "disk": {"source": {"type": "MOUNT"}}}""", "entry 2: 'disk.source' must have the type PATH")]
    [InlineData("0}}", """0}, "disk": {"persistence": {"id": "v"}}}""", "entry 2: 'disk' has the unsupported field 'disk.persistence'")]
    [InlineData("\"range\"", "\"rang\"", "'ranges.rang'")]
    [InlineData("2.5", "-1", "negative")]
    [InlineData("STATIC", "DYNAMIC", "'reservations'")]
    [InlineData("\"SET\"", "\"SET\", \"role\": \"ads\"", "differs")]
    [InlineData("RANGES", "RANGE", "entry 3")]
    [InlineData("cpus", "", "empty name")]
    [InlineData("cpus", @"\ud800", "Unicode")]
    [InlineData("2.5}", "2.5", "expected a JSON array")]
    public void What_would_be_dropped_is_refused_by_name(string good, string bad, string message) => Assert.Contains(
        message, Assert.Throws<FormatException>(() => Resources.Parse(Json.Replace(good, bad, StringComparison.Ordinal))).Message,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("CPUS:1;memory(ads):512", 2)]
    [InlineData("cpus:1;cores:[0-3];disks:{a};gpus:1", 0)]
    public void A_name_that_fails_to_limit_a_detected_resource_gets_a_warning(string text, int count) =>
        Assert.Equal(count, ResourceNames.Warnings(text).Count());
}
