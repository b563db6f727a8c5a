namespace RaftOrleans.Library.Search;

/// <summary>Says what a run that does not end is waiting for.</summary>
internal static class WaitingCalls
{
    private const int MaxClients = 5;

    /// <summary>A line for each client with open calls: its oldest call, and the last answers.</summary>
    public static string Describe(World world)
    {
        SimulatedClient[] waiting =
        [
            .. world.Clients.Where(static one => !one.Process.IsDead && one.Client.OpenCalls is not [])
                .OrderByDescending(static one => AgeOf(one.Client.OpenCalls[0])),
        ];
        return waiting is []
            ? "no call of a client waits"
            : $"{Plural.Of(waiting.Length, "client")} with open calls:"
                + string.Concat(waiting.Take(MaxClients).Select(static one => $"\n  {Describe(one)}"));
    }

    private static string Describe(SimulatedClient client)
    {
        IReadOnlyList<PendingCall> calls = client.Client.OpenCalls;
        string place = calls[0].Attempt is { } attempt ? $"sent to {attempt.Route.Node}" : "queued";
        string more = calls.Count > 1 ? $", and {Plural.Of(calls.Count - 1, "later call")}" : "";
        return $"process {client.Process.Number}, group '{client.Client.Name}': {KindOf(calls[0])}, "
            + $"open for {InWords(AgeOf(calls[0]))} and {place}{more}{LastReplyOf(client)}";
    }

    private static string KindOf(PendingCall call) => call switch
    {
        { Query: { } query } => $"a read ({query.Consistency})",
        { Request: { } request } => $"a request ({request.GetType().Name})",
        { Header.IsPlain: false } or { UsesOwnSession: true } => "a command that is applied once",
        _ => "a plain command",
    };

    /// <summary>A queued call has no answer of its own, and waits behind the calls that have got this one.</summary>
    private static string LastReplyOf(SimulatedClient client)
    {
        if (client.Transport is not SimulatedTransport transport)
        {
            return $"; its last answer was {client.Client.OpenCalls[0].Answer.Outcome}";
        }

        if (transport.LastReply is not var (node, reply, at))
        {
            return "; no node has ever answered this client";
        }

        string outcome = reply switch
        {
            { Reach: not NodeReach.Reached } => $"{reply.Reach}",
            { Answers: [.., var last] } => $"{last.Outcome}",
            _ => $"{reply.Read.Outcome}",
        };
        return $"; the last answer was {outcome} from {node}, {InWords(client.Process.World.Now - at)} ago";
    }

    private static string InWords(TimeSpan time) => FormattableString.Invariant($"{time.TotalSeconds:0.###} s");

    private static TimeSpan AgeOf(PendingCall call) => call.Pump.Now - call.Arrived;
}
