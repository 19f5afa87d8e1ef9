namespace MesosOrleans.Silo.Web;

/// <summary>What of the web UI was switched on.</summary>
/// <param name="HasDashboard">Orleans's own dashboard stands beside it.</param>
/// <param name="MayAct">Kill and shutdown are offered to whoever looks: not where people have to authenticate for that. Where they log in, the <see cref="Viewer"/> is asked.</param>
internal sealed record WebOptions(bool HasDashboard, bool MayAct);
