namespace RaftOrleans.Library.Search;

/// <summary>An operator who upgrades silos, rolls them back, installs wrong programs and finishes upgrades, without waiting for health.</summary>
internal sealed class UpgradeOperator(KeptCluster cluster, SimulatedVersions versions)
{
    public const string Rises = "version rises";

    /// <summary>The program for the third version no longer supports the first.</summary>
    private static readonly int LastVersion = SimulatedVersions.First.Max + 2;
    private static readonly TimeSpan RisesWithin = TimeSpan.FromSeconds(60);

    private readonly ApplicationWorld _run = cluster.Run;
    private readonly DeterministicRandom _random = cluster.Run.Random;

    private VersionRange Next => SimulatedVersions.ProgramFor(Math.Min(LastVersion, versions.Active + 1));

    private KeptSilo[] Silos => [.. cluster.Silos.Where(static silo => !silo.IsGone)];

    /// <summary>Acts until the faults are healed, and then completes one more upgrade.</summary>
    public async Task RunAsync(Task healed)
    {
        Action[] optional = [RollBack, InstallAny, SkipVersion, Finish, FinishAndRollBack];
        Action[] steps = [Upgrade, Upgrade, Upgrade, UpgradeAll, .. optional.Where(_ => _random.Chance(0.6))];
        TimeSpan interval = _random.NextTime(TimeSpan.FromMilliseconds(300), TimeSpan.FromSeconds(2));
        while (!healed.IsCompleted)
        {
            await _run.DelayAsync(_random.NextTime(TimeSpan.Zero, interval));
            if (versions.Active > 0 && versions.Active < LastVersion && Silos.Length > 0)
            {
                steps[_random.NextInt32(steps.Length)]();
            }
        }

        cluster.Calls.Lateness = 0;
        await CompleteAsync();
    }

    private async Task CompleteAsync()
    {
        (int goal, TimeSpan end) = (Math.Max(Next.Max, SimulatedVersions.First.Max + 1), _run.Now + RisesWithin);
        while (versions.Admitted.Count(process => process.Gate.Active >= goal) < Silos.Length || versions.Active < goal)
        {
            if (versions.Active > 0 && versions.Active < goal)
            {
                UpgradeAll();
                if (versions.UpgradeAfter == TimeSpan.Zero)
                {
                    Finish();
                }
            }

            _run.Require(_run.Now < end, Rises, () => $"{RisesWithin.TotalSeconds} s after the last fault, the version is {versions.Active} instead of {goal}, and the silos have "
                + string.Join(", ", versions.Admitted.Select(static process => $"{process.Silo} {process.Gate.Active} of {process.Program}")));
            await _run.DelayAsync(TimeSpan.FromMilliseconds(500));
        }
    }

    private void Upgrade()
    {
        if (Silos.FirstOrDefault(IsBehind) is { } silo)
        {
            Install(silo, Next);
        }
    }

    private void UpgradeAll()
    {
        versions.ProgramOfNewSilos = Next;
        Array.ForEach(Array.FindAll(Silos, IsBehind), silo => Install(silo, Next));
    }

    private bool IsBehind(KeptSilo silo) => versions.ProgramOf(silo).Max < Next.Max;

    private void RollBack() => Install(AnySilo(), SimulatedVersions.ProgramFor(versions.Active));

    /// <summary>The program may be too old or too new.</summary>
    private void InstallAny() =>
        Install(AnySilo(), versions.ProgramOfNewSilos = SimulatedVersions.ProgramFor(LastVersion - _random.NextInt32(3)));

    /// <summary>Stops all silos for the last program. An old one may return while the others start.</summary>
    private void SkipVersion()
    {
        versions.ProgramOfNewSilos = SimulatedVersions.ProgramFor(LastVersion);
        Array.ForEach(Silos, silo => Install(silo, versions.ProgramOfNewSilos));
        if (_random.Chance(0.5))
        {
            RollBack();
        }
    }

    private void Finish()
    {
        if (versions.Admitted.ToArray() is [_, ..] processes)
        {
            _run.Spawn(processes[_random.NextInt32(processes.Length)].FinishAsync);
        }
    }

    /// <summary>The old program returns while the version is about to rise.</summary>
    private void FinishAndRollBack()
    {
        (KeptSilo silo, VersionRange old) = (AnySilo(), SimulatedVersions.ProgramFor(versions.Active));
        Finish();
        _run.World.After(_random.NextTime(TimeSpan.Zero, TimeSpan.FromMilliseconds(20)), () => Install(silo, old));
    }

    private KeptSilo AnySilo() => Silos[_random.NextInt32(Silos.Length)];

    private void Install(KeptSilo silo, VersionRange program) =>
        versions.Install(silo, program, _random.NextTime(TimeSpan.Zero, _random.Chance(0.5) ? TimeSpan.FromMilliseconds(10) : TimeSpan.FromSeconds(1)));
}
