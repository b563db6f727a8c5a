using System.Collections.Immutable;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>Which silos take new nodes, with their zones and state machines, as far as this silo knows.</summary>
/// <remarks>The keeper corrects a placement that was made without news.</remarks>
internal sealed class SiloHosts(
    SiloNodes nodes, SiloPosts posts, ISiloStatusOracle silos, IGrainFactory grains, IOptions<RaftGrainsOptions> options,
    [Clock] TimeProvider time)
{
    private static readonly TimeSpan AskWithin = TimeSpan.FromSeconds(1);

    /// <summary>A new group avoids a silo that has not named its state machines, and a silo is slow after its start.</summary>
    private static readonly TimeSpan LearnWithin = TimeSpan.FromSeconds(2);

    /// <summary>The keeper announces a new mark, but that call may be lost.</summary>
    private static readonly TimeSpan MarksLast = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private volatile ImmutableDictionary<SiloAddress, SiloTraits> _traits = ImmutableDictionary<SiloAddress, SiloTraits>.Empty;
    private volatile ImmutableDictionary<string, SiloMark> _marks = ImmutableDictionary<string, SiloMark>.Empty;
    private volatile string[] _needed = [];
    private Task _refreshing = Task.CompletedTask;
    private (SiloAddress[] Active, TimeSpan ValidUntil) _known = ([], TimeSpan.Zero);

    /// <summary>The active silos that take nodes, in order; all active ones if none does.</summary>
    public IReadOnlyList<string> Names => _marks.IsEmpty && Traits.All(static silo => silo.HoldsNodes) ? nodes.ActiveSilos
        : nodes.ActiveSilos.Where(name => !_marks.ContainsKey(name) && !Traits.Any(silo => silo.Name == name && !silo.HoldsNodes)).ToList() is [_, ..] hosts ? hosts
        : nodes.ActiveSilos;

    /// <remarks>Only the disk of a node with a home is lost with its silo.</remarks>
    public HostList Known => new(Names, Traits)
    {
        KeepsSpread = options.Value.Placement == NodePlacement.Home
            && (options.Value.Silos >= 3 || Traits.Any(static silo => silo.KeepsSpread == true)),
        Away = [.. _needed.Except(nodes.ActiveSilos).Except(_marks.Keys)],
    };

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

    /// <summary>Asks the silos that are not known to have the state machine of a new group. The task never fails.</summary>
    /// <returns>Whether an active silo says that it has it.</returns>
    public async Task<bool> LearnAsync(string machine)
    {
        if (StateMachineRegistry.IsBuiltIn(machine))
        {
            return true;
        }

        SiloAddress[] active = silos.GetActiveSilos();
        await Task.WhenAll(active.Where(silo => !Has(silo)).Select(AskTraitsAsync).Append(RefreshAsync())).WaitAsync(LearnWithin, time)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return active.Any(Has);

        bool Has(SiloAddress silo) => _traits.GetValueOrDefault(silo)?.Has(machine) == true;
    }

    /// <summary>Tries the placement that the control of a new group will make.</summary>
    /// <exception cref="LabException">The group must wait for more silos.</exception>
    public void RequireRoom(GroupSpecification group) => Known.WithFirstHomes(new GroupRecord { Group = group });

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
        ILookup<bool, SiloAddress> known = active.ToLookup(_traits.ContainsKey);
        Task[] traits = [.. known[false].Select(AskTraitsAsync)];

        // A running silo may register another state machine. That news is not worth a wait for a silent one.
        Task.WhenAll(known[true].Select(AskTraitsAsync)).Ignore();
        Task<KeeperReport> keeper = grains.GetKeeper().GetReport();
        Task all = Task.WhenAll([.. traits, keeper]).WaitAsync(AskWithin, time);
        await all.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock)
        {
            _traits = _traits.RemoveRange(_traits.Keys.Except(silos.GetActiveSilos()));
        }

        if (keeper.IsCompletedSuccessfully)
        {
            KeeperReport report = await keeper;
            (_marks, _needed) = (report.Roster.Marks, [.. report.AwayFor.Keys.Union(report.Roster.Seats.Values)]);
        }

        // The keeper may not have missed a silo yet.
        if (!all.IsCompletedSuccessfully || active.Length < options.Value.Silos)
        {
            Expire(AskWithin);
        }
    }

    private async Task AskTraitsAsync(SiloAddress silo)
    {
        SiloTraits traits = await posts.Of(silo).GetTraits();
        lock (_lock)
        {
            _traits = _traits.SetItem(silo, traits);
        }
    }
}
