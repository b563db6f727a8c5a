using RaftOrleans.Lab;

namespace RaftOrleans.Simulation.Tests;

public sealed class KnownRunsTests : IDisposable
{
    private static readonly BrokenRule Rule = BrokenRule.Find("quorum-too-small")!;

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("raft-known-runs-");

    [Fact]
    public void A_rule_without_a_file_has_no_known_run() => Assert.Null(KnownRuns.Find(Rule, _directory.FullName));

    [Fact]
    public void A_corrupt_run_is_rejected_with_its_path()
    {
        string path = Path.Combine(_directory.FullName, KillTableDocument.FileName(Rule));
        File.WriteAllText(path, "{ \"plan\":");

        LabException failure = Assert.Throws<LabException>(() => KnownRuns.Find(Rule, _directory.FullName));

        Assert.Equal(LabFailure.Invalid, failure.Reason);
        Assert.Contains(path, failure.Message, StringComparison.Ordinal);
    }

    public void Dispose() => _directory.Delete(recursive: true);
}
