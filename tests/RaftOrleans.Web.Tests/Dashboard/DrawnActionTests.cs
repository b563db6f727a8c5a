using System.Text.Json;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Verification;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Web.Tests;

/// <summary>Draws actions of the pages. After each, what the pages hold must be what the REST API answers.</summary>
[Tier(Tier.Long)]
public sealed class DrawnActionTests
{
    private const int Rounds = 40;

    public static TheoryData<int> Seeds => [.. LongTests.Seeds(3, 30)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task The_pages_agree_with_the_API_after_each_action(int seed)
    {
        await using SimulatedLab lab = await PageBehind.StartWorldAsync(seed: seed);
        await using ApiHost api = await ApiHost.StartAsync(lab);
        await using PageBehind page = new(lab);
        Random random = new(seed);
        List<string> done = [];
        for (int round = 0; round < Rounds; round++)
        {
            (string name, Func<Task> action) = Draw(random, page, api, lab, await PageBehind.SettledAsync(lab));
            done.Add(name);
            try
            {
                await action().Within(name);
                await PageBehind.SettledAsync(lab);
                await CompareAsync(page, api, lab);
            }
            catch (Exception failure)
            {
                throw new InvalidOperationException($"after {string.Join(", ", done)}", failure);
            }
        }
    }

    /// <summary>Each action leaves a group that can settle, so none may be refused.</summary>
    private static (string Name, Func<Task> Action) Draw(Random random, PageBehind page, ApiHost api, ILab lab, GroupStatus status)
    {
        Membership members = GroupMembers.Of(status.Nodes);
        NodeId member = members.Voters[random.Next(members.Voters.Length)];
        NodeId stranger = status.Nodes.Select(static node => node.Id).FirstOrDefault(node => !members.Contains(node));
        (GroupActions actions, ILabGroup group, string key) = (page.Actions, page.State.Group, $"k{random.Next(3)}");
        return random.Next(10) switch
        {
            0 => ("create again", CreateAgainAsync),
            1 => ($"wipe {member}", WipeAsync),
            2 => ($"replace {member}", () => actions.ReplaceAsync(member)),
            3 when status.Nodes.Count < 6 => ("add", actions.AddNodeAsync),
            4 when members.Voters.Length > 3 => ($"remove {member}", () => actions.RemoveAsync(member)),
            4 or 5 when !stranger.IsNone => ($"join {stranger}", () => actions.MakeMemberAsync(stranger)),
            6 => ($"break {member}", BreakAsync),
            7 => ($"get {key}", () => page.Activity.Clients.ReadAsync(key, new ReadRequest(default, ReadConsistency.Linearizable))),
            _ => ($"set {key}", () => page.Activity.Clients.WriteAsync(OperationFunction.Write, key, $"{random.Next(100)}")),
        };

        async Task CreateAgainAsync()
        {
            await lab.DeleteGroupAsync(group.Name);
            await PageBehind.CreateGroupAsync(lab);
        }

        async Task WipeAsync()
        {
            NodeId next = await group.WipeAsync(member);
            await group.RestartAsync(next);
            await actions.MakeMemberAsync(next);
        }

        async Task BreakAsync()
        {
            await actions.MoveAsync(member, NodeId.None);
            await group.CrashAsync(member);
            await CompareFaultsAsync(page, api, lab, cutLinks: 2 * (status.Nodes.Count - 1));
            await actions.BringBackAsync();
            await lab.Clock.ResumeAsync();
        }
    }

    /// <summary>Leaves time stopped.</summary>
    private static async Task CompareFaultsAsync(PageBehind page, ApiHost api, ILab lab, int cutLinks)
    {
        await lab.Clock.PauseAsync();
        await page.LookAsync();
        GroupSample sample = page.Watch.Latest!;
        JsonElement links = (await api.GetAsync("/api/groups/default/network")).GetProperty("links");
        JsonElement listed = (await api.GetAsync("/api/groups")).GetProperty("groups")[0];
        (int members, int alive) = (listed.GetProperty("nodes").GetInt32(), listed.GetProperty("alive").GetInt32());

        Assert.Equal((cutLinks, cutLinks == 0 ? 0 : 1), (links.GetArrayLength(), members - alive));
        Assert.Equal(
            links.EnumerateArray().Select(static link => (link.GetProperty("from").GetString()!, link.GetProperty("to").GetString()!)),
            sample.Network.Links.Where(static link => link.IsCut).Select(static link => ($"{link.From}", $"{link.To}")));
        Assert.Equal(alive < members ? $"{alive} of {members} run" : $"{members}", GroupTexts.Running(sample.Status));
    }

    private static async Task CompareAsync(PageBehind page, ApiHost api, ILab lab)
    {
        await CompareFaultsAsync(page, api, lab, cutLinks: 0);
        (GroupSample sample, ActivityReport report) = (page.Watch.Latest!, page.Activity.Latest);
        string[] voters = [.. (await api.GetAsync("/api/groups/default/members")).GetProperty("voters").EnumerateArray().Select(Text)];

        Assert.Equal(voters, report.States!.Nodes.Select(static column => $"{column.Node}"));
        Assert.Null(report.FirstViolation);

        // A full story has dropped its oldest lines.
        int creations = sample.Story.Count(static line => line is { Kind: LabEventKind.Group, Name: "Created" });
        Assert.InRange(creations, sample.Story.Count < GroupStory.Limit ? 1 : 0, 1);
        foreach ((int place, string voter) in voters.Index())
        {
            JsonElement node = await api.GetAsync($"/api/groups/default/nodes/{voter}/status");
            NodeStatus shown = sample.Status.Node(NodeId.Parse(voter));
            Assert.Equal(node.GetProperty("current_term").GetInt64(), shown.Term);
            Assert.Equal(node.GetProperty("last_applied").GetInt64(), shown.LastApplied);
            Assert.Equal(
                node.GetProperty("state_machine").EnumerateObject().Select(static member => (member.Name, member.Value.GetRawText())),
                report.States.Rows.Select(row => (row.Name, row.Values[place]!)));
        }

        await lab.Clock.ResumeAsync();

        static string Text(JsonElement text) => text.GetString()!;
    }
}
