using RaftOrleans.Client;
using RaftOrleans.Lab;
using RaftOrleans.Simulation;
using RaftOrleans.Verification;

namespace RaftOrleans.SystemTests;

[Tier(Tier.Long)]
public sealed class NodeCommandTests : IDisposable
{
    private static readonly RunOptions Nobody = new("http://127.0.0.1:1");
    private readonly TemporaryDirectory _directory = new();

    private string Target => Path.Combine(_directory.Path, "mine");

    public void Dispose() => _directory.Dispose();

    [ToolFact("python3")]
    public Task A_node_in_Python_takes_part_without_electing_a_leader() => TakesPartAsync("python");

    [ToolFact("go")]
    public Task A_node_in_Go_takes_part_without_electing_a_leader() => TakesPartAsync("go");

    [ToolFact("rustc")]
    public Task A_node_in_Rust_takes_part_without_electing_a_leader() => TakesPartAsync("rust");

    [ToolFact("node")]
    public Task A_node_in_JavaScript_takes_part_without_electing_a_leader() => TakesPartAsync("javascript");

    [ToolFact("dotnet")]
    public Task A_node_in_CSharp_takes_part_without_electing_a_leader() => TakesPartAsync("csharp");

    [Fact]
    [Tier(Tier.Quick)]
    public async Task It_says_how_to_go_on()
    {
        Raft run = (await NewAsync("go")).Succeeds();

        string stem = Path.Combine(Target, "node").Replace('\\', '/');
        string program = OperatingSystem.IsWindows() ? $"{stem}.exe" : stem;
        string node = ShellWord.Quoted(CommandText.JoinProgram([program]));
        Assert.Equal(
            [
                $"wrote {stem}.go: it answers everything and elects no leader; its comments say what to write where",
                $"compile it: go build -o {ShellWord.Quoted(program)} {ShellWord.Quoted($"{stem}.go")}",
                $"the first test to pass: raft course mit-6.5840 --only TestInitialElection3A --node {node}",
                $"then search for violations: raft fuzz --node {node}",
                "to debug it, print to standard error: every failure shows those lines",
            ],
            run.Lines);
        Assert.Contains(Course.All.SelectMany(course => course.Tests), test => test.Name == "TestInitialElection3A");
    }

    [Fact]
    [Tier(Tier.Quick)]
    public async Task A_file_is_never_overwritten()
    {
        (await NewAsync("python")).Succeeds();
        string file = Path.Combine(Target, "node.py");
        await File.WriteAllTextAsync(file, "my work");

        (await NewAsync("python")).EndsWith(2).Says("node.py exists already");

        Assert.Equal("my work", await File.ReadAllTextAsync(file));
    }

    [Fact]
    [Tier(Tier.Quick)]
    public async Task An_unknown_language_is_rejected() =>
        (await NewAsync("cobol")).EndsWith(2).Says("the language is 'cobol'; it must be one of python, go, rust, javascript and csharp");

    private async Task TakesPartAsync(string language)
    {
        (await NewAsync(language)).Succeeds();
        NodeTemplate template = NodeTemplate.All.Single(template => template.Language == language);
        if (template.BuildIn(Target) is { } build)
        {
            await TestProcess.SucceedAsync(build);
        }

        using NodePool pool = new(template.StartIn(Target));
        SearchResult result = Assert.Single(new GuestSearch(pool).Run(new SwarmSearchOptions { Runs = 1 }).Failures);

        Violation violation = Assert.Single(result.Violations);
        Assert.Equal(SafetyProperty.Liveness, violation.Property);
        Assert.StartsWith("no leader has committed an entry of its term", violation.Conflict, StringComparison.Ordinal);
    }

    private Task<Raft> NewAsync(string language) => Raft.RunAsync(Nobody, "node", "new", language, Target);
}
