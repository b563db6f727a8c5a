namespace RaftOrleans.Rehearsal;

/// <summary>A time in which the loss of one silo would have stopped a group.</summary>
internal sealed record Exposure(double From, double To, string Reason);

/// <summary>
/// The truth that health is compared with. It follows from the driver's own faults and from the status of each group's nodes, and never from
/// a cluster report. The group of the founding silos has no public status, so it counts only while a process is down.
/// </summary>
internal sealed class Redundancy(IReadOnlyList<string> groups)
{
    private const int ExposedPerLook = 10;
    private const int OthersPerLook = 20;

    private readonly Lock _lock = new();
    private readonly List<Exposure> _exposures = [];

    /// <summary>The groups that were exposed at the last look, and since when.</summary>
    private readonly Dictionary<string, double> _exposedSince = [];

    /// <summary>The commit index of each group when it was last safe. A node without that entry is no copy.</summary>
    private readonly Dictionary<string, long> _committed = [];
    private double _lastFault;
    private int _next;

    public int Looks { get; private set; }

    public IReadOnlyList<Exposure> Exposures => _exposures;

    /// <summary>Ignores looks until <see cref="AddOutage"/>. They would blame the previous fault for what the next one causes.</summary>
    public void ExpectOutage()
    {
        lock (_lock)
        {
            _lastFault = double.PositiveInfinity;
        }
    }

    /// <summary>Records that a silo with a voter of every group was down. Each group stays exposed until a later look finds it safe.</summary>
    public void AddOutage(string silo, double from)
    {
        lock (_lock)
        {
            _lastFault = Machine.Seconds;
            _exposures.Add(new Exposure(from, _lastFault, $"{silo} is down"));
            foreach (string group in groups)
            {
                _exposedSince[group] = from;
            }
        }
    }

    /// <summary>Looks at some groups. Exposed ones come up more often, because the last of them decides when health may return.</summary>
    public async Task LookAsync(Silo silo)
    {
        string[] names;
        lock (_lock)
        {
            string[] exposed = [.. _exposedSince.Keys];
            Random.Shared.Shuffle(exposed);
            names = [.. exposed.Take(ExposedPerLook).Union(Enumerable.Range(_next, OthersPerLook).Select(at => groups[at % groups.Count]))];
            _next += OthersPerLook;
        }

        double began = Machine.Seconds;
        GroupCopies[] found = await silo.AskAsync<GroupCopies[]>(Question.Copies, names);
        lock (_lock)
        {
            // An answer from before the fault says nothing about the time after it.
            foreach (GroupCopies group in found.Where(_ => began > _lastFault))
            {
                Note(group, began);
            }
        }
    }

    private static bool SurvivesAnyLoss(Copy[] voters, long committed)
    {
        Copy[] copies = Array.FindAll(voters, voter => voter.Runs && voter.DurableIndex >= committed);
        int mostOnOneSilo = copies.CountBy(static copy => copy.Silo ?? "").Select(static silo => silo.Value).DefaultIfEmpty().Max();
        return copies.Length - mostOnOneSilo > voters.Length / 2;
    }

    private void Note(GroupCopies group, double began)
    {
        Looks++;
        long committed = _committed.GetValueOrDefault(group.Name);
        if (Array.Find(group.Electorates, voters => !SurvivesAnyLoss(voters, committed)) is not { } weak)
        {
            _exposedSince.Remove(group.Name);
            _committed[group.Name] = Math.Max(committed, group.CommitIndex);
        }
        else if (!_exposedSince.TryAdd(group.Name, Machine.Seconds))
        {
            _exposures.Add(new Exposure(_exposedSince[group.Name], began, $"{group.Name} has committed {committed} and has {string.Join<Copy>(", ", weak)}"));
        }
    }
}
