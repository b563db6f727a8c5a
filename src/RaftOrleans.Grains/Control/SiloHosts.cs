using System.Collections.Immutable;

namespace RaftOrleans.Grains;

/// <summary>Which silos take new nodes, and their zones, as far as this silo knows. The keeper corrects a placement that was made without news.</summary>
internal sealed class SiloHosts(SiloNodes nodes, SiloPosts posts, ISiloStatusOracle silos, IGrainFactory grains, [Clock] TimeProvider time)
{
    private static readonly TimeSpan AskWithin = TimeSpan.FromSeconds(1);

    /// <summary>The keeper announces a new mark, but that call may be lost.</summary>
    private static readonly TimeSpan MarksLast = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private volatile ImmutableDictionary<SiloAddress, SiloTraits> _traits = ImmutableDictionary<SiloAddress, SiloTraits>.Empty;
    private volatile ImmutableDictionary<string, SiloMark> _marks = ImmutableDictionary<string, SiloMark>.Empty;
    private Task _refreshing = Task.CompletedTask;
    private (SiloAddress[] Active, TimeSpan ValidUntil) _known = ([], TimeSpan.Zero);

    /// <summary>The active silos that take nodes, in order; all active ones if none does.</summary>
    public IReadOnlyList<string> Names => _marks.IsEmpty && Traits.All(static silo => silo.HoldsNodes) ? nodes.ActiveSilos
        : nodes.ActiveSilos.Where(name => !_marks.ContainsKey(name) && !Traits.Any(silo => silo.Name == name && !silo.HoldsNodes)).ToList() is [_, ..] hosts ? hosts
        : nodes.ActiveSilos;

    public HostList Known => new(Names, Traits);

    private IEnumerable<SiloTraits> Traits => _traits.Values;

    private TimeSpan Now => time.GetElapsedTime(0);

    /// <summary>Asks the other silos and the keeper if something may have changed. The task never fails.</summary>
    public Task RefreshAsync()
    {
        SiloAddress[] active = silos.GetActiveSilos();
        lock (_lock)
        {
            if (active.Length > 1 && (Now >= _known.ValidUntil || !active.SequenceEqual(_known.Active)))
            {
                _known = (active, Now + MarksLast);
                Task earlier = _refreshing;
                _refreshing = Task.Run(() => AskAsync(earlier, active));
            }

            return _refreshing;
        }
    }

    public void ForgetMarks() => Expire(TimeSpan.Zero);

    private void Expire(TimeSpan after)
    {
        lock (_lock)
        {
            TimeSpan end = Now + after;
            _known.ValidUntil = end < _known.ValidUntil ? end : _known.ValidUntil;
        }
    }

    private async Task AskAsync(Task earlier, SiloAddress[] active)
    {
        await earlier;
        SiloAddress[] unknown = [.. active.Where(silo => !_traits.ContainsKey(silo))];
        Task<SiloTraits>[] traits = Array.ConvertAll(unknown, silo => posts.Of(silo).GetTraits());
        Task<KeeperReport> keeper = grains.GetKeeper().GetReport();
        Task all = Task.WhenAll([.. traits, keeper]).WaitAsync(AskWithin, time);
        await all.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _traits = _traits.RemoveRange(_traits.Keys.Except(active)).SetItems(
            unknown.Zip(traits).Where(static one => one.Second.IsCompletedSuccessfully).Select(static one => KeyValuePair.Create(one.First, one.Second.Result)));
        _marks = keeper.IsCompletedSuccessfully ? (await keeper).Roster.Marks : _marks;
        if (!all.IsCompletedSuccessfully)
        {
            Expire(AskWithin);
        }
    }
}
