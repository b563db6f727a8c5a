using System.Threading.Channels;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>The founding group as this process knows it: a founder takes part in it, other silos and clients only ask.</summary>
internal sealed partial class FoundingGroup : IAsyncDisposable
{
    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan HandOverWithin = TimeSpan.FromSeconds(1);

    private readonly FoundingMembers _members;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _stop = new();
    private readonly FounderNode? _node;
    private readonly Founding? _founding;
    private readonly LogDocuments? _own;

    /// <summary>The incarnations of this founder that have stopped because their copies differ.</summary>
    private readonly Channel<NodeId> _differing = Channel.CreateUnbounded<NodeId>();
    private Task _work = Task.CompletedTask;
    private long _group;
    private bool _hasMetStranger;

    /// <param name="log">Holds the disk of a founder. A single founder needs none.</param>
    /// <exception cref="OrleansConfigurationException">A founder has no files.</exception>
    public FoundingGroup(FoundingMembers members, WriteAheadLog? log, ILogger<FoundingGroup> logger)
    {
        _members = members;
        _logger = new GuardedLogger(logger);
        FounderLink[] links = [.. members.Addresses.Select(address => new FounderLink(address, members.Secret, _stop.Token))];
        IFounder[] founders = [.. links];
        Group = new FounderGroup(founders, members);
        Documents = new GroupDocuments(Group, members.Patience);
        if (members.Self == 0)
        {
            return;
        }

        if (log is null && founders.Length > 1)
        {
            throw new OrleansConfigurationException(
                $"{members.Addresses[members.Self - 1]} is one of {founders.Length} founding silos and has no files: set Raft:Data, or call"
                + " AddRaftFiles. Without them it would forget at each start what it has promised to the others");
        }

        // A founder may have been added that the settings of this one do not have yet.
        _node = new FounderNode(members, log, peer => envelope => links.ElementAtOrDefault(peer.Number - 1)?.Send(envelope, _group), _logger);
        _node.Differs = node => _differing.Writer.TryWrite(node);
        founders[members.Self - 1] = _node;
        if (log is not null)
        {
            _own = new LogDocuments(log);
            _founding = new Founding(members, founders, log.Id, _own, Documents, _logger);
        }
    }

    public IRaftGroup Group { get; }

    public GroupDocuments Documents { get; }

    /// <summary>Takes part in the group, where this process is a founder. Completes when the group answers.</summary>
    /// <exception cref="OrleansConfigurationException">Its port is taken, or the settings do not fit its disk.</exception>
    public async Task StartAsync(CancellationToken cancellation)
    {
        using CancellationTokenSource end = CancellationTokenSource.CreateLinkedTokenSource(cancellation, _stop.Token);
        if (_node is not null)
        {
            await (_founding?.OpenAsync() ?? Task.CompletedTask);
            FounderListener listener = new(_members.Addresses[_members.Self - 1], _members.Secret, OnReceived, _logger);
            Task listening = _work = listener.Start(_stop.Token);
            FoundingRecord record = _founding is null ? new FoundingRecord(_members.Self, 0, [default]) : await _founding.JoinAsync(end.Token);
            _group = record.Group;
            await _node.StartAsync(new NodeId(record.Number, record.Incarnation), record.Logs.Count);
            _work = Task.WhenAll(listening, TryKeepPlaceAsync(record));
        }

        bool isReported = false;
        while (!await AnswersAsync(end.Token))
        {
            if (!isReported)
            {
                isReported = true;
                LogWaits(_members.Addresses.Count - _members.Spare, _members.Addresses);
            }
        }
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
        await _work.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await (_node?.StopAsync() ?? Task.CompletedTask);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _stop.Dispose();
    }

    /// <returns>Whether the group answers, and knows what this founder has known alone.</returns>
    private async Task<bool> AnswersAsync(CancellationToken cancellation)
    {
        try
        {
            await Documents.AskAsync(DocumentCommand.Read("founder"), cancellation);
            if (_own is not null)
            {
                await EarlierGroups.HandOverAsync(_own, Documents);
            }

            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private void OnReceived(FounderConnection connection, Frame frame)
    {
        if (frame.Kind == FrameKind.Messages)
        {
            Message[] messages = MessageBatch.Decode(frame.Bytes);
            if (frame.Number == _group)
            {
                _node!.Receive(messages);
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
        FounderAnswer answer = question is WhoQuestion who
            ? new FounderAnswer { Who = _founding?.Answer(who.Asker) }
            : await _node!.AskAsync(question, _stop.Token);
        connection.Send(FrameKind.Answer, FounderQuestion.ToBytes(answer), number);
    }

    private async Task TryKeepPlaceAsync(FoundingRecord record)
    {
        try
        {
            await KeepPlaceAsync(record);
            await foreach (NodeId stopped in _differing.Reader.ReadAllAsync(_stop.Token))
            {
                await ReplaceAsync(record with { Incarnation = stopped.Incarnation }, stopped);
            }
        }
        catch (Exception failure) when (!_stop.IsCancellationRequested)
        {
            LogNoMember(_members.Addresses[_members.Self - 1], failure);
        }
    }

    /// <summary>Comes back as a new member, or as the old one if the others have no majority without it.</summary>
    private async Task ReplaceAsync(FoundingRecord record, NodeId stopped)
    {
        try
        {
            if (CopyRepair.Next(await Group.GetStatusAsync(_stop.Token), stopped) == RepairStep.Replace)
            {
                await _founding!.GiveUpAsync(stopped.Incarnation);
                await KeepPlaceAsync(record);
                return;
            }
        }
        catch (IOException failure)
        {
            _logger.LogNotReplaced(FounderGroup.GroupName, stopped, failure.Message);
        }

        await _node!.StartAsync(stopped, record.Logs.Count);
        await KeepPlaceAsync(record);
    }

    /// <summary>Makes sure that the group counts on this founder as the member that it is; see <see cref="Founding"/>.</summary>
    private async Task KeepPlaceAsync(FoundingRecord record)
    {
        if (_founding is null)
        {
            return;
        }

        int incarnation = await _founding.ClaimAsync(record.Logs, _stop.Token);
        if (incarnation != record.Incarnation)
        {
            LogReplaced(_members.Addresses[_members.Self - 1]);
            await _founding.RecordAsync(record.Logs, incarnation);
            await _node!.StartAsync(new NodeId(_members.Self, incarnation), record.Logs.Count);
        }

        NodeId self = new(_members.Self, incarnation);
        while (!await IsMemberAsync(self))
        {
            await Task.Delay(AskAgainAfter, _stop.Token);
        }
    }

    /// <returns>Whether this founder belongs to the group; if not, it has asked the leader to take it in place of its earlier incarnation.</returns>
    private async Task<bool> IsMemberAsync(NodeId self)
    {
        GroupStatus status = await Group.GetStatusAsync(_stop.Token);
        if (status.Leader.IsNone || status.Node(status.Leader) is not { Membership: { } membership } leader)
        {
            return false;
        }

        if (membership.Contains(self))
        {
            return true;
        }

        MembershipChange change = new()
        {
            Removed = [.. membership.All.Where(member => member.Number == self.Number)],
            Voters = [self],
            ExpectedIndex = leader.MembershipIndex,
        };
        await Group.RequestAsync(new MembershipRequest(change), cancellation: _stop.Token);
        return false;
    }

    /// <summary>Hands the leadership over before this founder stops, which saves the others an election.</summary>
    private async Task HandOverAsync()
    {
        if (_node is null || _members.Addresses.Count == 1)
        {
            return;
        }

        // Half of the time is for a founder that does not answer.
        using CancellationTokenSource limit = new(HandOverWithin * 2);
        try
        {
            await Handover.RunAsync(Group, _members.Addresses[_members.Self - 1].ToString(), HandOverWithin, limit.Token);
        }
        catch (Exception failure) when (failure is LabException or OperationCanceledException)
        {
            // The others elect a leader.
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "This silo waits until {Majority} of the founding silos run: {Founders}")]
    private partial void LogWaits(int majority, IEnumerable<FounderAddress> founders);

    [LoggerMessage(
        Level = LogLevel.Error,
        Message = "The founding silo {Node} has the files of another cluster than this one, so they ignore each other. Start it with an empty directory")]
    private partial void LogStranger(NodeId node);

    [LoggerMessage(
        Level = LogLevel.Error, Message = "The founding silo {Address} could not make sure that it belongs to the group. Start it again")]
    private partial void LogNoMember(FounderAddress address, Exception failure);

    [LoggerMessage(
        Level = LogLevel.Warning, Message = "The founding silo {Address} has an old disk, whose place in the group was taken. It comes back as a new member")]
    private partial void LogReplaced(FounderAddress address);
}
