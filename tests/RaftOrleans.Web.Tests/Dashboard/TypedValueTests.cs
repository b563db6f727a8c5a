using System.Web;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;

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
    [InlineData("scenario=figure-8&seed=1kb", "seed")]
    [InlineData("scenario=figure-8&lesson=maybe", "lesson")]
    [InlineData("scenario=figure-8&variant=nope", "variant")]
    [InlineData("embed=ring&theme=drak", "theme")]
    [InlineData("view=cluster&time=1", "time")]
    [InlineData("stop=c", "stop")]
    [InlineData("view=Logs&scenario=leader-crash&seed=7&time=1200ms", null)]
    [InlineData("view=scenarios&scenario=figure-8&lesson=1&stop=c", null)]
    [InlineData("view=compare&compare=leader-crash&with=PreVote=false,SnapshotEntries=10,000", null)]
    [InlineData("embed=words+ring+logs&scenario=leader-crash&time=0.2&theme=dark", null)]
    public void A_wrong_value_is_named(string query, string? wrong) =>
        Assert.Equal(wrong, AddressCheck.FindWrong(HttpUtility.ParseQueryString(query).Get)?.Name);

    [Theory]
    [InlineData("1", true)]
    [InlineData("0", false)]
    public async Task The_lesson_is_a_flag(string text, bool isShown)
    {
        await using SimulatedLab lab = SimulatedLab.Start();
        await using PageBehind page = new(lab, $"?scenario=figure-8&lesson={text}");

        Assert.Equal(isShown, page.State.WantsLesson);
    }

    [Fact]
    public async Task The_run_of_a_world_takes_the_settings_of_a_scenario_s_group()
    {
        await using SimulatedLab lab = await PageBehind.StartWorldAsync(nodes: 5);
        await lab.Group("default").CrashAsync(NodeId.Of(5));
        RunRecording run = await lab.GetRecordingAsync();
        RunComparer comparer = new(new StateMachineRegistry());

        RunRecording other = (await CompareAsync("nodes=3,preVote=off,delay=7ms")).Right.Recording;

        GroupSpecification group = Assert.IsType<WorldCommand.CreateGroup>(Assert.Single(other.Commands).Command).Specification;
        Assert.Equal((3, RaftOptions.Default with { PreVote = false }), (group.Nodes, group.Options));
        Assert.Contains("00:00:00.007", other.ToJson(), StringComparison.Ordinal);
        Assert.Equal(LabFailure.Unsupported, (await Assert.ThrowsAsync<LabException>(() => CompareAsync("clients=3"))).Reason);

        Task<RunComparison> CompareAsync(string with) =>
            comparer.CompareAsync(run, "default", RunVariant.From(HttpUtility.ParseQueryString($"with={with}").Get));
    }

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

    [Theory]
    [InlineData("SnapshotBytes", "1.5 MiB", "1572864")]
    [InlineData("SnapshotBytes", "1.1KB", "1100")]
    [InlineData("SnapshotBytes", "3.9b", null)]
    [InlineData("SnapshotBytes", "99999999999999999999999999GB", null)]
    [InlineData("SnapshotEntries", "1kb", null)]
    [InlineData("SnapshotEntries", "1,000", "1000")]
    public void Only_bytes_take_a_unit_and_no_option_takes_a_fraction(string option, string text, string? value)
    {
        KeyValuePair<string, string> typed = new(option, text);
        Scenario file = ScenarioFile.Parse("steps: [wait: 1s]", "mine.yaml");
        Func<RaftOptions>[] readers =
            [() => GroupOptions.With(RaftOptions.Default, [typed]), () => new RunVariant(null, [typed]).ApplyTo(file).Group.Options];
        foreach (Func<RaftOptions> read in readers)
        {
            if (value is null)
            {
                Assert.Contains($"'{text}'", Assert.Throws<LabException>(read).Message, StringComparison.Ordinal);
            }
            else
            {
                Assert.Equal(value, GroupOptions.Describe(read()).Single(one => one.Name == option).Value);
            }
        }
    }

    [Fact]
    public void A_file_takes_no_size_for_a_count() =>
        Assert.Throws<ScenarioFormatException>(() => ScenarioFile.Parse("{ group: { nodes: 3b }, steps: [wait: 1s] }", "mine.yaml"));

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
