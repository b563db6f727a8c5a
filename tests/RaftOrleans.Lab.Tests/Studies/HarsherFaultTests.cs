using RaftOrleans.Consensus;
using static RaftOrleans.Lab.Tests.Studies.Measured;

namespace RaftOrleans.Lab.Tests.Studies;

/// <summary>A stronger or longer fault of all nodes never improves what clients experience beyond its interval.</summary>
[Tier(Tier.Gate)]
public sealed class HarsherFaultTests
{
    private static readonly string[] LowerIsBetter = ["outage_ms", "failed", "write_p50_ms", "write_p99_ms", "read_p50_ms", "read_p99_ms"];
    private static readonly string[] HigherIsBetter = ["availability", "ops_per_s"];

    public static TheoryData<string, string, int> Cases()
    {
        TheoryData<string, string, int> cases = [];
        int seeds = LongTests.Count(1, 10);
        foreach (string kind in (string[])["disk", "delay", "loss", "pause"])
        {
            for (int seed = 1; seed <= seeds; seed++)
            {
                cases.Add(kind, "rate: 50", seed);
                cases.Add(kind, "clients: 2", 100 + seed);
            }
        }

        return cases;
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public void A_harsher_fault_improves_no_measure(string kind, string workload, int seed)
    {
        DeterministicRandom random = new((ulong)seed);
        string fault = kind switch
        {
            "disk" => "{ disk: { node: all, latency: $strength }, for: $length }",
            "delay" => "{ link: { from: all, to: all, delay: $strength }, for: $length }",
            "loss" => "{ link: { from: all, to: all, drop: $strength }, for: $length }",
            _ => "{ repeat: $length, steps: [{ pause: all, for: $strength }, wait: 100ms] }",
        };
        string strengths = kind == "loss" ? Draw("%", 5, 20, 50) : Draw("ms", 10, 60, 700);
        string lengths = kind == "pause" ? "1,3" : Draw("ms", 500, 2_400);
        string head = $"seed: {seed}, parameters: {{ strength: 0, length: 0 }}, network: {{ delay: 5ms }}, workload: {{ {workload} }}";

        StudySummary study =
            Study(File(head, $"measure, wait: 300ms, {fault}, at: 6s"), runs: 8, $"strength={strengths}", $"length={lengths}");

        IReadOnlyList<StudyVariant> variants = study.Plan.Variants;
        IEnumerable<string> improved =
            from mild in variants.Index()
            from harsh in variants.Index()
            where mild.Item.Levels.Zip(harsh.Item.Levels).All(static pair => pair.First <= pair.Second)
            from measure in LowerIsBetter.Concat(HigherIsBetter)
            let before = study.Of(measure, mild.Index).Interval!.Value
            let after = study.Of(measure, harsh.Index).Interval!.Value
            where HigherIsBetter.Contains(measure) ? after.Low > before.High : after.High < before.Low
            select $"{measure} is {before} at {string.Join(' ', mild.Item.Values)}, and {after} at {string.Join(' ', harsh.Item.Values)}";
        Assert.True(!improved.Any(), string.Join('\n', improved));
        Assert.True(study.Of("availability", variants.Count - 1).Value < study.Of("availability").Value);

        string Draw(string unit, params int[] lowest) => string.Join(',', lowest.Select(low => $"{low + random.NextInt32(low)}{unit}"));
    }
}
