using System.Security.Authentication;

namespace RaftOrleans.Grains;

/// <summary>The founding group as an <see cref="IRaftGroup"/>, for the health check and for the hand-over of its leadership.</summary>
internal sealed class FounderGroup(FounderLinks founders, FoundingMembers members) : GroupCalls(DefaultWithin), IClientGroup
{
    /// <summary>No group that users make can have this name.</summary>
    public const string GroupName = ClusterView.Founders;

    private static readonly TimeSpan DefaultWithin = TimeSpan.FromSeconds(2);

    public string Name => GroupName;

    /// <summary>A call whose time is up throws an <see cref="IOException"/>, as other <see cref="IDocuments"/> do.</summary>
    public override GroupClient Client { get; } = NewClient(
        founders, members, new ClientOptions { Timeout = members.Patience, Late = message => Explain(message, founders) });

    public GroupClient NewClient(ClientOptions options) => NewClient(founders, members, options);

    public Task<string> GetStateMachineAsync(CancellationToken cancellation = default) => Task.FromResult(StateMachineRegistry.Documents);

    public Task<GroupStatus> GetStatusAsync(CancellationToken cancellation = default) => Client.GetStatusAsync(cancellation);

    public Task TakeSnapshotAsync(NodeId node, CancellationToken cancellation = default) => throw Unsupported();

    public Task<NodeId> AddNodeAsync(CancellationToken cancellation = default) => throw Unsupported();

    public Task<RaftOptions> GetOptionsAsync(CancellationToken cancellation = default) => Task.FromResult(members.Options);

    public Task ChangeOptionsAsync(RaftOptions options, RaftOptions? expected = null, CancellationToken cancellation = default) =>
        throw Unsupported();

    public Task<IReadOnlyList<LogLine>> ReadLogAsync(NodeId node, long from, int count, CancellationToken cancellation = default) =>
        throw Unsupported();

    public IAsyncEnumerable<LabEvent> EventsAsync(long after = 0, bool follow = true, CancellationToken cancellation = default) =>
        throw Unsupported();

    /// <summary>A founder that has rejected the handshake is not down, which the message of the client suggests.</summary>
    private static IOException Explain(string message, FounderLinks founders) =>
        founders.BySeat.Select(static link => link?.Failure).FirstOrDefault(static failure => failure?.InnerException is AuthenticationException) is { } rejection
            ? new IOException($"{message}; {rejection.Message}", rejection.InnerException)
            : new IOException(message);

    private static LabException Unsupported() => new(LabFailure.Unsupported, "the founding silos manage their group themselves");

    private static GroupClient NewClient(FounderLinks founders, FoundingMembers members, ClientOptions options)
    {
        GroupClient client = new(GroupName, new FounderTransport(founders, members), ClientRuntime.Of(members.Time), options with { IsTraced = false });

        // The settings may list fewer founders than the table has. A connection that ends makes up for a description that came too early.
        founders.Changed += (_, _) => client.Forget();
        return client;
    }
}
