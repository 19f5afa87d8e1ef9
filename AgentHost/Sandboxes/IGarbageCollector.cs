namespace MesosOrleans.AgentHost.Sandboxes;

/// <summary>Deletes directories that nobody uses any more, by age and by how full the disk is (rule 13.14).</summary>
internal interface IGarbageCollector
{
    /// <summary>
    /// Deletes the directory <c>--gc_delay</c> after it was modified, sooner under disk pressure. A path that is scheduled already gets the
    /// new time.
    /// </summary>
    /// <param name="path">Full path of a directory under the agent's work directory.</param>
    /// <param name="modified">From when on nobody uses it.</param>
    void Schedule(string path, DateTimeOffset modified);

    /// <summary>
    /// Takes the directory of a run, an executor, a framework or a slave back, and those of them that it lies in, because it is about to be used (rule 11.2). It may be gone already; so create it after this call, not before.
    /// What is in use from a former process is taken back before anything is scheduled or inherited: from then on all else on the disk counts as unused.
    /// </summary>
    void Unschedule(string path);

    /// <summary>
    /// Has the sandboxes of former processes scheduled, and what they lie in; but not what this process has taken back, before or after this call. Called once, it returns at once: there may be
    /// so many that the masters would give the slave up before all are found.
    /// </summary>
    void Inherit();

    /// <summary>Checks the disk now instead of at the next <c>--disk_watch_interval</c>. Returns at once.</summary>
    void Wake();
}
