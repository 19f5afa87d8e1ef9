using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.AgentHost.Volumes;
using MesosOrleans.Protocol;
using MesosOrleans.Reservations;
using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Unit.AgentHost.Tasks;
using MesosOrleans.Values;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MesosOrleans.Tests.Unit.AgentHost.Volumes;

/// <summary>An agent's operations and volumes on a real work directory, without the agent.</summary>
internal sealed class VolumeScene : IDisposable
{
    public static readonly Resources Configured = Resources.Parse("cpus:4;disk:100;disk(db):100");
    public static readonly Resource Data = Disk(10).AsVolume("v", "data");

    private readonly TemporaryFolder _folder = new();

    public VolumeScene() => Restart();

    public string Folder => _folder.Path;

    public string Work => Folder + "/work";

    /// <summary>The directory of <see cref="Data"/>.</summary>
    public string Home => Work + "/volumes/roles/db/v";

    public FakeTimeProvider Time { get; } = new();

    public VolumeAttachments Attachments { get; private set; } = null!;

    public VolumeStore Store { get; private set; } = null!;

    public AgentOperations Operations { get; private set; } = null!;

    public static VolumeAttachments AttachmentsIn(string work) =>
        new(new VolumeLinks(work), new VolumeHandover(work), NullLogger<VolumeAttachments>.Instance);

    public static Resource Disk(int megabytes, string role = "db") => Resource.Scalar("disk", megabytes * 1000, role);

    public void Restart(Resources? configured = null)
    {
        Store?.Dispose();
        Attachments = AttachmentsIn(Work);
        Store = new VolumeStore(Work, configured ?? Configured, Attachments, Time, NullLogger<VolumeStore>.Instance);
        Operations = new AgentOperations(configured ?? Configured, Store, Time);
        Operations.Observe(default);
    }

    public OperationRecord Apply(OfferOperation operation) => Operations.Apply(new(Guid.NewGuid(), new FrameworkId("F"), operation))!;

    /// <summary>Creates a volume with one file, and returns the file's path.</summary>
    public string Fill(Resource volume)
    {
        Assert.Null(Apply(OfferOperation.Create(volume)).Message);
        var file = new VolumeLayout(Work).DirectoryOf(volume) + "/rows";
        File.WriteAllText(file, "kept");
        return file;
    }

    public async Task Finish(OperationRecord destroy)
    {
        await Store.Erase(destroy.Operation.Resources);
        Assert.Equal(OperationState.Finished, Operations.EndErasure(destroy).State);
    }

    public SandboxPath Sandbox(string container)
    {
        var sandbox = new SandboxPath(Work + "/slaves/runs", new ContainerId(container));
        Directory.CreateDirectory(sandbox.Directory);
        return sandbox;
    }

    public Task Attach(string container, Resource volume, string task = "t", uint? user = null) => Attachments.Attach(
        Attachments.Claim(Sandbox(container), new VolumeLayout(Work).UsesOf(ATask.With(task) with { Resources = Resources.Of(volume) })),
        user is { } id ? new("user", id, id, []) : null,
        CancellationToken.None);

    /// <summary>Mounts <see cref="Data"/> as the volume of a group.</summary>
    public Task Mount(string container, uint user)
    {
        var task = ATask.With(container) with { Setup = new() { Mounts = [new() { Role = "db", VolumeId = "v", Path = "data" }] } };
        var claims = Attachments.Claim(Sandbox(container), new VolumeLayout(Work).UsesOf(task));
        return Attachments.Attach(claims, new("user", user, user, []), CancellationToken.None);
    }

    public void Dispose()
    {
        new VolumeLinks(Work).RemoveAllBut([]);
        Store.Dispose();
        _folder.Dispose();
    }
}
