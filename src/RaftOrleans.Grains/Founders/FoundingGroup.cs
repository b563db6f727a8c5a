using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>The founding group as this process knows it: a founder takes part in it, other silos and clients only ask.</summary>
internal sealed partial class FoundingGroup : IAsyncDisposable
{
    private static readonly TimeSpan HandOverWithin = TimeSpan.FromSeconds(1);

    private readonly FoundingMembers _members;
    private readonly WriteAheadLog? _log;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _stop = new();
    private readonly FounderLink[] _links;
    private readonly IFounder[] _founders;
    private readonly StartingDocuments _starting;
    private volatile LocalFounder? _founder;
    private Task _watching = Task.CompletedTask;

    /// <param name="log">Holds the disk of a founder. A single founder needs none.</param>
    /// <exception cref="OrleansConfigurationException">A founder has no files.</exception>
    public FoundingGroup(FoundingMembers members, WriteAheadLog? log, ILogger<FoundingGroup> logger)
    {
        (_members, _log, _logger) = (members, log, new GuardedLogger(logger));
        Progress = new StartProgress(_logger, TimeProvider.System);
        _links = [.. Enumerable.Range(1, members.Addresses.Count).Select(number => new FounderLink(members, number, _stop.Token))];
        _founders = [.. _links];
        Group = new FounderGroup(_founders, members);
        Documents = new GroupDocuments(Group.Client);
        GroupDocuments unlimited = new(Group.NewClient(new ClientOptions { Timeout = ClientOptions.NoTimeout }));
        _starting = new StartingDocuments(Documents, unlimited, members.Patience, ReportNoAnswer);
        if (members.Self > 0)
        {
            BecomeFounder(members.Self);
        }
    }

    public IClientGroup Group { get; }

    /// <summary>The documents of the group. A call fails with an <see cref="IOException"/> if no majority answers in time.</summary>
    public GroupDocuments Documents { get; }

    /// <summary>The same for the list of silos. From <see cref="StartAsync"/> to <see cref="OnStarted"/>, a call waits as long as it takes.</summary>
    public IDocuments SiloDocuments => _starting;

    public StartProgress Progress { get; }

    /// <summary>Takes part in the group, where this process is a founder. Completes when the group answers.</summary>
    /// <param name="cancellation">Cancels the whole start of the silo.</param>
    /// <exception cref="OrleansConfigurationException">Its port is taken, or the settings do not fit its disk.</exception>
    public async Task StartAsync(CancellationToken cancellation)
    {
        CancellationToken end = _starting.Begin(cancellation, _stop.Token);
        if (_founder is { } founder)
        {
            await founder.StartAsync(_stop.Token, end);
        }

        Task answering = _starting.ReadAsync("founder");
        if (_members.MayBeFounder)
        {
            // Before the first start the group cannot answer without this silo, so its failure as a founder must end the start.
            _watching = WatchNamesAsync();
            await await Task.WhenAny(_watching, answering);
        }

        await answering;
        await (_founder?.HandOverEarlierGroupsAsync(_starting) ?? Task.CompletedTask);
    }

    /// <summary>From now on calls have their time limit: Orleans must not hang where a running silo is cut off.</summary>
    public void OnStarted() => _starting.End();

    public void ReportNoAnswer() => Progress.Waits(
        $"until {_members.Addresses.Count - _members.Spare} of the founding silos run and answer: "
        + string.Join("; ", _links.Select(static link => link.Problem ?? link.Address.ToString())));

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
        await (_founder?.StopAsync() ?? Task.CompletedTask);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _starting.Dispose();
        _stop.Dispose();
    }

    private LocalFounder BecomeFounder(int number)
    {
        LocalFounder founder = new(_members with { Self = number }, _log, this, _links, _logger);
        _founders[number - 1] = founder.Node;
        return _founder = founder;
    }

    /// <summary>Starts the founder whose name comes to resolve to this machine. Ends when each founder has answered from elsewhere.</summary>
    private async Task WatchNamesAsync()
    {
        try
        {
            HashSet<int> unheard = [.. Enumerable.Range(1, _links.Length)];
            while (unheard.Count > 0)
            {
                int[] here = [.. (await _members.FindNamesHereAsync(_stop.Token)).Where(unheard.Contains)];
                if (here is [int self])
                {
                    LogFoundByName(_members.Addresses[self - 1]);
                    await BecomeFounder(self).StartAsync(_stop.Token, _stop.Token);
                    return;
                }

                if (here.Length > 1)
                {
                    string names = string.Join(" and ", here.Select(number => _members.Addresses[number - 1]));
                    Progress.Waits($"until only one of {names} resolves to this machine; {_members.Section}:Self can name the one that it is");
                }

                GroupStatus status = await Group.GetStatusAsync(_stop.Token);
                unheard.ExceptWith(status.Nodes.Where(static node => node.Health != NodeHealth.Unreachable).Select(static node => node.Id.Number));
                await Task.Delay(FoundingMembers.ResolveAgainAfter, _stop.Token);
            }
        }
        catch (Exception failure) when (!_stop.IsCancellationRequested)
        {
            LogNoFounder(failure);
            throw;
        }
    }

    /// <summary>Hands the leadership over before this founder stops, which saves the others an election.</summary>
    private async Task HandOverAsync()
    {
        if (_founder is not { } founder || _members.Addresses.Count == 1)
        {
            return;
        }

        // Half of the time is for a founder that does not answer.
        using CancellationTokenSource limit = new(HandOverWithin * 2);
        try
        {
            await Handover.RunAsync(Group, founder.Address.ToString(), HandOverWithin, limit.Token);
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
