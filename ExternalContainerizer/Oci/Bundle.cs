namespace MesosOrleans.ExternalContainerizer.Oci;

/// <summary>Where the OCI backend keeps what it has, below the agent's work directory.</summary>
internal sealed record OciLayout(string WorkDirectory)
{
    public string Top => Path.Combine(WorkDirectory, "containerizer");

    /// <summary>The runtime's own state.</summary>
    public string State => Path.Combine(Top, "state");

    /// <summary>Layouts that were unpacked.</summary>
    public string Images => Path.Combine(Top, "images");

    public string Bundles => Path.Combine(Top, "bundles");

    public Bundle BundleOf(string containerId) => new(Path.Combine(Bundles, containerId));
}

/// <summary>
/// A container's folder: what the container is made of, and how it ended, which its parent alone learns. Whether there is a container, and whether it runs, only its runtime says.
/// </summary>
internal sealed record Bundle(string Folder)
{
    public string Spec => Path.Combine(Folder, "config.json");

    /// <summary>The image's root filesystem, as a link: its own path may have characters that options of mount have not.</summary>
    public string Image => Path.Combine(Folder, "image");

    /// <summary>The image with what the container writes over it.</summary>
    public string Root => Path.Combine(Folder, "rootfs");

    /// <summary>
    /// Where <see cref="Root"/> links to for a team's container. The runtime enters it as the team's user, who cannot pass
    /// <see cref="OciLayout.Top"/>.
    /// </summary>
    public string TeamRoot => Path.GetFullPath($"../../../roots/{Path.GetFileName(Folder)}/rootfs", Folder);

    /// <summary>
    /// A link to the network namespace of a team's container, if it has one. The runtime is started in there, because runc 1.1 joins the
    /// user namespace first when it runs a command, and then has no right to join the network.
    /// </summary>
    public string TeamNetwork => Path.Combine(Folder, "network");

    /// <summary>A link whose text is the parent of a team's container's cgroup.</summary>
    public string TeamCgroup => Path.Combine(Folder, "cgroup");

    public string Upper => Path.Combine(Folder, "upper");

    public string Work => Path.Combine(Folder, "work");

    /// <summary>The first process, by the runtime.</summary>
    public string PidFile => Path.Combine(Folder, "pid");

    /// <summary>The first process's status as <c>waitpid</c> gave it, once it has ended.</summary>
    public string Exit => Path.Combine(Folder, "exit");

    /// <summary>The stop signal, if the image or the task names one.</summary>
    public string StopSignal => Path.Combine(Folder, "stop-signal");

    /// <summary>What the runtime complains of.</summary>
    public string RuntimeLog => Path.Combine(Folder, "runtime.log");

    public string Volume(int number) => Path.Combine(Folder, "volumes", number.ToString(System.Globalization.CultureInfo.InvariantCulture));
}
