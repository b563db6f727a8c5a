using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace RaftOrleans.Testing.Tests;

public sealed class SiloFaultPlanTests
{
    private static readonly RaftTestFaults[] Kinds = [.. Enum.GetValues<RaftTestFaults>().Where(static kind => int.IsPow2((int)kind))];

    [Fact]
    public void A_seed_repeats_its_faults()
    {
        Assert.Equal(CodeOf(seed: 7), CodeOf(seed: 7));
        Assert.NotEqual(CodeOf(seed: 7), CodeOf(seed: 8));

        static string[] CodeOf(int seed) =>
            [.. Draw(seed, silos: 3).SelectMany(static round => round).Select(static fault => $"{fault.Code} {fault.Milliseconds}")];
    }

    [Fact]
    public void Ten_faults_have_every_kind_and_many_seeds_have_every_pair()
    {
        HashSet<RaftTestFaults> pairs = [];
        for (int seed = 0; seed < 200; seed++)
        {
            PlannedSiloFault[][] rounds = Draw(seed, silos: 3);
            Assert.Equal(Kinds, rounds.SelectMany(static round => round).Take(10).Select(static fault => fault.Kind).Order());
            pairs.UnionWith(rounds.Where(static round => round.Length == 2).Select(static round => round[0].Kind | round[1].Kind));
        }

        Assert.Equal(45, pairs.Count(static pair => !int.IsPow2((int)pair)));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(5)]
    public void A_round_names_existing_silos_and_ends_each_at_most_once(int first)
    {
        for (int seed = 0; seed < 200; seed++)
        {
            int silos = first;
            foreach (PlannedSiloFault[] round in Draw(seed, first))
            {
                int[] ended = [.. round.SelectMany(static fault => fault.Silos)];
                Assert.InRange(round.Length, 1, 2);
                Assert.Distinct(ended);
                Assert.InRange(round.Count(static fault => fault.Kind == RaftTestFaults.Wipe), 0, first < 3 ? 0 : 1);
                Assert.All(round, fault => Assert.DoesNotMatch(new Regex($@"silos\[[{silos}-9]\]"), fault.Code));
                silos += round.Count(static fault => fault.Kind == RaftTestFaults.Join);
            }

            Assert.InRange(silos, first, first + 2);
        }
    }

    [Theory]
    [InlineData(10, 3, RaftTestFaults.All, 3)]
    [InlineData(50, 3, RaftTestFaults.Kill, 3)]
    [InlineData(2, 3, RaftTestFaults.All, 0)]
    [InlineData(10, 1, RaftTestFaults.All, 0)]
    [InlineData(10, 3, RaftTestFaults.Split, 0)]
    public void A_run_opens_with_crashes_of_different_silos(int rounds, int silos, RaftTestFaults kinds, int crashes) => Assert.Equal(
        crashes, new SiloFaultPlan(1, silos, kinds).DrawOpening(rounds).SelectMany(static fault => fault.Silos).Distinct().Count());

    [Fact]
    public void Kinds_that_the_silos_do_not_allow_are_refused()
    {
        Assert.Throws<ArgumentException>(static () => new SiloFaultPlan(1, silos: 2, RaftTestFaults.Split | RaftTestFaults.Wipe));
        Assert.Equal(RaftTestFaults.Cut, new SiloFaultPlan(1, silos: 2, RaftTestFaults.Split | RaftTestFaults.Cut).DrawRound()[0].Kind);
    }

    [Fact]
    [Tier(Tier.Gate)]
    public void The_printed_code_of_every_kind_compiles()
    {
        PlannedSiloFault[] faults = [.. Draw(seed: 1, silos: 5).SelectMany(static round => round)];
        string body = string.Concat(faults.Select(static fault => fault.Code));
        string[] libraries = ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator);
        string[] needed = ["System.Private.CoreLib.dll", "System.Runtime.dll", "RaftOrleans.Testing.dll"];

        CSharpCompilation pasted = CSharpCompilation.Create(
            "Pasted",
            [CSharpSyntaxTree.ParseText($"class Test {{ void Run(RaftOrleans.Testing.RaftTestSilos silos) {{ {body} }} }}")],
            libraries.Where(path => needed.Contains(Path.GetFileName(path))).Select(static path => MetadataReference.CreateFromFile(path)),
            new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary));

        Assert.Equal(Kinds, faults.Select(static fault => fault.Kind).Distinct().Order());
        Assert.Empty(pasted.GetDiagnostics());
    }

    private static PlannedSiloFault[][] Draw(int seed, int silos)
    {
        SiloFaultPlan plan = new(seed, silos, RaftTestFaults.All);
        return [.. Enumerable.Range(0, 12).Select(_ => plan.DrawRound())];
    }
}
