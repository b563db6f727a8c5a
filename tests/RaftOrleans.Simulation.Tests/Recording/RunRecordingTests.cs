using System.Text.Json.Nodes;
using RaftOrleans.Consensus;
using RaftOrleans.Lab.Contract;
using RaftOrleans.Simulation;

namespace RaftOrleans.Lab.Tests;

[Tier(Tier.Gate)]
public sealed class RunRecordingTests
{
    [Fact]
    public async Task A_live_run_can_be_repeated_exactly()
    {
        await using SimulatedLab lab = SimulatedLab.Start(new SimulatedLabOptions { Seed = 42 });
        // Calls have virtual deadlines; a busy machine would miss those of a faster world.
        await lab.Clock.SetSpeedAsync(3);
        await lab.CreateGroupAsync(new GroupSpecification { Name = "default", Nodes = 5 });
        GroupUnderTest group = new(lab, lab.Group("default"));
        NodeStatus leader = await group.LeaderAsync();
        await group.SetAsync("x", 1);
        await group.Group.PartitionAsync([[leader.Id]]);
        await group.LeaderAsync(leader.Id);
        await group.SetAsync("x", 2);
        await group.Group.HealAsync();
        await group.Group.SetLinkAsync(NodeId.Of(1), NodeId.Of(2), new LinkFaults(Drop: 0.5));
        await group.Group.SetDiskAsync(NodeId.Of(1), new DiskFaults(Stall: TimeSpan.FromMilliseconds(300), Latency: TimeSpan.FromMilliseconds(3)));
        await group.Group.SetDiskAsync(NodeId.Of(2), new DiskFaults(Stall: DiskFaults.UntilMended));
        await group.Group.SetClockAsync(NodeId.Of(3), new ClockFaults(Offset: TimeSpan.FromSeconds(1), Drift: 0.25));
        await group.SetAsync("x", 2);
        await group.Group.SetDiskAsync(NodeId.Of(2), DiskFaults.None);
        await group.Group.CrashAsync(leader.Id);
        await group.Group.SendRawAsync(new AppendEntries(
            NodeId.Outside(1), (await group.LeaderAsync()).Id, 0, leader.Id, LogPosition.Start, default, 0, 0));
        await group.Group.RestartAsync(leader.Id);
        await lab.Clock.PauseAsync();
        await lab.Clock.StepAsync(17);
        Assert.Equal("2", (await group.GetStateOfAsync("x")));

        RunRecording recording = RunRecording.Parse((await lab.GetRecordingAsync()).ToJson());
        World world = recording.Repeat();
        Assert.Equal(recording.EventHash, $"{world.Log.Hash:x16}");
        Assert.Equal(recording.Events, world.Events);
        Assert.Equal(recording.Time, world.Now);
        Assert.Contains(recording.Commands, recorded => recorded.Command is WorldCommand.Partition);
        Assert.Equal(3, recording.Commands.Count(recorded => recorded.Command is WorldCommand.SetDisk));
        Assert.Contains(recording.Commands, recorded => recorded.Command is WorldCommand.SetClock { Faults.Drift: 0.25 });
    }

    [Fact]
    public async Task Another_seed_or_a_missing_command_is_another_run()
    {
        await using SimulatedLab lab = SimulatedLab.Start(new SimulatedLabOptions { Seed = 42 });
        // Calls have virtual deadlines; a busy machine would miss those of a faster world.
        await lab.Clock.SetSpeedAsync(3);
        await lab.CreateGroupAsync(new GroupSpecification { Name = "default" });
        GroupUnderTest group = new(lab, lab.Group("default"));
        await group.LeaderAsync();
        await group.SetAsync("x", 1);
        RunRecording recording = await lab.GetRecordingAsync();
        Assert.NotEqual(recording.EventHash, $"{(recording with { Seed = 43 }).Repeat().Log.Hash:x16}");
        Assert.NotEqual(
            recording.EventHash,
            $"{(recording with { Commands = [.. recording.Commands.Where(recorded => recorded.Command is not WorldCommand.Propose)] }).Repeat().Log.Hash:x16}");
    }

    [Fact]
    public async Task Too_many_commands_are_said_aloud()
    {
        await using SimulatedLab lab = SimulatedLab.Start(new SimulatedLabOptions { RecordingLimit = 2 });
        await lab.CreateGroupAsync(new GroupSpecification { Name = "a" });
        await lab.CreateGroupAsync(new GroupSpecification { Name = "b" });
        await lab.GetRecordingAsync();
        await lab.CreateGroupAsync(new GroupSpecification { Name = "c" });
        LabException failure = await Assert.ThrowsAsync<LabException>(lab.GetRecordingAsync);
        Assert.Equal(LabFailure.Unavailable, failure.Reason);
    }

    [Theory]
    [InlineData("{ \"Seed\": 1 }", "lacks 'World', 'Commands'")]
    [InlineData("{\n  \"Seed\": \"one\" }", "line 2, column 16: Seed must be a whole number")]
    [InlineData("{ \"Commands\": [7] }", "Commands[0] must be an object")]
    [InlineData("{ \"Seed\": 1 \"World\": {} }", "line 1, column 13: '\"' is invalid after a value")]
    [InlineData("{\n  \"é\" 1 }", "line 2, column 7: ")]
    public void An_invalid_recording_is_rejected_with_its_position_in_the_file(string json, string problem)
    {
        LabException refusal = Assert.Throws<LabException>(() => RunRecording.Parse(json));

        Assert.Equal(LabFailure.Invalid, refusal.Reason);
        Assert.Contains(problem, refusal.Message, StringComparison.Ordinal);
        Assert.DoesNotMatch(@"System\.|Path: |Json|BytePosition", refusal.Message);
    }

    [Fact]
    public async Task A_recording_whose_keys_were_sorted_is_the_same_run()
    {
        await using SimulatedLab lab = SimulatedLab.Start(new SimulatedLabOptions { Seed = 42 });
        await lab.CreateGroupAsync(new GroupSpecification { Name = "default" });
        RunRecording recording = await lab.GetRecordingAsync();

        string sorted = Sorted(JsonNode.Parse(recording.ToJson()))!.ToJsonString();

        // The kind of a command stands behind other fields now.
        Assert.Contains("\"Specification\"", sorted[..sorted.IndexOf("\"do\"", StringComparison.Ordinal)], StringComparison.Ordinal);
        Assert.Equal(recording.ToJson(), RunRecording.Parse($"// sorted\n{sorted[..^1]},}}").ToJson());
    }

    private static JsonNode? Sorted(JsonNode? node) => node switch
    {
        JsonObject map => new JsonObject(map.OrderBy(static entry => entry.Key, StringComparer.Ordinal).Select(static entry => KeyValuePair.Create(entry.Key, Sorted(entry.Value)))),
        JsonArray list => new JsonArray([.. list.Select(Sorted)]),
        _ => node?.DeepClone(),
    };

    [Theory]
    [InlineData("\"Nodes\": 3", "\"Nodes\": 0", "nodes is 0")]
    [InlineData("\"BrokenRule\": null", "\"BrokenRule\": \"nope\"", "broken rule is 'nope'")]
    [InlineData("\"Sides\": [", "\"Sides\": null, \"Others\": [", "Sides")]
    [InlineData("\"Specification\":", "\"Others\":", "pecification")]
    [InlineData("\"Commands\": [", "\"Commands\": null, \"Others\": [", "Commands")]
    public async Task A_recording_with_something_missing_or_out_of_range_is_refused(string part, string changed, string reason)
    {
        await using SimulatedLab lab = SimulatedLab.Start(new SimulatedLabOptions { Seed = 42 });
        await lab.CreateGroupAsync(new GroupSpecification { Name = "default" });
        await lab.Group("default").PartitionAsync([[NodeId.Of(1)], [NodeId.Of(2), NodeId.Of(3)]]);
        string json = (await lab.GetRecordingAsync()).ToJson();
        Assert.Contains(part, json, StringComparison.Ordinal);
        RunRecording.Parse(json);

        LabException refusal = Assert.Throws<LabException>(() => RunRecording.Parse(json.Replace(part, changed, StringComparison.Ordinal)));

        Assert.Equal(LabFailure.Invalid, refusal.Reason);
        Assert.Contains(reason, refusal.Message, StringComparison.OrdinalIgnoreCase);
    }
}
