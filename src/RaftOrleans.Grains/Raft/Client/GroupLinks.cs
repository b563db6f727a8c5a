using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Grains;

/// <summary>Decides which calls of a group's client travel as <see cref="LinkCalls"/>, and finds the link to the silo of their node.</summary>
/// <remarks>A silo with a node of the group knows the links, and uses direct ones for all calls. Another silo looks them up, and only for large calls.</remarks>
internal sealed class GroupLinks(string group, IServiceProvider services)
{
    /// <summary>After a large answer, so many reads use the link. The size of an answer is not known before it comes.</summary>
    private const int ReadsAfterLargeAnswer = 1_000;

    private const int LargeAnswerBytes = 4 * LinkEnd.DefaultUnit;

    /// <summary>An outdated address does no harm, because that silo passes the call on.</summary>
    private static readonly TimeSpan LookUpAfter = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan LookUpTimeout = TimeSpan.FromSeconds(1);

    private readonly SiloNodes _nodes = services.GetRequiredService<SiloNodes>();
    private readonly TimeProvider _time = services.GetClock();
    private readonly LinkCalls _calls = services.GetRequiredService<LinkCalls>();
    private readonly ConcurrentDictionary<int, LookUp> _lookUps = new();
    private readonly ConcurrentDictionary<ReadOnlyMemory<byte>[], LinkCall> _proposals = new();
    private int _linkedReadsLeft;

    /// <summary>Null in an Orleans client, which has no links.</summary>
    public static GroupLinks? Of(string group, IServiceProvider services) => services.GetService<LinkCalls>() is null ? null : new GroupLinks(group, services);

    public Task<(GroupSpecification? Group, NodePlaces Places)> DescribeAsync() =>
        services.GetRequiredService<IGroupRecords>().DescribeAsync(group);

    public NodeRoute RouteTo(NodeId node, IRaftNodeGrain grain) =>
        _calls.RouteTo(GrainKeys.Of(group, node), grain, _nodes.FindLink(group, node));

    /// <inheritdoc cref="INodeTransport.IsSending"/>
    public bool IsSending(CommandBatch batch) => _proposals.TryGetValue(batch.Commands, out LinkCall? call) && call.IsWaiting;

    public async Task<ReadReply> ReadAsync(NodeId node, IRaftNodeGrain grain, ReadRequest read)
    {
        bool mayBeLarge = _linkedReadsLeft > 0 || read.Query.Length > LinkEnd.DefaultUnit;
        ReadReply reply = await FindAsync(node, grain, mayBeLarge) is { } link
            ? CallCodec.DecodeReadReply(await (_calls.TryRead(link, GrainKeys.Of(group, node), read) ?? throw new OrleansException(LinkCalls.Full)).Task)
            : await grain.Read(read);

        // A lost update only changes how long the link is used.
        _linkedReadsLeft = reply.Result.Length > LargeAnswerBytes ? ReadsAfterLargeAnswer : Math.Max(0, _linkedReadsLeft - 1);
        return reply;
    }

    public async Task<ProposalReplies> ProposeAsync(NodeId node, IRaftNodeGrain grain, ProposalBatch batch)
    {
        if (await FindAsync(node, grain, isLarge: batch.Commands.Sum(static command => (long)command.Length) > LinkEnd.DefaultUnit) is not { } link)
        {
            return await grain.Propose(batch);
        }

        if (_calls.TryPropose(link, GrainKeys.Of(group, node), batch) is not { } call)
        {
            return new ProposalReplies([.. batch.Commands.Select(_ => ProposalReply.From(ProposalAnswer.Busy(node)))]);
        }

        _proposals[batch.Commands] = call;
        try
        {
            return CallCodec.DecodeProposalReplies(await call.Task);
        }
        finally
        {
            _proposals.TryRemove(batch.Commands, out _);
        }
    }

    /// <returns>Null if the node is on this silo, or no link to its silo is known to work.</returns>
    private async ValueTask<SiloLink?> FindAsync(NodeId node, IRaftNodeGrain grain, bool isLarge)
    {
        if (_nodes.Find(group, node) is not null)
        {
            return null;
        }

        SiloLink? link = _nodes.FindLink(group, node);
        if (link is null && isLarge)
        {
            if (!_lookUps.TryGetValue(node.Number, out LookUp? known) || _time.GetElapsedTime(known.At) > LookUpAfter)
            {
                _lookUps[node.Number] = known = new LookUp(LookUpAsync(grain), _time.GetTimestamp(), known?.Latest);
            }

            // Only the first look-up delays calls.
            link = await (known.Latest.IsCompleted ? known.Latest : known.Earlier ?? known.Latest);
        }

        // Without a direct connection, a grain call is as fast, and fails at once if the other process has ended.
        return link is { IsPresent: true } && (isLarge || link.Route.IsDirect) ? link : null;
    }

    /// <summary>Asks Orleans, on a silo that has no node of the group.</summary>
    private async Task<SiloLink?> LookUpAsync(IRaftNodeGrain grain)
    {
        try
        {
            IManagementGrain management = services.GetRequiredService<IGrainFactory>().GetGrain<IManagementGrain>(0);
            SiloAddress? silo = await management.GetActivationAddress(grain).AsTask().WaitAsync(LookUpTimeout, _time);
            return silo is null || silo.Equals(services.GetRequiredService<ILocalSiloDetails>().SiloAddress)
                ? null
                : services.GetRequiredService<SiloLinks>().To(silo);
        }
        catch (Exception failure) when (failure is TimeoutException or OrleansException)
        {
            return null;
        }
    }

    private sealed record LookUp(Task<SiloLink?> Latest, long At, Task<SiloLink?>? Earlier);
}
