namespace RaftOrleans.Library.Search;

/// <summary>Gives each silo of a <see cref="KeptCluster"/> a program and the library's <see cref="VersionGate"/>, and checks the promises of the gate.</summary>
/// <remarks>
/// It follows the silos as any fault starts, stops and freezes them. Their nodes wait until the gate has admitted them. A refused silo stops, and an operator
/// starts it again with a program that fits.
/// </remarks>
internal sealed class SimulatedVersions
{
    public const string KnownFormats = "known formats";
    public const string WayBack = "way back";
    private const string NeverFalls = "never falls";

    private readonly KeptCluster _cluster;
    private readonly ApplicationWorld _run;
    private readonly List<Installation> _installations = [];
    private int _starts;
    private int _highestUsed;
    private TimeSpan _oldRanAt;

    /// <summary>Attaches itself to a cluster. Its first silo to join chooses the version.</summary>
    /// <param name="upgradeAfter">See <see cref="VersionGate.KeepAsync"/>.</param>
    public SimulatedVersions(KeptCluster cluster, VersionRange program, TimeSpan upgradeAfter)
    {
        (_cluster, _run, ProgramOfNewSilos, UpgradeAfter) = (cluster, cluster.Run, program, upgradeAfter);
        cluster.Versions = this;
        cluster.Apply();
    }

    /// <summary>The program with which a cluster begins.</summary>
    public static VersionRange First { get; } = new(VersionRange.Current.Min, VersionRange.Current.Min);

    public TimeSpan UpgradeAfter { get; }

    public VersionRange ProgramOfNewSilos { get; set; }

    /// <summary>The shared mark, as no silo can see it without a call.</summary>
    public (ClusterMark? Mark, long Revision) Shared { get; private set; }

    public int Active => Shared.Mark?.Version ?? 0;

    /// <summary>The processes that the gate has admitted, frozen ones too.</summary>
    public IEnumerable<SimulatedGate> Admitted => _installations.Select(static one => one.Process).OfType<SimulatedGate>().Where(static one => !one.Silo.IsJoining);

    /// <summary>The program that introduces a version. It also supports the one before.</summary>
    public static VersionRange ProgramFor(int version) => new(Math.Max(First.Min, version - 1), version);

    /// <summary>The program with which a silo starts next.</summary>
    public VersionRange ProgramOf(KeptSilo silo) => Of(silo).Program;

    /// <summary>Gives a silo another program. If it runs, it stops now, and starts after the pause.</summary>
    public void Install(KeptSilo silo, VersionRange program, TimeSpan pause)
    {
        _run.Note($"{silo} gets the program for versions {program}");
        Of(silo).Program = program;
        if (silo.IsUp)
        {
            Restart(silo, pause);
        }
    }

    /// <summary>A silo sends or writes the formats of a version. Logs and snapshots can carry them to every silo, now or later.</summary>
    public void Use(SimulatedGate sender, int version)
    {
        _highestUsed = Math.Max(_highestUsed, version);
        RequireKnown(version, $"{sender.Silo} uses version {version}");
        _run.Require(
            version >= sender.Program.Min && Of(sender.Silo).Files?.Version >= version,
            KnownFormats,
            () => $"{sender.Silo} uses version {version} with a program for {sender.Program}, and its files have {Of(sender.Silo).Files}");
    }

    /// <summary>Adds to the report of a silo that runs.</summary>
    public SiloReport Describe(KeptSilo silo, SiloReport report) =>
        report with { Silo = report.Silo with { Versions = Of(silo).Process!.Program }, ActiveVersion = Of(silo).Process!.Gate.Active };

    /// <summary>Makes the processes follow the state of their silos.</summary>
    public void Follow()
    {
        _oldRanAt = Admitted.Any(process => process.Program.Max == Active) ? _run.Now : _oldRanAt;
        _installations.AddRange([.. _cluster.Silos.Skip(_installations.Count).Select(_ => new Installation { Program = ProgramOfNewSilos })]);
        foreach (KeptSilo silo in _cluster.Silos)
        {
            Installation installed = Of(silo);
            if (!silo.IsUp)
            {
                installed.Process?.Kill();
                installed.Process = null;
            }
            else if (installed.Process is null)
            {
                SimulatedGate process = new(_cluster, silo, installed.Program, installed.Files, ++_starts);
                (installed.Process, silo.IsJoining) = (process, true);
                _run.Spawn(() => RunAsync(process));
            }

            installed.Process?.Follow();
        }
    }

    public void Store(KeptSilo silo, ClusterMark mark) => Of(silo).Files = mark;

    /// <param name="isOrdered">Whether an operator has asked for a rise, or has started a program that needs it.</param>
    public bool TryWrite(ClusterMark mark, long revision, bool isOrdered)
    {
        if (revision != Shared.Revision)
        {
            return false;
        }

        _run.Require(mark.Version >= Active, NeverFalls, () => $"the version falls from {Active} to {mark.Version}");
        if (Active > 0 && mark.Version > Active)
        {
            _run.Note($"the version rises to {mark.Version}");
            RequireKnown(mark.Version, $"the version rises to {mark.Version}");
            _run.Require(
                isOrdered || (UpgradeAfter > TimeSpan.Zero && _run.Now - _oldRanAt >= UpgradeAfter),
                WayBack,
                () => $"the version rises by itself {(_run.Now - _oldRanAt).TotalSeconds:0.00} s after the old program ran, and the setting is {UpgradeAfter.TotalSeconds:0.00} s");
        }

        Shared = (mark, revision + 1);
        return true;
    }

    private Installation Of(KeptSilo silo) => _installations[silo.Number - 1];

    private void RequireKnown(int version, string what)
    {
        if (Admitted.FirstOrDefault(process => process.Program.Max < version) is { } old)
        {
            _run.Fail(KnownFormats, $"{what}, and {old.Silo} runs the program for {old.Program}");
        }
    }

    private async Task RunAsync(SimulatedGate process)
    {
        (KeptSilo silo, VersionRange program, int versionAtStart) = (process.Silo, process.Program, Active);
        if (await process.JoinAsync() is { } refusal)
        {
            _run.Note($"{silo} is refused: {refusal}");
            _run.Require(program.Max < Active || program.Min > versionAtStart, WayBack, () => $"{silo} is refused with a program for {program} at version {Active}: {refusal}");
            Install(silo, ProgramFor(Active), _run.Random.NextTime(TimeSpan.Zero, TimeSpan.FromSeconds(1)));
            return;
        }

        _run.Note($"{silo} has joined with the program for versions {program}");
        silo.IsJoining = false;
        RequireKnown(_highestUsed, $"version {_highestUsed} has been used");
        _cluster.Apply();
        await process.Gate.KeepAsync(UpgradeAfter, CancellationToken.None);
    }

    private void Restart(KeptSilo silo, TimeSpan pause)
    {
        (silo.DownSince, silo.IsFrozen) = (_run.Now, false);
        _cluster.Apply();
        _run.World.After(pause, () =>
        {
            silo.DownSince = silo.IsGone ? silo.DownSince : null;
            _cluster.Apply();
        });
    }

    /// <summary>What outlasts the processes of a silo, and the one that runs.</summary>
    private sealed class Installation
    {
        public required VersionRange Program { get; set; }

        public ClusterMark? Files { get; set; }

        public SimulatedGate? Process { get; set; }
    }
}
