using System.Collections.Immutable;
using MesosOrleans.Pages;
using MesosOrleans.Silo.Cluster;

namespace MesosOrleans.Silo.Web.Feeds;

/// <summary>Makes the pages' model of each reading of the <see cref="ClusterFeed"/>, before the feed's watchers hear of it.</summary>
internal sealed class ClusterModels
{
    private const int EventsMax = 200;

    private readonly MasterSettings _settings;

    public ClusterModels(ClusterFeed feed, MasterSettings settings)
    {
        _settings = settings;
        feed.Taken += Take;
    }

    /// <summary>Null until the first reading.</summary>
    public ClusterModel? Latest { get; private set; }

    /// <summary>What has changed from reading to reading, the newest first.</summary>
    public ImmutableArray<ClusterEvent> Events { get; private set; } = [];

    private void Take(ClusterReading reading)
    {
        var before = Latest;
        var health = reading.Services is { } services ? new ServiceHealth(services) : null;
        var model = ClusterModel.Of(reading.View, reading.Weights, reading.At, reading.Usage, _settings.History, health);

        // The model is stored first, so that a comparison that fails is not repeated with the same earlier model.
        Latest = model;
        if (before is not null)
        {
            Events = ClusterEvents.Append(Events, ClusterEvents.Between(before, model), EventsMax);
        }
    }
}
