using System.Text.Json;
using Microsoft.AspNetCore.Http;

namespace RaftOrleans.Web;

/// <summary>The state of a group: its nodes, their logs, its network, its options.</summary>
internal static class StatusRoutes
{
    private const int DefaultLogCount = 100;
    private const int MaxLogCount = 10_000;

    public static void Map(ApiRoutes routes)
    {
        routes.Get("status", "The status of every node", StatusAsync)
            .Answers<GroupStatusAnswer>()
            .Fails(404);
        routes.Get("logs", "Entries of the nodes' logs, a page at a time", LogsAsync)
            .Query("from", "First index, 1 or more; default 1.")
            .Query("count", $"Maximum number of entries of each log, 1 to {MaxLogCount}; default {DefaultLogCount}.")
            .Query("node", "Only this node's log: n1, n2, ..., leader, follower or random.")
            .Answers<LogsAnswer>()
            .Fails(404);
        routes.Get("network", "Links that are cut or have faults", NetworkAsync)
            .Answers<NetworkAnswer>()
            .Fails(404);
    }

    public static async Task<IResult> StatusAsync(ApiCall call) =>
        Json(GroupStatusAnswer.From(await call.StatusAsync(), await call.NetworkAsync(), call.Lab.Capabilities));

    private static async Task<IResult> LogsAsync(ApiCall call)
    {
        long from = call.Query.Number("from", 1, 1, long.MaxValue);
        int count = (int)call.Query.Number("count", DefaultLogCount, 1, MaxLogCount);
        string? only = call.Query.Text("node");
        GroupStatus status = await call.StatusAsync();
        IReadOnlyList<NodeId> nodes = only is null
            ? [.. status.Nodes.Select(node => node.Id)]
            : [RequestChoices.Parse("node", only).ResolveOne(status, call.Random)];

        SortedDictionary<string, IReadOnlyList<LogFileEntry>> logs = new(StringComparer.Ordinal);
        SortedDictionary<string, string> unavailable = new(StringComparer.Ordinal);
        foreach (NodeId node in nodes)
        {
            string name = LogsAnswer.NameOf(Names.NodeOrNull(node, status.NumberedNodes)!);
            try
            {
                logs[name] = [.. (await call.Group.ReadLogAsync(node, from, count, call.Ended)).Select(EntryOf)];
            }
            catch (LabException failure) when (only is null && failure.Reason is LabFailure.Unavailable or LabFailure.TimedOut)
            {
                // One dead node must not hide the logs of the others.
                logs[name] = [];
                unavailable[name] = Names.InSentence(failure.Message, status.NumberedNodes);
            }
        }

        return Json(new LogsAnswer(logs, from, count, unavailable) { Faults = FaultsInForce.Of(status, await call.NetworkAsync()) });

        LogFileEntry EntryOf(LogLine line) => LogFileEntry.From(
            line.Kind == EntryKind.Membership ? line with { Command = Names.InSentence(line.Command, status.NumberedNodes) } : line);
    }

    private static async Task<IResult> NetworkAsync(ApiCall call)
    {
        NetworkStatus network = await call.NetworkAsync();
        return Json(new NetworkAnswer([.. network.Links.Select(LinkRow.Of)]));
    }
}

/// <summary>How the nodes of a group behave, and changes of that while they run.</summary>
internal static class OptionRoutes
{
    public static void Map(ApiRoutes routes)
    {
        routes.Get("options", "Every option of the group: its value, its range, and whether it may change while nodes run", GetAsync)
            .Answers<OptionsAnswer>()
            .Fails(404);
        routes.Patch("options", "Changes options of all nodes while they run; either all changes apply or none", ChangeAsync)
            .Takes<IReadOnlyDictionary<string, JsonElement>>()
            .Answers<OptionsAnswer>()
            .Fails(404, 503);
    }

    private static async Task<IResult> GetAsync(ApiCall call) => Answer(await call.Group.GetOptionsAsync(call.Ended));

    private static async Task<IResult> ChangeAsync(ApiCall call)
    {
        IReadOnlyDictionary<string, JsonElement> body = await call.BodyAsync<IReadOnlyDictionary<string, JsonElement>>();
        KeyValuePair<string, string>[] changes = [.. body.Select(change => KeyValuePair.Create(change.Key, ValueOf(change.Key, change.Value)))];
        if (changes.Length == 0)
        {
            throw ApiException.Invalid("body", """there is nothing to change; send a body such as {"ElectionTimeoutMin": "300ms"}""");
        }

        return Answer(await GroupOptions.ChangeAsync(call.Group, changes, call.Ended));
    }

    private static string ValueOf(string name, JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String => RequestBody.TextOf(name, value),
        JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False => value.GetRawText(),
        _ => throw ApiException.Invalid(name, $"{name} is {RequestBody.Describe(value)}; it must be a string, a number, true or false"),
    };

    private static IResult Answer(RaftOptions options) => Json(OptionsAnswer.From(options));
}
