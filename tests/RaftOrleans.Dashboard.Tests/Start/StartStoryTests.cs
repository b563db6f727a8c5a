using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>The first screen tells what happens in the group, and the story goes on in each.</summary>
public sealed class StartStoryTests
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(400);
    private static readonly int Seeds = LongTests.Count(usual: 1, whenLong: 2, whenAll: 5);

    [Fact]
    public void Five_nodes_in_plain_Raft_show_an_election_a_write_and_a_split()
    {
        List<StartStep> steps = [];
        StoryReader reader = Tell(StartWorld.Group, seed: 1, steps);
        Assert.Equal([StartStep.Crash, StartStep.Write, StartStep.Restart, StartStep.Cut, StartStep.WriteOnBothSides, StartStep.Heal], steps);
        Assert.Equal([StartStep.Crash, StartStep.Write, StartStep.Cut], reader.Scene.Steps);
        Assert.Equal(3, reader.Scene.Done.Count);
        Assert.Contains(reader.Told, told => told.Sentence.EndsWith("You were right: its timer ran out first.", StringComparison.Ordinal));
        Assert.EndsWith("have replaced it.", reader.Scene.Sentence, StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_that_returns_without_its_disk_is_not_said_to_catch_up() => SimulatedLab.Run(StartWorld.Options, async lab =>
    {
        await lab.CreateGroupAsync(StartWorld.Group);
        ILabGroup group = lab.Group(StartWorld.Group.Name);
        StoryReader reader = new(lab, group);
        await reader.UntilAsync("a leader", static scene => scene.Steps.Count > 0);
        NodeId next = await group.WipeAsync(reader.Group.Running.First(static node => node.Role != Role.Leader).Id);
        await reader.WatchAsync(Pause);
        await group.RestartAsync(next);
        await reader.WatchAsync(Pause);

        Assert.DoesNotMatch("running again|crashed", reader.Scene.Sentence);
    });

    [Fact]
    public void The_picture_marks_the_nodes_and_writes_of_each_sentence()
    {
        foreach ((string sentence, GroupSample sample, LogWindow logs) in Tell(StartWorld.Group, seed: 1, []).Told)
        {
            Spotlight spotlight = Spotlight.Of([sentence], sample.Status, logs);
            string[] words = sentence.Split(' ', ',', '.', ':', '\'');
            Assert.All(logs.Rows, row =>
            {
                Assert.Equal(words.Contains($"{row.Node.Id}"), spotlight.Has(row.Node.Id));
                Assert.All(row.Lines, line =>
                    Assert.Equal(sentence.Contains(LogTexts.Brief(line), StringComparison.Ordinal), spotlight.Has(row.Node.Id, line.Index)));
            });
            Assert.Equal(sentence, string.Concat(spotlight.Split(sentence).Select(static part => part.Text)));
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(7)]
    public void The_story_is_true_and_comes_to_its_end_in_a_group_of_any_size(int nodes)
    {
        for (int seed = 1; seed <= Seeds; seed++)
        {
            Tell(StartWorld.Group with { Nodes = nodes }, seed, []);
        }
    }

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    public void The_story_is_true_where_an_old_leader_steps_down_and_loses_its_entry(int nodes)
    {
        for (int seed = 1; seed <= Seeds; seed++)
        {
            List<StartStep> steps = [];
            StoryReader reader = Tell(new GroupSpecification { Name = "default", Nodes = nodes }, seed, steps);
            Assert.Contains(reader.Told, static told => told.Sentence.EndsWith("so it stepped down. x = 2 is stuck in its log.", StringComparison.Ordinal));
            Assert.StartsWith("x = 2 was never committed.", reader.Scene.Sentence, StringComparison.Ordinal);
            Assert.DoesNotContain(StartStep.WriteOnBothSides, steps);
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_story_is_true_whatever_users_do(bool isPlain)
    {
        for (int seed = 1; seed <= LongTests.Count(usual: 1, whenLong: 4, whenAll: 12); seed++)
        {
            Wander(isPlain ? StartWorld.Group : new GroupSpecification { Name = "default", Nodes = 5 }, seed);
        }
    }

    [Fact]
    public void A_sentence_that_is_not_so_is_found()
    {
        StoryReader reader = Tell(StartWorld.Group, seed: 1, []);
        (_, GroupSample sample, LogWindow logs) = reader.Told[^1];
        foreach (string wrong in (string[])["n1 leads term 9 after winning 3 of 5 votes.", "x = 2 is on 3 of 5 nodes, so it is committed.",
            "n3 has crashed, so its heartbeats stop.", "All is well."])
        {
            reader.Told.Add((wrong, sample, logs));
            Assert.ThrowsAny<Xunit.Sdk.XunitException>(() => StoryTruth.Check(reader));
            reader.Told.RemoveAt(reader.Told.Count - 1);
        }
    }

    /// <summary>Does something else than the story proposes, again and again.</summary>
    private static void Wander(GroupSpecification specification, int seed)
    {
        Random random = new(seed);
        StoryReader? reader = null;
        SimulatedLab.Run(StartWorld.Options with { Seed = seed }, async lab =>
        {
            await lab.CreateGroupAsync(specification);
            ILabGroup group = lab.Group(specification.Name);
            reader = new StoryReader(lab, group);
            await reader.UntilAsync("a leader", static scene => scene.Steps.Count > 0);
            for (int i = 0; i < 12; i++)
            {
                NodeId[] nodes = [.. reader.Group.Sample.Status.Nodes.Select(static node => node.Id)];
                random.Shuffle(nodes);
                NodeId[] running = [.. nodes.Except(reader.Group.Crashed)];
                await (random.Next(9) switch
                {
                    0 or 1 when running.Length > 0 => group.CrashAsync(running[0]),
                    2 => Task.WhenAll(reader.Group.Crashed.Select(node => group.RestartAsync(node))),
                    3 => group.PartitionAsync([nodes[..2], nodes[2..]]),
                    4 => group.CutAsync(nodes[0], nodes[1], oneWay: true),
                    5 => group.HealAsync(),
                    6 when running.Length > 0 => group.CampaignAsync(running[0], forced: true),
                    _ => reader.DoAsync(StartStep.Write),
                });
                await reader.WatchAsync(TimeSpan.FromMilliseconds(random.Next(20, 400)));
            }
        });
        StoryTruth.Check(reader!);
    }

    /// <summary>Follows the story to its end, and checks each sentence.</summary>
    private static StoryReader Tell(GroupSpecification specification, long seed, List<StartStep> steps)
    {
        StoryReader? reader = null;
        SimulatedLab.Run(StartWorld.Options with { Seed = seed }, async lab =>
        {
            await lab.CreateGroupAsync(specification);
            reader = new StoryReader(lab, lab.Group(specification.Name));
            await reader.UntilAsync("a leader", static scene => scene.Steps.Count > 0);
            while (reader.Scene.Steps is [var step] && steps.Count < 10 && (specification.Nodes > 2 || steps.Count == 0))
            {
                steps.Add(step);
                await reader.DoAsync(step);
                if (step == StartStep.Crash)
                {
                    await reader.UntilAsync("a question", static scene => scene.Guesses.Count > 0);
                    reader.Guess(reader.Group.Running.MinBy(static node => node.ElectionAt)!.Id);
                }

                await reader.WatchAsync(Pause);
                await reader.UntilAsync("the next step", static scene => scene.Steps.Count > 0);
            }
        });
        StoryTruth.Check(reader!);
        return reader!;
    }
}
