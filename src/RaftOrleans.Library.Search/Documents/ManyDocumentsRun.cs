namespace RaftOrleans.Library.Search;

/// <summary>One caller writes, removes, reads and lists documents of its own. Each answer must show exactly what it has left.</summary>
/// <param name="history">Changes when the group loses its history.</param>
internal sealed class ManyDocumentsRun(ApplicationWorld world, SimulatedProcess process, DocumentClient documents, Func<long> history)
{
    /// <summary>The last two sort differently in UTF-8 and in UTF-16.</summary>
    private static readonly string[] Letters = ["a", "b", "\uE000", "\U0001F600"];

    private readonly DeterministicRandom _random = world.Engines!.Random;
    private readonly SortedDictionary<string, Document> _known = new(StringComparer.Ordinal);
    private long _history = history();

    /// <summary>Begins each name. It changes after an unknown outcome, because that command may still be applied.</summary>
    private int _folder;

    /// <summary>Ends with a list that has begun after the faults.</summary>
    public async Task RunAsync(TimeSpan pause, Func<bool> hasFaults)
    {
        for (bool isDone = false; !isDone;)
        {
            await process.DelayAsync(_random.Chance(0.7) ? TimeSpan.Zero : _random.NextTime(TimeSpan.Zero, pause));
            if (_history != history())
            {
                (_history, _folder) = (history(), _folder + 1);
                _known.Clear();
            }

            (bool isLast, string name) = (!hasFaults(), FormattableString.Invariant($"many {_folder} {Letters[_random.NextInt32(Letters.Length)]}{_random.NextInt32(4)}"));
            try
            {
                await (isLast ? ListAsync() : _random.NextInt32(10) switch { 0 => ListAsync(), < 3 => FindAsync(name), < 5 => RemoveAsync(name), _ => WriteAsync(name) });
                isDone = isLast;
                world.CommittedElsewhere++;
            }
            catch (Exception failure) when (failure is TimeoutException or OutcomeUnknownException)
            {
                _known.Remove(name);
                _folder++;
            }
        }
    }

    private static string Describe(IEnumerable<Document> documents) =>
        string.Join(", ", documents.Where(static one => one.Version > 0).Select(static one => $"{one.Name} at {one.Version}: {Convert.ToHexString(one.Content.Span)}"));

    private async Task WriteAsync(string name)
    {
        byte[] content = [.. Enumerable.Repeat((byte)_random.NextInt32(256), 1 + _random.NextInt32(30))];
        DocumentOutcome outcome = await documents.PutAsync(name, _known.GetValueOrDefault(name).Version, content);
        Require(outcome.IsDone, () => $"a write of '{name}' has met version {outcome.Version}");
        _known[name] = new Document(name, outcome.Version, content);
    }

    private async Task RemoveAsync(string name)
    {
        DocumentOutcome outcome = await documents.DeleteAsync(name, _known.GetValueOrDefault(name).Version);
        Require(outcome.IsDone, () => $"a removal of '{name}' has met version {outcome.Version}");
        _known[name] = new Document(name, 0, default);
    }

    private async Task FindAsync(string name) => Compare([await documents.FindAsync(name)], [_known.GetValueOrDefault(name)]);

    private async Task ListAsync() => Compare(await documents.ListAsync("many").Where(one => _known.ContainsKey(one.Name)).ToListAsync(), _known.Values);

    private void Compare(IEnumerable<Document> found, IEnumerable<Document> expected) =>
        Require(Describe(found) == Describe(expected), () => $"a read has found [{Describe(found)}] instead of [{Describe(expected)}]");

    private void Require(bool holds, Func<string> what) => world.Require(holds || _history != history(), "acknowledged", what);
}
