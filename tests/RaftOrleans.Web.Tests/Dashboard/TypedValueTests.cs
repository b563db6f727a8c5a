using System.Web;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Web.Dashboard;

namespace RaftOrleans.Web.Tests;

/// <summary>Addresses and fields take what people type, and name what they cannot take.</summary>
public sealed class TypedValueTests
{
    [Theory]
    [InlineData("break=nope", "break")]
    [InlineData("view=log", "view")]
    [InlineData("view=scenarios&show=leader", "show")]
    [InlineData("embed=ring+lgos", "embed")]
    [InlineData("scenario=figure-8&time=1,2", "time")]
    [InlineData("scenario=figure-8&seed=x", "seed")]
    [InlineData("scenario=figure-8&time=0&events=3", "events")]
    [InlineData("compare=run&with=preVote", "with")]
    [InlineData("at=-Infinity", "at")]
    [InlineData("node=zzz", "node")]
    [InlineData("view=Logs&scenario=leader-crash&seed=7&time=1200ms", null)]
    [InlineData("view=scenarios&scenario=figure-8&lesson=1&stop=c", null)]
    [InlineData("view=compare&compare=leader-crash&with=PreVote=false,SnapshotEntries=10,000", null)]
    [InlineData("embed=words+ring+logs&scenario=leader-crash&time=0.2&theme=dark", null)]
    public void A_wrong_value_is_named(string query, string? wrong) =>
        Assert.Equal(wrong, AddressCheck.FindWrong(HttpUtility.ParseQueryString(query).Get)?.Name);

    [Fact]
    public void Every_option_takes_back_what_its_table_shows_and_so_do_files()
    {
        Scenario file = ScenarioFile.Parse("steps: [wait: 1s]", "mine.yaml");
        foreach (GroupOption option in GroupOptions.Describe(RaftOptions.Default))
        {
            KeyValuePair<string, string> shown = new(option.Name, GroupTexts.Amount(option.Name, option.Value));

            Assert.Equal(RaftOptions.Default, GroupOptions.With(RaftOptions.Default, [shown]));
            Assert.Equal(RaftOptions.Default, new RunVariant(null, [shown]).ApplyTo(file).Group.Options);
        }

        Assert.Equal(["64 MiB", "1,000,000"], [GroupTexts.Amount("Bytes", "67108864"), GroupTexts.Amount("Bytes", "1000000")]);
    }

    [Fact]
    public void A_comparison_reads_its_options_as_the_console_does()
    {
        RunVariant typed = RunVariant.From(HttpUtility.ParseQueryString("with=preVote=off,snapshotEntries=20,000,nodes=3").Get);

        GroupSpecification group = typed.ApplyTo(ScenarioLibrary.Shipped.Load("leader-crash")).Group;

        Assert.Equal((false, 20_000, 3), (group.Options.PreVote, group.Options.SnapshotEntries, group.Nodes));
    }

    [Theory]
    [InlineData("0")]
    [InlineData("many")]
    public void A_study_names_a_wrong_number_of_runs(string runs) => Assert.Contains(
        $"'{runs}'",
        Assert.Throws<LabException>(new StudyForm { FileName = "mine.yaml", Text = "steps: [wait: 1s]", Runs = runs }.Plan).Message,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("x = 1", "x = 1")]
    [InlineData("name = Alexander Hamilton", "Alexan…")]
    [InlineData("x = WWWWWW", "WWWW…")]
    [InlineData("x = 东京都渋谷区", "东京都…")]
    public void A_long_or_wide_value_is_cut_before_its_type_gets_too_small(string command, string shown) =>
        Assert.Equal(shown, CellText.Fit(8, command, command.Split(" = ")[1]).Text);
}
