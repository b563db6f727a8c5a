namespace RaftOrleans.Library.Search;

/// <summary>The place of one caller. It draws the arguments that all calls have, and checks that each call ends in time.</summary>
internal sealed class CallSite(ApplicationWorld world, SimulatedProcess process, GroupClient client, int number)
{
    public const string InTime = "in time";

    /// <summary>The client looks at its deadlines in ticks, and asks the nodes for the reason before it throws.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(3);

    /// <summary>A process that has just been thawed takes this long for its timers.</summary>
    private static readonly TimeSpan CancelGrace = TimeSpan.FromMilliseconds(2);

    public ApplicationWorld World => world;

    public SimulatedProcess Process => process;

    public GroupClient Client => client;

    public int Number => number;

    public DeterministicRandom Random => world.Random;

    public NodeId AnyNode() => NodeId.Of(1 + Random.NextInt32(world.Group!.Nodes.Count));

    /// <summary>While the faults last, some calls go to one node, and give up or are cancelled before an answer can come.</summary>
    public CallArguments Draw()
    {
        TimeSpan timeout = world.Plan.Nodes.Options.ElectionTimeoutMax;
        if (!world.HasFaults)
        {
            return new CallArguments(null, client.Timeout + (10 * timeout), null);
        }

        TimeSpan brief = Random.NextTime(TimeSpan.FromMicroseconds(100), 4 * world.Plan.Nodes.World.LatencyMax);
        return new CallArguments(
            Random.Chance(0.15) ? AnyNode() : null,
            Random.Chance(0.1) ? brief : Random.NextTime(timeout / 2, 8 * timeout),
            Random.Chance(0.05) ? brief : null);
    }

    /// <summary>Makes a call that returns a <see cref="ProposalAnswer"/>, and gives each exception the outcome that it promises.</summary>
    public async Task<ProposalAnswer> WriteAsync(CallArguments arguments, Func<CancellationToken, Task<ProposalAnswer>> call)
    {
        try
        {
            return await CallAsync(arguments, call);
        }
        catch (Exception failure) when (failure is LabException { Reason: LabFailure.Unavailable or LabFailure.Conflict }
            || failure.IsNotApplied)
        {
            return ProposalAnswer.Refused(NodeId.None, failure.Message);
        }
        catch (Exception failure) when (failure is TimeoutException or OutcomeUnknownException or OperationCanceledException)
        {
            return ProposalAnswer.Unknown(NodeId.None);
        }
    }

    /// <returns>Null if the read has got no answer.</returns>
    public async Task<ReadAnswer?> ReadAsync(CallArguments arguments, Func<CancellationToken, Task<ReadAnswer>> call)
    {
        try
        {
            return await CallAsync(arguments, call) is { Outcome: ReadOutcome.Answered } answer ? answer : null;
        }
        catch (Exception failure) when (failure
            is LabException { Reason: LabFailure.Unavailable } or TimeoutException or OperationCanceledException)
        {
            return null;
        }
    }

    public Task<ProposalAnswer> RequestAsync(LeaderRequest request)
    {
        CallArguments arguments = Draw();
        return WriteAsync(arguments, token => client.RequestAsync(request, arguments.Via, arguments.Within, token));
    }

    private async Task<T> CallAsync<T>(CallArguments arguments, Func<CancellationToken, Task<T>> call)
    {
        // It has no timer, and may be cancelled after the call has ended.
        CancellationTokenSource cancellation = new();
        if (arguments.CancelAfter is { } time)
        {
            process.After(time, cancellation.Cancel);
        }

        (TimeSpan began, int freezes) = (world.Now, process.IsFrozen ? -1 : process.Freezes);
        TimeSpan limit = arguments.CancelAfter < arguments.Within ? arguments.CancelAfter.Value + CancelGrace : arguments.Within + Grace;
        try
        {
            return await call(cancellation.Token);
        }
        finally
        {
            TimeSpan took = world.Now - began;
            world.Require(
                took <= limit || process.Freezes != freezes, InTime, () => $"a call of caller {number} with {arguments} has taken {took}");
        }
    }
}

/// <param name="Via">The node to ask, or null for the leader.</param>
/// <param name="CancelAfter">Null for a call that is not cancelled.</param>
internal sealed record CallArguments(NodeId? Via, TimeSpan Within, TimeSpan? CancelAfter);
