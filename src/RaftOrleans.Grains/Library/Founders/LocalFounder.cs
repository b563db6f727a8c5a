using System.Net;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>This silo's part in the founding group: a listener and a node while it has a seat. <see cref="Founding"/> decides.</summary>
internal sealed partial class LocalFounder : IFounderProcess, IFounder
{
    private readonly FoundingMembers _members;
    private readonly WriteAheadLog? _log;
    private readonly FounderFiles _files;
    private readonly FoundingGroup _cluster;
    private readonly FounderLinks _links;
    private readonly ILogger _logger;
    private readonly CancellationToken _stop;
    private readonly FounderNode _node;

    /// <summary>The incarnations of this founder that have stopped because their copies differ.</summary>
    private readonly Channel<NodeId> _differing = Channel.CreateUnbounded<NodeId>();
    private volatile Listening? _listening;
    private Task _work = Task.CompletedTask;
    private volatile bool _hasJoined;
    private int _position;
    private long _group;
    private bool _hasMetStranger;
    private string _lost = "";

    /// <param name="log">Holds its disk. A single founder needs none.</param>
    /// <param name="stop">Stops the founder.</param>
    /// <exception cref="OrleansConfigurationException">It is one of several founders, and has no files.</exception>
    public LocalFounder(FoundingMembers members, WriteAheadLog? log, FoundingGroup cluster, FounderLinks links, ILogger logger, CancellationToken stop)
    {
        (_members, _log, _files, _cluster, _links, _logger, _stop) = (members, log, new FounderFiles(log), cluster, links, logger, stop);
        TakePosition(members.Self);
        Founding = new Founding(links.Seats, members.Record, this);

        // A founder may have been added that the settings of this one do not have yet.
        _node = new FounderNode(members, log, peer => envelope => links.BySeat.ElementAtOrDefault(peer.Number - 1)?.Send(envelope, _group), logger)
        {
            Differs = node => _differing.Writer.TryWrite(node),
            Donors = node => FounderDonors.Of(node, _group, links, members.Time),
        };
        links.Moved += (_, _) => _listening?.Listener.TellSeats();
        links.Changed += (_, _) => WatchPeers();
    }

    public Founding Founding { get; }

    /// <summary>Null without a seat.</summary>
    public FounderNode? Node => Founding.Member.IsNone ? null : _node;

    /// <summary>Whether it is a founder by its settings.</summary>
    public bool IsListed => _position > 0 && Node is not null;

    public bool CanTakeSeat => Founding.IsFree && WhyNoSeat() is null;

    public Guid Log => _log?.Id ?? Guid.Empty;

    /// <summary>A recovery has dealt with that loss.</summary>
    public bool HasDamagedLog =>
        _log is not null && Recovery is null && Directory.Exists(Path.Combine(_log.Path, DamagedLog.DirectoryName));

    public bool ForbidsFounding => _members.ForbidsFounding;

    public string? Recovery => _hasJoined ? null : RecoveryFiles.FindArchive(_log);

    public string? Name => _members.SiloName;

    public string? Address => (_listening?.Address ?? ConfiguredAddress)?.ToString();

    public TimeProvider Time => _members.Time;

    public DocumentClient Shared => _cluster.Documents;

    private FounderAddress? ConfiguredAddress => _position > 0 ? _members.Addresses[_position - 1] : _members.Seat;

    /// <summary>Completes when the node runs, or when the silo knows that it has no seat.</summary>
    /// <exception cref="OrleansConfigurationException">Its port is taken, or the settings or the other founders do not fit its disk.</exception>
    public async Task StartAsync(CancellationToken cancellation)
    {
        _members.RequireFit(_members.Record);
        _links.Start();
        try
        {
            await Founding.JoinAsync(_position, cancellation);
        }
        catch (FoundingRefusedException refusal)
        {
            throw LateRefusal.AtStart(refusal.Message);
        }

        _work = Task.WhenAll(GuardAsync(() => Founding.KeepPlaceAsync(_stop)), GuardAsync(ReplaceDifferingAsync));
        _hasJoined = true;
    }

    /// <summary>Joins as the member whose name has come to resolve to this machine.</summary>
    /// <inheritdoc cref="StartAsync" path="/exception"/>
    public Task JoinLateAsync(int position)
    {
        (_members with { Self = position }).RequireFit(_members.Record);
        TakePosition(position);
        return Founding.JoinAsync(position, _stop);
    }

    /// <inheritdoc cref="Founding.TakeSeatAsync"/>
    public async Task TakeSeatAsync(NodeId holder, CancellationToken cancellation)
    {
        if (Founding.Member.IsNone && WhyNoSeat() is { } reason)
        {
            throw new LabException(LabFailure.Conflict, $"this silo cannot take the seat of the founding silo {holder}, because {reason}");
        }

        try
        {
            await Founding.TakeSeatAsync(holder, cancellation);
        }
        catch (OrleansConfigurationException failure)
        {
            throw new LabException(LabFailure.Conflict, failure.Message, failure);
        }
    }

    /// <summary>Completes when nothing of the founder runs. The token of the constructor must be cancelled.</summary>
    public async Task StopAsync()
    {
        await _work.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Founding.EndAsync();
        await StopListeningAsync();
        await _node.StopAsync();
    }

    public async Task ListenAsync(string? earlier, CancellationToken cancellationToken)
    {
        if (_listening is not null)
        {
            return;
        }

        IEnumerable<FounderAddress> seats = _links.BySeat.OfType<FounderLink>().Select(static link => link.Address);
        IReadOnlyList<FounderAddress> choices = ConfiguredAddress is { } configured
            ? [configured]
            : await SeatAddresses.ChooseAsync(_members, FounderAddress.TryParse(earlier ?? ""), seats, cancellationToken);
        for (int tried = 1; _listening is null; tried++)
        {
            try
            {
                await ListenOnAsync(choices[tried - 1], cancellationToken);
            }
            catch (OrleansConfigurationException) when (tried < choices.Count)
            {
                // Another program has that port.
            }
        }
    }

    public async Task StopListeningAsync()
    {
        if (_listening is not { } listening)
        {
            return;
        }

        _listening = null;
        _links.AnswerHere(null, this);
        using (listening.Stop)
        {
            await listening.Stop.CancelAsync();
            await listening.Ended;
        }
    }

    public Task<FounderAnswer> AskAsync(FounderQuestion question, CancellationToken cancellation) => question switch
    {
        WhoQuestion who => Task.FromResult(new FounderAnswer { Who = Founding.Answer(who.Asker) }),
        SeatsQuestion seats => Task.FromResult(new FounderAnswer { Seats = _links.Seats.Answer(seats.Told) }),
        StatusQuestion when Founding.Member.IsNone => Task.FromResult(new FounderAnswer { Status = StatusWithoutNode() }),
        OfferQuestion offer when offer.Group != _group => Task.FromResult(new FounderAnswer()),
        _ => _node.AskAsync(question, cancellation),
    };

    public async Task<FounderIdentity?> AskAsync(string address, FounderIdentity asker, CancellationToken cancellationToken) =>
        (await _links.To(address).AskAsync(new WhoQuestion(asker), cancellationToken)).Who;

    public Task WriteRecordAsync(FoundingRecord? record) => _files.WriteRecordAsync(record);

    public Task StartNodeAsync(FoundingRecord record)
    {
        _group = record.Group;
        WatchPeers();
        return _node.StartAsync(record.Id, record.Logs.Count);
    }

    public Task RemoveNodeAsync(NodeId node) => _node.RemoveAsync(node);

    public Task DropEarlierDisksAsync(NodeId node) => _node.DropDisksAsync(node, lastMember: node.Incarnation - 1);

    public async Task RequireAdmissionAsync(CancellationToken cancellationToken)
    {
        if (!_hasJoined && _cluster.FindRefusal is { } find && await find(cancellationToken) is { } refusal)
        {
            throw new FoundingRefusedException(refusal);
        }
    }

    public void Report(FoundingNotice notice, string detail = "")
    {
        switch (notice)
        {
            case FoundingNotice.WaitsForOthers:
                _cluster.Progress.Waits($"for the others before the first start: {detail}");
                break;
            case FoundingNotice.WaitsForMajority:
                _cluster.ReportNoAnswer();
                break;
            case FoundingNotice.NewMember:
                LogNewMember(Address);
                break;
            case FoundingNotice.LostMajority when detail != _lost:
                LogLostMajority(_lost = detail);
                break;
            case FoundingNotice.OldDisk:
                LogReplaced(Address);
                break;
            case FoundingNotice.NotReplaced:
                _logger.LogNotReplaced(FounderGroup.GroupName, Founding.Member, detail);
                break;
            case FoundingNotice.TakesSeat:
                LogTakesSeat(detail, Address);
                break;
            case FoundingNotice.LeftSeat:
                LogLeftSeat(detail);
                break;
        }
    }

    private void TakePosition(int position)
    {
        _position = position;
        if (position > 0 && _log is null && _members.Addresses.Count > 1)
        {
            throw new OrleansConfigurationException(
                $"{Address} is one of {_members.Addresses.Count} founding silos and has no files: set Raft:Data, or call"
                + " AddRaftFiles. Without them it would forget at each start what it has promised to the others");
        }
    }

    private string? WhyNoSeat() =>
        _log is null ? "it has no files"
        : !_hasJoined ? "it has not started"
        : ConfiguredAddress is not null ? null
        : _members.SiloAddress is not { } address ? "it has no address"
        : !_members.HasSecret && !IPAddress.IsLoopback(address) ? $"other machines can reach it, and {_members.Section}:Secret is missing"
        : null;

    private async Task ListenOnAsync(FounderAddress address, CancellationToken cancellation)
    {
        FounderListener listener = new(_members, address, _links.Seats, OnReceived, _logger);
        IPAddress local = await listener.ChooseAddressAsync(cancellation);
        CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(_stop);
        try
        {
            _listening = new Listening(address, listener, stop, listener.Start(local, stop.Token));
            _links.AnswerHere(address, this);
        }
        catch
        {
            stop.Dispose();
            throw;
        }
    }

    /// <summary>The status of the seat that this address has, while the silo waits to become its member.</summary>
    private NodeStatus StatusWithoutNode() =>
        new() { Id = new NodeId(_links.Seats.Addresses.ToList().IndexOf(Address) + 1), Health = NodeHealth.Crashed };

    /// <summary>Connections are made on demand, so a missing one does not show that its founder is absent.</summary>
    private void WatchPeers() => _node.WatchPeers(
        () => [.. _links.BySeat.Select(static link => link is { IsConnected: true } ? ServerPresence.Present : ServerPresence.Unknown)]);

    private async Task ReplaceDifferingAsync()
    {
        await foreach (NodeId stopped in _differing.Reader.ReadAllAsync(_stop))
        {
            await Founding.ReplaceAsync(stopped, _stop);
        }
    }

    private async Task GuardAsync(Func<Task> work)
    {
        try
        {
            await Task.Run(work, _stop);
        }
        catch (Exception failure) when (!_stop.IsCancellationRequested)
        {
            LogNoMember(Address, failure);
        }
    }

    private void OnReceived(FounderConnection connection, Frame frame)
    {
        if (frame.Kind == FounderFrameKind.Messages)
        {
            Message[] messages = MessageBatch.Decode(frame.Bytes);
            if (frame.Number == _group)
            {
                _node.Receive(messages);
            }
            else if (_group != 0 && !_hasMetStranger)
            {
                _hasMetStranger = true;
                LogStranger(messages[0].From);
            }
        }
        else
        {
            AnswerAsync(connection, frame.Number, FounderQuestion.Read<FounderQuestion>(frame.Bytes)).Ignore();
        }
    }

    private async Task AnswerAsync(FounderConnection connection, long number, FounderQuestion question)
    {
        FounderAnswer answer = await AskAsync(question, _stop);
        connection.Send(FounderFrameKind.Answer, FounderQuestion.ToBytes(answer), number);
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "This silo takes the seat of the founding silo {Holder}, and listens on {Address}")]
    private partial void LogTakesSeat(string holder, string? address);

    [LoggerMessage(Level = LogLevel.Information, Message = "The seat of the founding silo {Member} has moved, so this silo has none now")]
    private partial void LogLeftSeat(string member);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The founding silo {Address} is new, or has lost its disk. It becomes a new member as soon as a majority of the others has agreed")]
    private partial void LogNewMember(string? address);

    [LoggerMessage(
        Level = LogLevel.Error,
        Message =
            "The founding silos {Lost} have lost their disks, and the others are not a majority. Stop them and bring back the files of"
            + " enough of them; or stop all silos and run raft recover on the directories that have survived")]
    private partial void LogLostMajority(string lost);

    [LoggerMessage(
        Level = LogLevel.Error,
        Message =
            "The founding silo {Node} has the files of a different cluster, so they ignore each other. Either may have the newer data."
            + " Stop the silos of the cluster that you give up, move their files away, and keep those until you have checked the data")]
    private partial void LogStranger(NodeId node);

    [LoggerMessage(
        Level = LogLevel.Error, Message = "The founding silo {Address} could not make sure that it belongs to the group. Start it again")]
    private partial void LogNoMember(string? address, Exception failure);

    [LoggerMessage(
        Level = LogLevel.Warning, Message = "The founding silo {Address} has an old disk, whose place in the group was taken. It comes back as a new member")]
    private partial void LogReplaced(string? address);

    private sealed record Listening(FounderAddress Address, FounderListener Listener, CancellationTokenSource Stop, Task Ended);
}
