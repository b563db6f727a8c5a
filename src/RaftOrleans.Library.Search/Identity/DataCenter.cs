namespace RaftOrleans.Library.Search;

/// <summary>What the clusters of a <see cref="CarelessRun"/> have in common: numbers, directories, and the way of a write.</summary>
internal sealed class DataCenter(ApplicationWorld run)
{
    private static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Above the numbers of the silos' processes, from which their random numbers come.</summary>
    private int _lastNumber = 10_000;

    public ApplicationWorld Run => run;

    public CarelessChecks Checks { get; } = new(run);

    public int GroupsPerCluster { get; } = run.Random.Chance(0.6) ? 2 : 1;

    public Guid NewId() => NumberedGuid.Of(++_lastNumber);

    public string NewAddress() => FormattableString.Invariant($"host {++_lastNumber}");

    public SimulatedProcess NewProcess() => new(run.World, ++_lastNumber);

    public SimulatedVolume NewDirectory()
    {
        Checks.Directories.Add(new SimulatedVolume(NewId()));
        return Checks.Directories[^1];
    }

    /// <summary>All clusters run the same application, so their groups have the same names.</summary>
    public async Task CreateGroupsAsync(KeptCluster cluster)
    {
        for (int number = 1; number <= GroupsPerCluster; number++)
        {
            string name = FormattableString.Invariant($"group-{number}");
            KeptGroup group = await cluster.CreateAsync(new GroupSpecification { Name = name, StateMachine = StateMachineRegistry.Documents, Options = run.Plan.Nodes.Options });
            group.Deleted = disk => Checks.Deleted([disk], "the disk of a former member");
        }
    }

    /// <summary>An application tries once to write a new document.</summary>
    /// <param name="home">The cluster that the application belongs to; null if that is not simulated.</param>
    public async Task WriteAsync(KeptGroup group, KeptCluster? home, string writer)
    {
        SimulatedProcess process = NewProcess();
        (string name, TimeSpan sentAt) = (FormattableString.Invariant($"write-{process.Number}"), run.Now);
        if (await SimulatedCalls.TryAsync(ProposeAsync()))
        {
            Checks.Acknowledged(group, name, sentAt, home, writer);
        }

        process.Kill();

        async Task<bool> ProposeAsync() => await ClientOf(group, process).ProposeAsync(DocumentCommand.Write(name, 0, "data"u8.ToArray()), via: null, WriteTimeout, CancellationToken.None)
            is { Outcome: ProposalOutcome.Applied };
    }

    /// <summary>The names of the documents that a group serves.</summary>
    public async Task<IEnumerable<string>> ReadAsync(KeptGroup group) => DocumentAnswer
        .Read((await ClientOf(group, NewProcess()).AskAsync(DocumentCommand.List(), ReadConsistency.Linearizable, CancellationToken.None)).Result)
        .Documents.Select(static document => document.Name);

    private static GroupClient ClientOf(KeptGroup group, SimulatedProcess process) =>
        new(group.Name, new SimulatedTransport(process, group.Name, () => group.Group), process, new ClientOptions());
}
