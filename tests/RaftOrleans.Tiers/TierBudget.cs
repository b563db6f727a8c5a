namespace RaftOrleans.Tests;

/// <summary>Decides whether the tests of a project have started more than their tiers allow.</summary>
/// <param name="project">The name of its assembly.</param>
/// <param name="limits">What its tiers may start.</param>
/// <param name="hasMaximums">False if sweeps are enlarged, so that only the rules of the quick tier apply.</param>
internal sealed class TierBudget(string project, TierLimits limits, bool hasMaximums = true)
{
    private const string Manual = "See \"Tiers\" in docs/internals/contributing.md.";

    private readonly Lock _lock = new();
    private readonly Dictionary<Tier, (int Silos, int Processes)> _used = [];
    private readonly Dictionary<Starts, (int Silos, int Processes)> _charged = [];
    private readonly HashSet<Tier> _exceeded = [];

    /// <summary>Why a test fails that has seen a child process end, in a run that has only quick tests.</summary>
    public static string UncountedProcess =>
        Misplaced("This quick test, or one that ran beside it, has started a process. Run it alone; if it fails again, it is the one.");

    /// <summary>Adds what a finished test and its fixtures have started.</summary>
    /// <returns>Why the test fails; null if it stays within its tier.</returns>
    public string? Charge(Starts test)
    {
        // Starts that are refused do not count, or the limit would also fail an innocent test.
        if (test.Tier == Tier.Quick && FindForbiddenStart(test) is { } forbidden)
        {
            return Misplaced($"This quick test {forbidden}.");
        }

        lock (_lock)
        {
            for (Starts? owner = test; owner is not null; owner = owner.Parent)
            {
                Add(owner);
            }

            return hasMaximums ? FindExcess(test.Tier) : null;
        }
    }

    private static string Misplaced(string finding) =>
        $"{finding} It belongs in the gate: mark it [Tier(Tier.Gate)], or [Tier(Tier.Long)] if it takes more than ten seconds. {Manual}";

    /// <summary>The fixture of a class is the test's own, and that of a collection is shared.</summary>
    private string? FindForbiddenStart(Starts test)
    {
        Starts testClass = test.Parent!;
        int silos = test.Silos + testClass.Silos;
        if (test.Processes + testClass.Processes > 0)
        {
            return "has started a process";
        }

        if (silos > 0 && !limits.AllowsOwnSilos(testClass.Name))
        {
            return silos == 1 ? "has started a silo of its own" : $"has started {silos} silos of its own";
        }

        return test.IsSweep ? $"is a sweep, because it asks {nameof(LongTests)} for seeds or rounds" : null;
    }

    /// <summary>A fixture serves many tests, so only its new starts are added.</summary>
    private void Add(Starts owner)
    {
        (int Silos, int Processes) now = (owner.Silos, owner.Processes);
        (int Silos, int Processes) before = _charged.GetValueOrDefault(owner);
        if (now != before)
        {
            (int silos, int processes) = _used.GetValueOrDefault(owner.Tier);
            _used[owner.Tier] = (silos + now.Silos - before.Silos, processes + now.Processes - before.Processes);
            _charged[owner] = now;
        }
    }

    private string? FindExcess(Tier tier)
    {
        (int silos, int processes) = _used.GetValueOrDefault(tier);
        (int maxSilos, int maxProcesses) = limits.Of(project, tier);
        if ((silos <= maxSilos && processes <= maxProcesses) || !_exceeded.Add(tier))
        {
            return null;
        }

        return $"The tier {tier} of {project} has started {silos} silos and {processes} processes so far, but {TierLimits.File} allows "
            + $"{maxSilos} and {maxProcesses}. The cause may be another test. Share silos, or move the new test to a later tier. {Manual}";
    }
}
