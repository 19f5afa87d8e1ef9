namespace MesosOrleans.Services.Jobs;

/// <summary>The outcomes of one array in pages, so that the end of an index rewrites only its neighbours.</summary>
internal sealed class OutcomeTable
{
    private const int PageSize = 64;

    /// <summary>Most failures share a few messages, such as an exit status.</summary>
    private const int MaxMessages = 100;

    private const string DroppedMessage = "The message was not kept, because the run has too many different ones";

    private readonly Dictionary<int, OutcomePage> _pages = [];
    private readonly HashSet<IndexPlace> _places = [];
    private readonly HashSet<string> _messages = [];

    public IEnumerable<int> PageNumbers => _pages.Keys;

    public IEnumerable<IndexOutcome> All => _pages.Values.SelectMany(page => page.Outcomes);

    public void Load(int number, OutcomePage page) => _pages[number] = new([.. page.Outcomes.Select(Share)]);

    public IndexOutcome? Find(int index)
    {
        foreach (var outcome in _pages.GetValueOrDefault(index / PageSize)?.Outcomes ?? [])
        {
            if (outcome.Index == index) return outcome;
        }

        return null;
    }

    /// <summary>Returns the page to store.</summary>
    public (int Number, OutcomePage Page) Put(IndexOutcome outcome)
    {
        var number = outcome.Index / PageSize;
        var former = _pages.GetValueOrDefault(number)?.Outcomes ?? [];
        var others = former.RemoveAll(one => one.Index == outcome.Index);
        var page = new OutcomePage(others.Add(Share(outcome)));
        _pages[number] = page;
        return (number, page);
    }

    private IndexOutcome Share(IndexOutcome outcome) => outcome with { Place = Share(outcome.Place), Message = Share(outcome.Message) };

    private IndexPlace? Share(IndexPlace? place)
    {
        if (place is null) return null;
        if (_places.TryGetValue(place, out var known)) return known;

        _places.Add(place);
        return place;
    }

    private string? Share(string? message)
    {
        if (message is null) return null;
        if (_messages.TryGetValue(message, out var known)) return known;
        if (_messages.Count >= MaxMessages) return DroppedMessage;

        _messages.Add(message);
        return message;
    }
}
