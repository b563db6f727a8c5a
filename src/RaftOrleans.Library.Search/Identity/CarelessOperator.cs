namespace RaftOrleans.Library.Search;

/// <summary>Makes one slip after the other with the directories and settings of two clusters, and puts each right again.</summary>
/// <remarks>A slip begins when both clusters have been healthy since the last one. Passing faults continue meanwhile.</remarks>
internal sealed class CarelessOperator(DataCenter center, Deployment[] sites)
{
    /// <summary>Long enough for the keeper to replace a silo or a disk, and for a silent silo to count as ended.</summary>
    private static readonly TimeSpan NoticesWithin = TimeSpan.FromSeconds(9);

    private readonly ApplicationWorld _run = center.Run;
    private readonly DeterministicRandom _random = center.Run.Random;

    public async Task RunAsync()
    {
        // The slips that end within a second come more often.
        Func<Deployment, Task>[] slips =
        [
            SwapAsync, SwapAsync, CrossSettingsAsync, CrossSettingsAsync, CrossSettingsAsync, CloneAsync, CopyClusterAsync, ForgetVolumesAsync, EmptyAsync,
            EmptyOthersAsync, MountLateAsync, InterruptRestoresAsync, InterruptRestoresAsync, static site => site.Restores.RestoreWithoutRoomAsync(),
        ];
        for (int left = 2 + _random.NextInt32(4); left > 0; left--)
        {
            await UntilWholeAsync();
            Deployment site = Any(sites);
            await site.WriteToAllAsync();
            await (site.Silos.Length > 0 ? Any(slips)(site) : Task.CompletedTask);
        }

        await Task.WhenAll(sites.Select(static site => site.Healed));
        await UntilWholeAsync();
    }

    private T Any<T>(T[] items) => items[_random.NextInt32(items.Length)];

    private Deployment OtherThan(Deployment site) => Array.Find(sites, other => other != site)!;

    private async Task UntilWholeAsync()
    {
        foreach (Deployment site in sites)
        {
            await site.RepeatAsync("it is not healthy", async () =>
            {
                // The order of a killed restore can arrive late.
                await (site.Restores.IsOpen ? site.Restores.FinishAsync(undoes: true) : _run.DelayAsync(TimeSpan.FromMilliseconds(200)));
                return site.Faults.IsWhole;
            });
        }
    }

    private async Task WatchAsync(Func<bool> isOver)
    {
        for (TimeSpan end = _run.Now + NoticesWithin; _run.Now < end && !isOver();)
        {
            await _run.DelayAsync(TimeSpan.FromMilliseconds(100));
        }
    }

    /// <summary>Starts processes beside the clusters, and stops those that are not refused.</summary>
    private async Task TryOutAsync(SimulatedStart[] starts, Func<bool>? isOver = null)
    {
        Array.ForEach(starts, start => _run.Spawn(start.JoinAsync));
        await WatchAsync(() => Array.TrueForAll(starts, static start => start.HasEnded) || isOver?.Invoke() == true);
        Array.ForEach(starts, static start => start.End());
    }

    /// <summary>Two silos of one cluster or of both get each other's directory.</summary>
    private async Task SwapAsync(Deployment site)
    {
        Deployment second = _random.Chance(0.7) && OtherThan(site).Silos.Length > 0 ? OtherThan(site) : site;
        (KeptSilo one, KeptSilo other) = (Any(site.Silos), Any(second.Silos));
        if (one == other)
        {
            return;
        }

        _run.Note($"slip: {one} of {site} and {other} of {second} swap their directories");
        SimulatedVolume[] own = [site.DirectoryOf(one), second.DirectoryOf(other)];
        Restart(own[1], own[0], isWrong: true);
        await WatchAsync(() => !one.IsUp && !other.IsUp);
        Array.ForEach(own, center.Checks.RequireOneCluster);
        Restart(own[0], own[1], isWrong: false);

        void Restart(SimulatedVolume ofOne, SimulatedVolume ofOther, bool isWrong)
        {
            site.Stop(one);
            second.Stop(other);
            site.Start(one, ofOne, isWrong);
            second.Start(other, ofOther, isWrong);
        }
    }

    /// <summary>A new or a restarted silo gets some settings of the other cluster.</summary>
    private async Task CrossSettingsAsync(Deployment site)
    {
        (JoinSettings own, JoinSettings other, KeptSilo silo, bool isNew) = (site.Settings, OtherThan(site).Settings, Any(site.Silos), _random.Chance(0.6));
        JoinSettings crossed = new((_random.Chance(0.2) ? other : own).Service, (_random.Chance(0.2) ? other : own).ClusterId, (_random.Chance(0.9) ? other : own).Shared);

        // An empty silo with all settings of a cluster belongs to that cluster.
        if (crossed == own || (isNew && crossed == other))
        {
            return;
        }

        _run.Note($"slip: {(isNew ? "a new silo" : silo)} of {site} gets {crossed}");
        if (isNew)
        {
            await TryOutAsync([NewSilo(site.Kept, crossed)]);
            return;
        }

        site.Stop(silo);
        await TryOutAsync([new SimulatedStart(center, site.Kept, crossed, silo.Name, center.NewAddress(), site.DirectoryOf(silo))]);
        site.Start(silo);
    }

    /// <summary>A copy of a running silo starts, under its name or a new one. It would rightly take the place of an original that has ended.</summary>
    private async Task CloneAsync(Deployment site)
    {
        if (site.StartOf(Any(site.Silos)) is { IsAdmitted: true, Silo: { } silo } original)
        {
            _run.Note($"slip: {silo} of {site} is cloned");
            SimulatedStart clone = new(center, site.Kept, site.Settings, _random.Chance(0.5) ? silo.Name : "clone", center.NewAddress(), original.Directory.Copy());
            await TryOutAsync([clone], () => !original.Answers);
        }
    }

    /// <summary>Copies of the shared data and of all directories start at other addresses, often with a silo that has no data.</summary>
    private Task CopyClusterAsync(Deployment site)
    {
        _run.Note($"slip: {site} is copied");
        (JoinSettings settings, bool reachesSeats) = (site.Settings with { Shared = site.Settings.Shared.Copy() }, _random.Chance(0.5));
        return TryOutAsync(
        [
            .. site.Silos.Select(silo =>
                new SimulatedStart(center, home: null, settings, silo.Name, center.NewAddress(), site.DirectoryOf(silo).Copy()) { ReachesFormerSeats = reachesSeats }),
            .. _random.Chance(0.6) ? new[] { NewSilo(home: null, settings) } : [],
        ]);
    }

    /// <summary>A silo starts without any volume, so it finds neither its directory nor the shared data.</summary>
    private Task ForgetVolumesAsync(Deployment site)
    {
        _run.Note($"slip: a silo of {site} starts without its volumes");
        return TryOutAsync([NewSilo(site.Kept, site.Settings with { Shared = new SharedData("an empty place") })]);
    }

    private SimulatedStart NewSilo(KeptCluster? home, JoinSettings settings) => new(center, home, settings, "new", center.NewAddress(), new SimulatedVolume(center.NewId()));

    private Task EmptyAsync(Deployment site) => EmptyAsync(site, _random.Chance(0.7) ? [Any(site.Silos)] : SomeOf(site));

    /// <summary>A silo is away until its nodes have moved. When it returns, its former members have the only disks that are left.</summary>
    private async Task EmptyOthersAsync(Deployment site)
    {
        KeptSilo away = Any(site.Silos);
        if (site.Kept.Hosts.Count() < 4)
        {
            site.Kept.AddSilo(zone: null);
        }

        site.Stop(away);
        await WatchAsync(() => site.Kept.Groups.TrueForAll(group => !group.Stored.Homes.ContainsValue(away.Name)));
        await EmptyAsync(site, Array.FindAll(site.Silos, silo => silo != away), thenStarts: away);
    }

    private Task EmptyAsync(Deployment site, KeptSilo[] silos, KeptSilo? thenStarts = null)
    {
        _run.Note($"slip: the directories of {string.Join(", ", silos.AsEnumerable())} of {site} are emptied");
        Array.ForEach(silos, site.Stop);
        Task recovered = DiscardAsync(site, Array.ConvertAll(silos, site.DirectoryOf));
        Array.ForEach(silos, silo => site.Start(silo, center.NewDirectory()));
        if (thenStarts is not null)
        {
            site.Start(thenStarts);
        }

        return recovered;
    }

    /// <summary>Silos start on the empty directories below their volumes. The volumes then hide whatever the silos have stored there.</summary>
    private async Task MountLateAsync(Deployment site)
    {
        KeptSilo[] silos = _random.Chance(0.5) ? site.Silos : SomeOf(site);
        _run.Note($"slip: {string.Join(", ", silos.AsEnumerable())} of {site} start before their volumes are mounted");
        SimulatedVolume[] volumes = Array.ConvertAll(silos, site.DirectoryOf);
        site.Faults.Weaken();
        Array.ForEach(silos, site.Stop);
        Array.ForEach(silos, silo => site.Start(silo, center.NewDirectory()));
        await _run.DelayAsync(_random.NextTime(TimeSpan.Zero, TimeSpan.FromSeconds(6)));
        foreach ((KeptSilo silo, SimulatedVolume volume) in silos.Zip(volumes))
        {
            if (silo.HasJoined && !LateMount.LeavesVolume(_run.Duties(StorageDuties.Standard), _random))
            {
                center.Checks.Directories.Remove(volume);
                center.Checks.Deleted(volume.Disks, $"the log on the volume of {silo}");
            }

            site.Stop(silo);
        }

        Task recovered = DiscardAsync(site, [.. silos.Select(site.DirectoryOf), .. volumes.Except(center.Checks.Directories)]);
        foreach ((KeptSilo silo, SimulatedVolume volume) in silos.Zip(volumes))
        {
            site.Start(silo, center.Checks.Directories.Contains(volume) ? volume : center.NewDirectory());
        }

        await recovered;
    }

    /// <summary>The next attempt may come before the disks of the last one are deleted.</summary>
    private async Task InterruptRestoresAsync(Deployment site)
    {
        await site.Restores.InterruptAsync();
        await (_random.Chance(0.3) ? site.Restores.InterruptAsync() : Task.CompletedTask);
    }

    private KeptSilo[] SomeOf(Deployment site) => Array.FindAll(site.Silos, _ => _random.Chance(0.5));

    /// <summary>Throws directories away at once. A cluster must repair the loss of one by itself, and may need a recovery after more.</summary>
    private async Task DiscardAsync(Deployment site, SimulatedVolume[] directories)
    {
        bool mayLoseMajority = directories.Count(static directory => directory.Disks.Any()) > 1;
        Array.ForEach(directories, center.Checks.Destroy);
        site.Faults.Weaken();
        if (mayLoseMajority)
        {
            await WatchAsync(() => site.Faults.IsWhole);
            await (site.Faults.IsWhole ? Task.CompletedTask : site.Restores.RecoverAsync());
        }
    }
}
