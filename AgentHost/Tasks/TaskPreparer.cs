using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.AgentHost.Secrets;
using MesosOrleans.AgentHost.Volumes;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Tasks;

/// <summary>Gives a container its templates, files, shared volumes and secret files. Call it while the sandbox is new.</summary>
internal sealed class TaskPreparer(ContainerSettings settings, SecretFiles secrets)
{
    public ContainerSpec Prepare(ContainerSpec spec)
    {
        List<SecretFile> secretFiles = [];
        if (spec.Setup is { } setup && setup.Templates.Length + setup.Files.Length + setup.Mounts.Length > 0)
        {
            spec = Prepare(spec, setup, secretFiles);
        }

        return spec.SecretsOf is { } task ? secrets.Prepare(spec, task, secretFiles) : spec;
    }

    private static ContainerSpec WithVariables(ContainerSpec spec, TaskSetup setup, Dictionary<string, string> variables)
    {
        if (spec.External is { Task: { Command: { } command } task } request)
        {
            var filled = setup.Templates.Select(template => new EnvironmentVariable(template.Key, variables[template.Key]));
            command = command with { Environment = [.. filled.UnionBy(command.Environment, variable => variable.Name)] };
            spec = spec with { External = request with { Task = task with { Command = command } } };
        }

        return spec with { Environment = variables };
    }

    private static Volume MountOf(SharedMount mount, int index) => new()
    {
        ContainerPath = mount.Path,
        HostPath = $"{VolumeLayout.PlaceOfShared(index)}/{SharedMount.DataDirectory}",
        Mode = mount.IsReadOnly ? VolumeMode.Ro : VolumeMode.Rw,
    };

    private ContainerSpec Prepare(ContainerSpec spec, TaskSetup setup, List<SecretFile> secretFiles)
    {
        var hasImage = settings.Containerizers.HasImage(spec);
        var user = ContainerUserClient.AccountOf(spec);
        var variables = new Dictionary<string, string>(spec.Environment);
        var templates = new TaskTemplates(setup, variables, hasImage, spec.SecretsOf, settings.Vault);
        templates.AddVariablesTo(variables);
        spec = WithVariables(spec, setup, variables);

        var files = new TaskFiles(spec.Directory, user);
        files.Write(setup.Files, templates);
        secretFiles.AddRange(files.Secrets);

        // A helper takes its volumes whole, where they appear.
        if (setup.Helper is not null) return spec;

        var shared = setup.Mounts.Select(MountOf).ToList();
        if (!hasImage)
        {
            shared.ForEach(one => SecretFiles.Link(spec.Directory, one.ContainerPath, Path.Combine(spec.Directory, one.HostPath!), user));
            return spec;
        }

        var container = spec.Container ?? new() { Type = ContainerType.Mesos };
        files.CreateMountPoints([.. container.Volumes, .. shared]);
        spec = spec.With(container with { Volumes = [.. container.Volumes, .. files.Mounts, .. shared], Raw = [] });
        return WithSeeds(spec, setup);
    }

    private ContainerSpec WithSeeds(ContainerSpec spec, TaskSetup setup)
    {
        var layout = new VolumeLayout(settings.WorkDirectory);
        var lines = setup.Mounts.Where(mount => mount.IsFilledFromImage).Select(mount => $"{layout.DirectoryOf(mount)}\t{mount.Path}");
        var request = spec.External!;
        var variables = request.Environment.SetItem(SharedMount.SeedsVariable, string.Join('\n', lines));
        return spec with { External = request with { Environment = variables } };
    }
}
