using RaftOrleans.Verification;

namespace RaftOrleans.Simulation.Tests.Testing;

[Tier(Tier.Gate)]
public sealed class RaftSimulationTests : IDisposable
{
    private readonly string _traces = Directory.CreateTempSubdirectory("traces-").FullName;

    public void Dispose() => Directory.Delete(_traces, recursive: true);

    [Fact]
    public void A_state_that_keeps_its_promises_passes() => RaftSimulation.Check<Hall>(
        seeds: 100,
        faults: FaultKinds.All,
        clients: 4,
        next: random => random.Next(3) == 0 ? new WhatIsSold() : new Reserve($"s{random.Next(40)}", $"c{random.Next()}"),
        invariant: hall => hall.Sold.Count <= 40);

    [Theory]
    [InlineData("4")]
    [InlineData("11")]
    [InlineData("12")]
    [InlineData("16")]
    public void Known_bugs_of_nodes_are_found_by_the_clients_of_any_state(string bug)
    {
        RaftSimulationException found = Assert.Throws<RaftSimulationException>(
            () => RaftSimulation.Check<Hall>(300, Any, broken: BrokenRule.Find(bug), traces: _traces));

        Assert.StartsWith($"seed {found.Seed}: ", found.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_failure_names_a_seed_that_repeats_it_and_writes_the_trace_of_a_smaller_run()
    {
        RaftSimulationException first = Fail(1, 20);
        RaftSimulationException again = Fail(first.Seed, 1);

        Assert.Equal(first.Message, again.Message);
        Assert.Contains("the invariant does not hold since then: sold out", first.Message, StringComparison.Ordinal);
        using StreamReader text = File.OpenText(first.Trace);
        Assert.Empty(TraceChecker.Check(TraceReader.Read(text)));

        RaftSimulationException Fail(long firstSeed, int seeds) => Assert.Throws<RaftSimulationException>(() => RaftSimulation.Check<Hall>(
            seeds, Any, firstSeed: firstSeed, traces: _traces, invariant: hall => hall.Sold.Count < 5 ? true : throw new InvalidOperationException("sold out")));
    }

    [Fact]
    public void A_state_that_its_snapshot_does_not_hold_is_found()
    {
        RaftSimulationException found = Assert.Throws<RaftSimulationException>(() => RaftSimulation.Check<ForgetfulHall>(
            200, random => new Reserve("s1", $"c{random.Next()}"), traces: _traces));

        Assert.Contains("its snapshot loses something", found.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Copies_that_differ_are_found_with_their_property_although_no_answer_shows_it()
    {
        RaftSimulationException found = Assert.Throws<RaftSimulationException>(
            () => RaftSimulation.Check<NumberedHall>(5, _ => new Reserve("s1", "eve"), traces: _traces));

        Assert.Contains("their copies differ in 'Ticket'", found.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_message_that_the_state_does_not_handle_is_named()
    {
        ArgumentException mistake = Assert.Throws<ArgumentException>(() => RaftSimulation.Check<Hall>(10, _ => "Reserve"));

        Assert.StartsWith("Hall does not handle String; it handles Reserve, WhatIsSold", mistake.Message, StringComparison.Ordinal);
    }

    private static object Any(Random random) =>
        random.Next(3) == 0 ? new WhatIsSold() : new Reserve($"s{random.Next(40)}", $"c{random.Next()}");

    private sealed class NumberedHall : IApply<Reserve, Reserved>
    {
        public Guid Ticket { get; private set; }

        public Reserved Apply(Reserve command, long index)
        {
            Ticket = Guid.NewGuid();
            return null!;
        }
    }
}
