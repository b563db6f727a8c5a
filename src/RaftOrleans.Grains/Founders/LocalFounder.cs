using System.Text.Json;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>The founder in this process: its listener, its node and its files. <see cref="Founding"/> makes its decisions.</summary>
internal sealed partial class LocalFounder : IFounderProcess
{
    private const string RecordName = "founders";

    private readonly FoundingMembers _members;
    private readonly FoundingGroup _cluster;
    private readonly IReadOnlyList<FounderLink> _links;
    private readonly ILogger _logger;
    private readonly LogDocuments? _own;

    /// <summary>The incarnations of this founder that have stopped because their copies differ.</summary>
    private readonly Channel<NodeId> _differing = Channel.CreateUnbounded<NodeId>();
    private Founding? _founding;
    private Task _work = Task.CompletedTask;
    private NodeId _id;
    private long _group;
    private bool _hasMetStranger;
    private string _lost = "";

    /// <param name="log">Holds its disk. A single founder needs none.</param>
    /// <exception cref="OrleansConfigurationException">It has no files.</exception>
    public LocalFounder(FoundingMembers members, WriteAheadLog? log, FoundingGroup cluster, IReadOnlyList<FounderLink> links, ILogger logger)
    {
        (_members, _cluster, _links, _logger) = (members, cluster, links, logger);
        if (log is null && links.Count > 1)
        {
            throw new OrleansConfigurationException(
                $"{Address} is one of {links.Count} founding silos and has no files: set Raft:Data, or call"
                + " AddRaftFiles. Without them it would forget at each start what it has promised to the others");
        }

        (Log, _own) = log is null ? (Guid.Empty, null) : (log.Id, new LogDocuments(log));

        // A founder may have been added that the settings of this one do not have yet.
        Node = new FounderNode(members, log, peer => envelope => links.ElementAtOrDefault(peer.Number - 1)?.Send(envelope, _group), logger)
        {
            Differs = node => _differing.Writer.TryWrite(node),
        };
    }

    public FounderNode Node { get; }

    public FounderAddress Address => _members.Addresses[_members.Self - 1];

    public Guid Log { get; }

    public TimeProvider Time => TimeProvider.System;

    public DocumentClient Shared => _cluster.Documents;

    /// <returns>What the files say about the founding; null if they are not those of a founder.</returns>
    public static async Task<FoundingRecord?> ReadRecordAsync(IDocuments own) =>
        await own.ReadAsync(RecordName) is { Version: not 0 } found ? JsonSerializer.Deserialize<FoundingRecord>(found.Bytes.Span) : null;

    /// <summary>Listens, and completes when the node runs.</summary>
    /// <param name="stop">Stops the founder.</param>
    /// <exception cref="OrleansConfigurationException">Its port is taken, or the settings do not fit its disk.</exception>
    public async Task StartAsync(CancellationToken stop, CancellationToken cancellation)
    {
        FoundingRecord? record = _own is null ? null : await ReadRecordAsync(_own);
        _members.RequireFit(record);
        _founding = new Founding(_members.Self, [.. _members.Addresses.Select(static address => address.ToString())], record, this);
        FounderListener listener = new(_members, (connection, frame) => OnReceived(connection, frame, stop), _logger);
        Task listening = _work = listener.Start(await listener.ChooseAddressAsync(cancellation), stop);
        await _founding.JoinAsync(cancellation);
        _work = Task.WhenAll(listening, KeepPlaceAsync(_founding, stop));
    }

    /// <summary>Hands over what this silo has stored about groups while it was alone.</summary>
    public Task HandOverEarlierGroupsAsync(IDocuments shared) => _own is null ? Task.CompletedTask : EarlierGroups.HandOverAsync(_own, shared);

    /// <summary>Completes when nothing of the founder runs. The token of <see cref="StartAsync"/> must be cancelled.</summary>
    public async Task StopAsync()
    {
        await _work.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Node.StopAsync();
    }

    public async Task<FounderIdentity?> AskAsync(int number, FounderIdentity asker, CancellationToken cancellationToken) =>
        (await _links[number - 1].AskAsync(new WhoQuestion(asker), cancellationToken)).Who;

    public async Task WriteRecordAsync(FoundingRecord record)
    {
        if (_own is not null
            && await _own.WriteAsync(RecordName, (await _own.ReadAsync(RecordName)).Version, JsonSerializer.SerializeToUtf8Bytes(record)) is null)
        {
            throw new InvalidOperationException("two founders write to the same files");
        }
    }

    public Task StartNodeAsync(FoundingRecord record)
    {
        (_group, _id) = (record.Group, new NodeId(record.Number, record.Incarnation));
        return Node.StartAsync(_id, record.Logs.Count);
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
                _logger.LogNotReplaced(FounderGroup.GroupName, _id, detail);
                break;
        }
    }

    private async Task KeepPlaceAsync(Founding founding, CancellationToken stop)
    {
        try
        {
            await founding.KeepPlaceAsync(stop);
            await foreach (NodeId stopped in _differing.Reader.ReadAllAsync(stop))
            {
                await founding.ReplaceAsync(stopped, stop);
            }
        }
        catch (Exception failure) when (!stop.IsCancellationRequested)
        {
            LogNoMember(Address, failure);
        }
    }

    private void OnReceived(FounderConnection connection, Frame frame, CancellationToken stop)
    {
        if (frame.Kind == FrameKind.Messages)
        {
            Message[] messages = MessageBatch.Decode(frame.Bytes);
            if (frame.Number == _group)
            {
                Node.Receive(messages);
            }
            else if (_group != 0 && !_hasMetStranger)
            {
                _hasMetStranger = true;
                LogStranger(messages[0].From);
            }
        }
        else
        {
            AnswerAsync(connection, frame.Number, FounderQuestion.Read<FounderQuestion>(frame.Bytes), stop).Ignore();
        }
    }

    private async Task AnswerAsync(FounderConnection connection, long number, FounderQuestion question, CancellationToken stop)
    {
        FounderAnswer answer = question is WhoQuestion who
            ? new FounderAnswer { Who = _founding!.Answer(who.Asker) }
            : await Node.AskAsync(question, stop);
        connection.Send(FrameKind.Answer, FounderQuestion.ToBytes(answer), number);
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The founding silo {Address} is new, or has lost its disk. It becomes a new member as soon as a majority of the others has agreed")]
    private partial void LogNewMember(FounderAddress address);

    [LoggerMessage(
        Level = LogLevel.Error,
        Message = "The founding silos {Lost} have lost their disks, and the others are no majority. Stop them and bring back the files of"
            + " enough of them; or stop all founding silos and delete the files of all, which begins a new cluster without the old groups")]
    private partial void LogLostMajority(string lost);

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
