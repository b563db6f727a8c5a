using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>The founding group as this process knows it: a founder takes part in it, other silos and clients only ask.</summary>
internal sealed partial class FoundingGroup : IAsyncDisposable
{
    private static readonly TimeSpan HandOverWithin = TimeSpan.FromSeconds(1);

    private readonly FoundingMembers _members;
    private readonly FounderFiles _files;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _stop = new();
    private readonly FounderLinks _links;
    private readonly StartingDocuments _starting;
    private readonly LocalFounder _founder;
    private Task _watching = Task.CompletedTask;

    /// <param name="log">Holds the disk of a founder, and the table of seats. A client and a single founder need none.</param>
    /// <exception cref="OrleansConfigurationException">A founder has no files.</exception>
    public FoundingGroup(FoundingMembers members, WriteAheadLog? log, ILogger<FoundingGroup> logger)
    {
        (_members, _files, _logger) = (members, new FounderFiles(log), new GuardedLogger(logger));
        Progress = new StartProgress(_logger, _members.Time);
        _links = new FounderLinks(members, _files, _stop.Token);
        Group = new FounderGroup(_links, members);
        Documents = new GroupDocuments(Group.Client);
        GroupDocuments unlimited = new(Group.NewClient(new ClientOptions { Timeout = ClientOptions.NoTimeout }));
        _starting = new StartingDocuments(Documents, unlimited, members.Patience, ReportNoAnswer, members.Time);
        _founder = new LocalFounder(members, log, this, _links, _logger, _stop.Token);
    }

    public IClientGroup Group { get; }

    /// <summary>The documents of the group. A call fails with an <see cref="IOException"/> if no majority answers in time.</summary>
    public GroupDocuments Documents { get; }

    /// <summary>The same for the list of silos. From <see cref="StartAsync"/> to <see cref="OnStarted"/>, a call waits as long as it takes.</summary>
    public IDocuments SiloDocuments => _starting;

    public StartProgress Progress { get; }

    /// <summary>Checks the silo's identity before it claims a seat. The group may not have answered at the silo's start.</summary>
    public Func<CancellationToken, Task<string?>>? FindRefusal { get; set; }

    /// <summary>This silo's node of the group; null if it has no seat.</summary>
    public FounderNode? Node => _founder.Node;

    /// <summary>Whether this silo has files, no seat, and an address for one.</summary>
    public bool CanTakeSeat => _founder.CanTakeSeat;

    /// <returns>Null if this silo has no seat.</returns>
    public Task<NodeReport?> ReportAsync() => Node?.ReportAsync(_links.Seats.Table) ?? Task.FromResult<NodeReport?>(null);

    /// <inheritdoc cref="Founding.TakeSeatAsync"/>
    public async Task TakeSeatAsync(NodeId holder, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _stop.Token);
        await Task.Run(() => _founder.TakeSeatAsync(holder, limit.Token), limit.Token);
    }

    /// <inheritdoc cref="Founding.RenewAsync"/>
    public async Task RenewAsync(NodeId member, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _stop.Token);
        await Task.Run(() => _founder.Founding.RenewAsync(member, limit.Token), limit.Token);
    }

    /// <summary>Takes part in the group, where this process is a founder. Completes when the group answers.</summary>
    /// <param name="cancellation">Cancels the whole start of the silo.</param>
    /// <exception cref="OrleansConfigurationException">Its port is taken, or the settings do not fit its disk.</exception>
    public async Task StartAsync(CancellationToken cancellation)
    {
        CancellationToken end = _starting.Begin(cancellation, _stop.Token);
        await _founder.StartAsync(end);
        Task answering = _starting.ReadAsync("founder");
        if (_members.MayBeFounder && Node is null)
        {
            // Before the first start the group cannot answer without this silo, so its failure as a founder must end the start.
            _watching = WatchNamesAsync();
            await await Task.WhenAny(_watching, answering);
        }

        await answering;
        await (_founder.IsListed ? _files.HandOverEarlierGroupsAsync(_starting) : Task.CompletedTask);
    }

    /// <summary>From now on calls have their time limit: Orleans must not hang where a running silo is cut off.</summary>
    public void OnStarted() => _starting.End();

    public void ReportNoAnswer()
    {
        FounderLink[] seats = [.. _links.BySeat.OfType<FounderLink>()];
        Progress.Waits(
            $"until {(seats.Length / 2) + 1} of the founding silos run and answer: "
            + string.Join("; ", seats.Select(_links.Describe)));
    }

    /// <summary>Leaves the group until the next start.</summary>
    public async Task StopAsync()
    {
        if (_stop.IsCancellationRequested)
        {
            return;
        }

        await HandOverAsync();
        await _stop.CancelAsync();
        await _watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _founder.StopAsync();
        await _links.StopAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _starting.Dispose();
        _stop.Dispose();
    }

    /// <summary>Starts the founder whose name comes to resolve to this machine. Ends when each founder has answered from elsewhere.</summary>
    private async Task WatchNamesAsync()
    {
        try
        {
            HashSet<int> unheard = [.. Enumerable.Range(1, _members.Addresses.Count)];
            while (unheard.Count > 0 && Node is null)
            {
                int[] here = [.. (await _members.FindNamesHereAsync(_stop.Token)).Where(unheard.Contains)];
                if (here is [int self])
                {
                    LogFoundByName(_members.Addresses[self - 1]);
                    await _founder.JoinLateAsync(self);
                    return;
                }

                if (here.Length > 1)
                {
                    string names = string.Join(" and ", here.Select(number => _members.Addresses[number - 1]));
                    Progress.Waits($"until only one of {names} resolves to this machine; {_members.Section}:Self can name the one that it is");
                }

                GroupStatus status = await Group.GetStatusAsync(_stop.Token);
                unheard.RemoveWhere(position => IsElsewhere(position, status));
                await Task.Delay(FoundingMembers.ResolveAgainAfter, _members.Time, _stop.Token);
            }
        }
        catch (Exception failure) when (!_stop.IsCancellationRequested)
        {
            LogNoFounder(failure);
            throw;
        }
    }

    /// <summary>Whether a member of the settings has answered from another machine, or its seat has moved.</summary>
    private bool IsElsewhere(int position, GroupStatus status)
    {
        string address = _members.Addresses[position - 1].ToString();
        return status.Nodes.FirstOrDefault(node => node.Silo == address) is { } seat
            ? seat.Health != NodeHealth.Unreachable
            : _links.Seats.Table.Find(position) is not null;
    }

    /// <summary>Hands the leadership over before this founder stops, which saves the others an election.</summary>
    private async Task HandOverAsync()
    {
        if (Node is null || _founder.Address is not { } address || _links.BySeat.Count == 1)
        {
            return;
        }

        // Half of the time is for a founder that does not answer.
        using CancellationTokenSource limit = new(HandOverWithin * 2, _members.Time);
        try
        {
            await Handover.RunAsync(Group, address, HandOverWithin, limit.Token);
        }
        catch (Exception failure) when (failure is LabException or OperationCanceledException)
        {
            // The others elect a leader.
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "{Address} now resolves to this machine, so this silo is that founding silo")]
    private partial void LogFoundByName(FounderAddress address);

    [LoggerMessage(Level = LogLevel.Error, Message = "The name of a founding silo resolves to this machine, but this silo cannot take its place")]
    private partial void LogNoFounder(Exception failure);
}
