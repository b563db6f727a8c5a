using RaftOrleans.Consensus;
using RaftOrleans.Lab.Contract;

namespace RaftOrleans.Library.Tests.Typed.Contracts;

/// <summary>When a group records a contract, and how a unit test follows it in a file.</summary>
public sealed class ContractHistoryTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();

    private string Source => Path.Combine(_folder.FullName, "Tests.cs");

    private string ContractPath => Path.Combine(_folder.FullName, "Till.contract.json");

    /// <param name="history">The contracts that the group has had. 2 adds a member to 1, 3 removes it again, and 4 uses its name for another.</param>
    /// <param name="nodes">The build of each node: <c>-</c> for a silent one, <c>0</c> for a library without contracts.</param>
    /// <param name="next">The contract that is recorded, or null.</param>
    [Theory]
    [InlineData("", "111", '1')]
    [InlineData("", "212", '1')]
    [InlineData("", "11-", null)]
    [InlineData("", "110", null)]
    [InlineData("1", "221", null)]
    [InlineData("1", "22-", null)]
    [InlineData("1", "222", '2')]
    [InlineData("1", "332", '2')]
    [InlineData("12", "111", '1')]
    [InlineData("12", "112", null)]
    [InlineData("12", "11-", null)]
    [InlineData("12", "110", null)]
    [InlineData("12", "113", null)]
    [InlineData("123", "121", '2')]
    [InlineData("121", "111", null)]
    [InlineData("121", "222", '2')]
    [InlineData("12", "333", '3')]
    [InlineData("123", "444", null)]
    public void The_contract_moves_when_all_members_have_answered_with_later_or_earlier_builds(string history, string nodes, char? next)
    {
        AgreedWords? decided = Survey(history, nodes).Decide();

        Assert.Equal(next is { } build ? ContractOf(build).Fingerprint : null, decided?.Contract?.Fingerprint);
    }

    [Fact]
    public void Only_a_build_that_the_group_has_run_may_lack_a_member()
    {
        Assert.Null(After("12")!.Refuse(ContractOf('1')));
        Assert.Contains("Pay.Tip was stored as 'tip' and is gone", After("2")!.Refuse(ContractOf('1')), StringComparison.Ordinal);
    }

    [Fact]
    public void A_removed_name_stays_removed()
    {
        Assert.Contains("'tip' was removed from Pay and is now Pay.Tip", After("123")!.Refuse(ContractOf('4')), StringComparison.Ordinal);
        Assert.Contains("had [RemovedProperties(\"Tip\")] and now lacks it", After("23")!.Refuse(ContractOf('1')), StringComparison.Ordinal);
    }

    [Fact]
    public void A_refused_build_that_answers_before_it_has_the_contract_takes_no_word_away()
    {
        Assert.Null(Survey("2", "221").Decide());
        Assert.DoesNotContain("Pay:tip", Survey("2", "221", new HearsRefusedNodes()).Decide()!.Words);
    }

    [Fact]
    public void An_agreement_of_an_older_library_keeps_the_contract() =>
        Assert.Same(ContractOf('1'), new AgreedWords(2, []).After(new AgreedWords(1, []) { Contract = ContractOf('1') }).Contract);

    [Fact]
    public void The_unit_test_fails_without_its_file_and_records_only_allowed_changes()
    {
        Assert.Contains("commit it", Assert.Throws<InvalidOperationException>(Check<V1.Till>).Message, StringComparison.Ordinal);
        Check<V1.Till>();
        Check<V2.Till>();
        string recorded = File.ReadAllText(ContractPath);

        Assert.Contains("Pay.Tip was stored as 'tip' and is gone", Assert.Throws<InvalidOperationException>(Check<V1.Till>).Message, StringComparison.Ordinal);
        Assert.Equal(recorded, File.ReadAllText(ContractPath));
    }

    [Fact]
    public void The_unit_test_finds_a_renamed_state()
    {
        Assert.Throws<InvalidOperationException>(Check<V1.Till>);

        InvalidOperationException refusal = Assert.Throws<InvalidOperationException>(() => TypedMachine.CheckContract<Register>(ContractPath));
        Assert.Contains("was named 'Till' and is now named 'Register'; keep the name by [Alias(\"Till\")]", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("{}")]
    [InlineData("<<<<<<< HEAD")]
    public void The_unit_test_fails_on_a_damaged_file_and_keeps_it(string text)
    {
        File.WriteAllText(ContractPath, text);

        Assert.Contains("is not a contract", Assert.Throws<InvalidOperationException>(Check<V1.Till>).Message, StringComparison.Ordinal);
        Assert.Equal(text, File.ReadAllText(ContractPath));
    }

    [Fact]
    public void The_stored_contract_of_the_till_is_kept() => TypedMachine.CheckContract<Till>();

    public void Dispose() => _folder.Delete(recursive: true);

    private static StoredContract ContractOf(char build) => WordsOf(build).Contract!;

    private static NodeWords WordsOf(char build) => build switch
    {
        '0' => WordsOf('1') with { Contract = null },
        '1' => WordsOf<V1.Till>(),
        '2' => WordsOf<V2.Till>(),
        '3' => WordsOf<V3.Till>(),
        _ => WordsOf<V4.Till>(),
    };

    private static NodeWords WordsOf<TState>()
        where TState : class, new() => new([.. TypedModel<TState>.Instance.KnownWords], null) { Contract = TypedModel<TState>.Instance.Contract };

    private static StoredContract? After(string history) => history.Aggregate((StoredContract?)null, static (present, build) => ContractOf(build).After(present));

    private static VersionSurvey Survey(string history, string nodes, ContractRules? rules = null) => new(
        [.. nodes.Select(static (build, at) => (NodeId.Of(at + 1), build == '-' ? null : WordsOf(build)))],
        history is [.., var last] ? new AgreedWords(1, WordsOf(last).Known) { Contract = After(history) } : null,
        rules);

    private void Check<TState>()
        where TState : class, new() => TypedMachine.CheckContract<TState>(sourceFile: Source);

    private sealed class HearsRefusedNodes : ContractRules
    {
        public override bool IgnoresRefusedNodes => false;
    }

    private abstract class Handler<TPay> : IApply<TPay, int>
        where TPay : ICommand<int>
    {
        public int Apply(TPay command, long index) => 0;
    }

    private sealed class Register : Handler<V1.Pay>;

    private static class V1
    {
        public sealed record Pay(int Cents) : ICommand<int>;

        public sealed class Till : Handler<Pay>;
    }

    private static class V2
    {
        public sealed record Pay(int Cents, int Tip) : ICommand<int>;

        public sealed class Till : Handler<Pay>;
    }

    private static class V3
    {
        [RemovedProperties("Tip")]
        public sealed record Pay(int Cents) : ICommand<int>;

        public sealed class Till : Handler<Pay>;
    }

    private static class V4
    {
        public sealed record Pay(int Cents, string Tip) : ICommand<int>;

        public sealed class Till : Handler<Pay>;
    }
}
