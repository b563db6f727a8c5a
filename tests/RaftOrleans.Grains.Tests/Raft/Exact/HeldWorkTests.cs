using RaftOrleans.Lab;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests.Exact;

/// <summary>A step holds background work in both worlds, and the node overtakes it.</summary>
[Tier(Tier.Gate)]
public sealed class HeldWorkTests
{
    private const string Start = """
        group:
          preset: paper
          options: { electionTimeoutMin: 30m, electionTimeoutMax: 1h, snapshotTrailing: 0 }
        steps:
          - campaign: n1
          - when: { leader: agreed }
          - set: { key: x, value: 1 }
          - when: { logs: equal }

        """;

    private const string EntriesOvertakeInstall = """
          - work: { node: n3, hold: install }
          - crash: n3
          - set: { key: x, value: 2 }
          - snapshot: n1
          - restart: n3
          - wait: 200ms
          - { expect: { applied: { of: n3, atMost: 2 } }, within: 0 }
          - campaign: { node: n2, forced: true }
          - when: { leader: n2 }
          - set: { key: x, value: 3 }
          - when: { logs: equal }
          - work: { node: n3 }
          - wait: 200ms
          - { expect: { snapshot: { of: n3, exactly: 0 } }, within: 0 }
          - expect: { value: { key: x, is: 3, of: members } }
        """;

    private const string InstallOvertakesStore = """
          - work: { node: n3, hold: store }
            for: 1s
            steps:
              - snapshot: n3
              - isolate: n3
              - set: { key: x, value: 2 }
              - snapshot: n1
              - heal
              - when: { snapshot: { of: n3, exactly: 3 } }
          - wait: 10ms
          - restart: n3
          - { expect: { snapshot: { of: n3, exactly: 3 } }, within: 0 }
        """;

    private const string CrashLosesHeldSnapshot = """
          - work: { node: n3, hold: [store, send] }
          - snapshot: n2
          - snapshot: n3
          - wait: 10ms
          - restart: [n2, n3]
          - { expect: { snapshot: { of: n2, exactly: 2 } }, within: 0 }
          - { expect: { snapshot: { of: n3, exactly: 0 } }, within: 0 }
        """;

    [Fact]
    public async Task Held_work_is_overtaken_alike_in_both_worlds()
    {
        await using RaftTestCluster cluster = await RaftTestCluster.StartAsync();
        foreach ((int place, string steps) in new[] { EntriesOvertakeInstall, InstallOvertakesStore, CrashLosesHeldSnapshot }.Index())
        {
            Scenario scenario = ScenarioFile.Parse(Start + steps, "held");
            ScenarioRunOptions options = new() { Group = $"scenario-{place}" };
            ScenarioResult simulated = ScenarioRunner.RunSimulated(scenario, options);
            ScenarioResult grains = await Task.Run(() => ScenarioRunner.RunAsync(cluster.Lab, scenario, options));

            Assert.True(simulated is { Held: true, Exact: true }, simulated.ToJson());
            Assert.True(grains.Held, grains.ToJson());
            Assert.Equal(simulated.Timeline.Select(static step => step.Time), grains.Timeline.Select(static step => step.Time));
        }
    }
}
