using MesosOrleans.Services;
using MesosOrleans.Services.Definitions;
using MesosOrleans.Tests.Unit.Marathon;
using MesosOrleans.Tests.Unit.Services.Queue;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Xunit;

namespace MesosOrleans.Tests.Unit.Definitions;

public sealed class LiveSettingsTests : IDisposable
{
    private static readonly LiveSettings Settings = new()
    {
        Verbatim = "requirePorts",
        Backup = new() { PasswordSecret = "key", Keep = [new("daily", 2)] },
        MovesOnDrain = true,
        Priority = -7,
        IsPreemptible = true,
    };

    private readonly ServiceProvider _services = new ServiceCollection().AddSerializer().BuildServiceProvider();

    public void Dispose() => _services.Dispose();

    [Fact]
    public void A_change_of_any_live_setting_is_a_change_that_keeps_the_copies()
    {
        var before = Apps.App() with { Live = Settings };
        var changed =
            from site in FieldSite.In(Settings)
            from value in site.OtherValues()
            where !DefinitionComparer.AreEqual(value, site.Value)
            select before with { Live = (LiveSettings)site.With(value) };

        Assert.NotEmpty(changed);
        Assert.All(changed, after => Assert.True(DefinitionComparer.HasSameConfig(before, after)));
        Assert.All(changed, after => Assert.False(DefinitionComparer.HasSameScale(before, after)));
    }

    [Fact]
    public void A_rollback_to_another_configuration_keeps_the_scale_and_the_live_settings()
    {
        var live = Settings with { Verbatim = null };
        var first = Apps.App() with { Instances = 1, Version = DateTimeOffset.UnixEpoch };
        var second = first with { Task = first.Task with { Cmd = "new" }, Version = first.Version.AddDays(1) };
        var third = second with { Instances = 3, Live = live, Version = first.Version.AddDays(2) };

        var named = AppUpdate.GoBack(third, first).Definition!;
        var previous = ServiceRollback.Previous(third, [first, third])!;

        Assert.Equal((first.Task.Cmd, 3, live), (named.Task.Cmd, named.Instances, named.Live));
        Assert.Equal((first.Task.Cmd, live), (previous.Task.Cmd, previous.Live));
        Assert.Equal(second.Live with { Backup = live.Backup }, ServiceRollback.Previous(third, [first, second, third])!.Live);
    }

    [Fact]
    public void An_undone_update_returns_to_the_live_settings_from_just_before_it()
    {
        var world = new QueueWorld(4);
        world.Deploy("web", "'labels': {'v': '1'}");
        world.Deploy("web", "'labels': {'v': '2'}, 'cpus': 99, 'priority': -3");
        var update = world.Deploy("web", "'labels': {'v': '3'}, 'cpus': 99, 'priority': -5").Deployment!;

        Assert.Null(world.Cluster.Ask((machine, _) => machine.Services.Requests.Cancel(update.Id, revert: true, null)).Refusal);

        var web = world.Cluster.Machine.State.Services.Find("/web")!.Definition;
        Assert.Equal(("1", -3), (web.Task.Labels[0].Value, web.Priority));
    }

    [Fact]
    public void A_definition_of_format_4_keeps_its_live_settings()
    {
        var stored = new Format4Definition(
            "/web", new(), Settings.Verbatim, Settings.Backup, Settings.MovesOnDrain, Settings.Priority, Settings.IsPreemptible);

        var read = Convert<Format4Definition, ServiceDefinition>(stored);

        Assert.Equivalent(Settings, read.Live, strict: true);
        Assert.Equivalent(Settings, Convert<ServiceDefinition, ServiceDefinition>(read).Live, strict: true);
    }

    [Fact]
    public void A_scaled_version_of_format_4_keeps_its_live_settings()
    {
        var stored = new Format4Scale(
            "/web", Settings.Verbatim, Settings.Backup, Settings.MovesOnDrain, Settings.Priority, Settings.IsPreemptible);

        var read = Convert<Format4Scale, ScaledVersion>(stored);

        Assert.Equivalent(Settings, read.Live, strict: true);
        Assert.Equivalent(Settings, Convert<ScaledVersion, ScaledVersion>(read).Live, strict: true);
    }

    /// <summary>A record is stored without the name of its type, so only the numbers of its fields count.</summary>
    private TRead Convert<TWritten, TRead>(TWritten value)
    {
        var serializer = _services.GetRequiredService<Serializer>();
        return serializer.Deserialize<TRead>(serializer.SerializeToArray(value))!;
    }
}

[GenerateSerializer, Alias("tests.Format4Definition")]
internal sealed record Format4Definition(
    [property: Id(0)] string Id, [property: Id(1)] TaskTemplate Task, [property: Id(14)] string? Verbatim,
    [property: Id(22)] BackupPolicy? Backup, [property: Id(23)] bool MovesOnDrain, [property: Id(24)] int Priority,
    [property: Id(25)] bool IsPreemptible);

[GenerateSerializer, Alias("tests.Format4Scale")]
internal sealed record Format4Scale(
    [property: Id(0)] string Id, [property: Id(5)] string? Verbatim, [property: Id(6)] BackupPolicy? Backup,
    [property: Id(7)] bool MovesOnDrain, [property: Id(8)] int Priority, [property: Id(9)] bool IsPreemptible);
