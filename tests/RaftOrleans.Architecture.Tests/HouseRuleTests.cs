namespace RaftOrleans.Architecture.Tests;

/// <summary>The house rules, on the repository and on samples that break them.</summary>
public class HouseRuleTests
{
    private static readonly string[] BinaryExtensions = [".png", ".ico", ".gif", ".jpg", ".woff2", ".zip"];

    [Fact]
    public void Source_files_are_short() => Assert.Empty(Check("src", "*.cs", HouseRules.TooLong));

    [Fact]
    public void All_fields_of_the_node_are_declared_in_one_file()
    {
        string[] files = [.. Repository.Files("src/RaftOrleans.Consensus/Node", "RaftNode*.cs")
            .Where(static file => HouseRules.DeclaresField(File.ReadAllText(file))).Select(static file => Path.GetFileName(file))];
        Assert.Equal(["RaftNode.cs"], files);
    }

    /// <summary>The generator writes the parts of one class in a random order, so two builds would differ.</summary>
    [Fact]
    public void The_log_messages_of_a_class_are_in_one_file()
    {
        List<string> classes = Check("src", "*.cs", static (file, text) =>
            text.Contains("[LoggerMessage", StringComparison.Ordinal) ? [Path.GetFileName(file).Split('.')[0]] : []);

        Assert.NotEmpty(classes);
        Assert.Distinct(classes);
    }

    /// <summary>The limit counts real time, so a pause of the process would fail a match of ten letters.</summary>
    [Fact]
    public void No_pattern_has_a_time_limit() => Assert.Empty(Check("src", "*.cs", HouseRules.TimedPatterns));

    [Theory]
    [InlineData("""[GeneratedRegex("a{2}", RegexOptions.None, 1_000)]""", 1)]
    [InlineData("[GeneratedRegex(\n  \"a\",\n  Plain,\n  matchTimeoutMilliseconds: LimitMs)]", 1)]
    [InlineData("""[GeneratedRegex("a{2}", RegexOptions.None, Timeout.Infinite)]""", 0)]
    [InlineData("""[GeneratedRegex("a{2}", RegexOptions.NonBacktracking)]""", 0)]
    public void A_time_limit_is_found(string attribute, int violations) =>
        Assert.Equal(violations, HouseRules.TimedPatterns("A.cs", $"{attribute}\n    private static partial Regex A();").Count());

    /// <summary>Threads refer to the items of a bag. An item that leads back to the bag keeps both in memory, and its whole silo with them.</summary>
    [Fact]
    public void No_field_is_a_concurrent_bag() => Assert.Empty(
        Check("src", "*.cs", static (file, text) => text.Contains("readonly ConcurrentBag<", StringComparison.Ordinal) ? [file] : []));

    /// <summary>On Unix, the flush of .NET hides a failure.</summary>
    [Fact]
    public void Only_one_class_synchronises_files() => Assert.Equal(
        ["src/RaftOrleans.Storage/Files/DiskSync.cs"],
        Check("src", "*.cs", static (file, text) =>
            text.Contains("FlushToDisk", StringComparison.OrdinalIgnoreCase) || text.Contains("Flush(true)", StringComparison.Ordinal) ? [file] : []));

    /// <summary>It counts them for the limits of the tiers. The other file tests that an uncounted process is noticed.</summary>
    [Fact]
    public void Only_one_class_of_the_tests_starts_processes()
    {
        string[] allowed = ["TierGuardTests.cs", "TestProcess.cs"];
        List<string> files = Check("tests", "*.cs", static (file, text) => HouseRules.StartsProcess(text) ? [Path.GetFileName(file)] : []);

        Assert.True(
            files.SequenceEqual(allowed),
            $"{string.Join(", ", files.Except(allowed))} starts a process; use TestProcess in SystemTests, in the gate or the long tier");
    }

    /// <summary>An even spread would put five pods on three machines, and two of them could hold a majority.</summary>
    [Fact]
    public void The_Kubernetes_sample_demands_a_machine_for_each_silo() => Assert.Matches(
        @"podAntiAffinity:\s+requiredDuringScheduling\w+:\s+- topologyKey: kubernetes\.io/hostname\s[^}]+values: \[shop\]",
        File.ReadAllText(Path.Combine(Repository.Top, "samples/Kubernetes/shop.yaml")));

    [Fact]
    public void No_file_speaks_of_somebodys_machine() => Assert.Empty(Check(string.Empty, "*", HouseRules.ForeignNames));

    [Theory]
    [InlineData(HouseRules.MaximumLines, 0)]
    [InlineData(HouseRules.MaximumLines + 1, 1)]
    public void A_long_file_is_found(int lines, int violations) =>
        Assert.Equal(violations, HouseRules.TooLong("Long.cs", string.Concat(Enumerable.Repeat("x\n", lines))).Count());

    [Theory]
    [InlineData("run")]
    [InlineData("src/A.cs")]
    public void A_foreign_name_is_found(string file)
    {
        foreach (var name in new[] { "work", "root", "home" })
        {
            Assert.Single(HouseRules.ForeignNames(file, $"cd \"/{name}/somebody/x\"\n"));
        }

        Assert.Single(HouseRules.ForeignNames(file, "https://api." + "nuget" + ".org/"));
        Assert.Empty(HouseRules.ForeignNames(file, "docs/work/item, ${HOME}/root/x, /api/home\n"));
    }

    private static List<string> Check(string directory, string pattern, Func<string, string, IEnumerable<string>> rule)
    {
        var files = Repository.Files(directory, pattern).Where(file => !BinaryExtensions.Contains(Path.GetExtension(file))).ToList();
        Assert.NotEmpty(files);
        return files.SelectMany(file => rule(Repository.Relative(file), File.ReadAllText(file))).ToList();
    }
}
