using System.Text.Json;
using RaftOrleans.Consensus;

namespace RaftOrleans.Lab.Tests.Scenarios;

/// <summary>A file as people type it means the same as the clean one.</summary>
public sealed class SpellingTests
{
    [Theory]
    [InlineData("heal", "heal: network")]
    [InlineData("heal:", "heal: network")]
    [InlineData("heal: all", "heal: network")]
    [InlineData("wait: 1 s", "wait: 1s")]
    [InlineData("Wait: .5S", "wait: 500ms")]
    [InlineData("wait: 00:00:00.15", "wait: 150ms")]
    [InlineData("wait: 1min", "wait: 1m")]
    [InlineData("wait: 0", "wait: 0s")]
    [InlineData("stepDown: N1", "stepDown: n1")]
    [InlineData("stepdown: 1", "stepDown: n1")]
    [InlineData("crash: Leader", "crash: leader")]
    [InlineData("crash: 1, n2", "crash: [n1, n2]")]
    [InlineData("link: { from: 1, to: 2, loss: 1.1%, delay: 50 }", "link: { from: n1, to: n2, drop: 0.011, delay: 50ms }")]
    [InlineData("link: { from: 1, to: 2, distribution: heavy-tail }", "link: { from: 1, to: 2, distribution: heavyTail }")]
    [InlineData("cut: { from: 1, to: 2, one-way: yes }", "cut: { from: n1, to: n2, oneWay: true }")]
    [InlineData("clock: { nodes: all, drift: -10% }", "clock: { node: all, drift: -0.1 }")]
    [InlineData("get: { key: x, timeout: 2 }", "get: { key: x, timeout: 2s }")]
    [InlineData("expect: { commitIndex: { atleast: '3' } }", "expect: { commit: { atLeast: 3 } }")]
    [InlineData("expect: { lastApplied: { exactly: 3 } }", "expect: { applied: { exactly: 3 } }")]
    public void A_step_is_read_like_its_standard_form(string typed, string standard) =>
        Assert.Equal(ScenarioTexts.Read($"- {standard}").Steps, ScenarioTexts.Read($"- {typed}").Steps);

    [Theory]
    [InlineData("PreVote", "off")]
    [InlineData("prevote", "No")]
    [InlineData("ElectionTimeoutMax", "00:00:01")]
    [InlineData("sleepAfter", "2 h")]
    [InlineData("compareInterval", "0")]
    [InlineData("LeaseDriftBound", "120%")]
    public void An_option_means_the_same_in_a_file_in_set_and_in_the_console(string name, string value)
    {
        RaftOptions console = GroupOptions.With(RaftOptions.Default, [KeyValuePair.Create(name, value)]);
        Scenario plain = ScenarioTexts.Read("- heal");

        Assert.NotEqual(RaftOptions.Default, console);
        Assert.Equal(console, ScenarioTexts.Read("- heal", head: $"group: {{ options: {{ {name}: {value} }} }}\n").Group.Options);
        Assert.Equal(console, ScenarioChanges.Apply(plain, isOff: false, ScenarioChanges.Read(plain, [$"{name}={value}"])).Group.Options);
    }

    [Theory]
    [InlineData("dir/My Test.yaml", "my-test")]
    [InlineData("实验.yaml", "scenario")]
    public void A_file_needs_only_steps(string file, string name) => Assert.Equal(name, ScenarioFile.Parse("steps: [heal]", file).Heading);

    [Theory]
    [InlineData("\n")]
    [InlineData("\r\n")]
    public void A_sentence_may_contain_a_colon(string lineEnd)
    {
        string text = "title: Lab 2: it's back # week 3\nlesson: |\n  say: this: stays\nsteps:\n  - say: Look: a leader\n  - say: Next:\n";

        Scenario scenario = ScenarioFile.Parse(text.ReplaceLineEndings(lineEnd), "a.yaml");

        Assert.Equal(("Lab 2: it's back", "say: this: stays"), (scenario.Title, scenario.Lesson));
        Assert.Equal(["Look: a leader", "Next:"], scenario.Steps.Select(static step => step.Say));
    }

    [Theory]
    [InlineData("$price", "ten")]
    [InlineData("'$price'", "$price")]
    [InlineData("$other", "$other")]
    [InlineData("a $price", "a $price")]
    [InlineData("off", "off")]
    [InlineData("10%", "10%")]
    public void A_value_stays_text_unless_it_is_a_declared_parameter(string typed, string value)
    {
        Scenario scenario = ScenarioTexts.Read($"- set: {{ key: $price, value: {typed} }}", head: "parameters: { price: ten }\n");

        Assert.Equal(value, JsonSerializer.Deserialize<string>(Assert.IsType<ScenarioAction.Write>(scenario.Steps[0].Action).Value!));
    }

    [Fact]
    public void An_unused_parameter_is_an_error() => Assert.StartsWith(
        "1:21: parameters.down is never used",
        Assert.Single(ScenarioTexts.ErrorsOf("parameters: { down: 1s }\nsteps: [heal]")),
        StringComparison.Ordinal);

    [Theory]
    [InlineData("crash: n1", ScenarioFault.Crash, FaultCoverage.Covered)]
    [InlineData("wipe: n1", ScenarioFault.DiskLoss, FaultCoverage.Covered)]
    [InlineData("loseRecords: n1", ScenarioFault.DiskLoss, FaultCoverage.Beyond)]
    [InlineData("disk: { node: n1, lie: true }", ScenarioFault.LyingDisk, FaultCoverage.Beyond)]
    [InlineData("disk: { node: n1, corrupt: true }", ScenarioFault.Corruption, FaultCoverage.Covered)]
    [InlineData("disk: { node: followers, corrupt: true }", ScenarioFault.Corruption, FaultCoverage.Beyond)]
    [InlineData("clock: { node: n1, drift: 5% }", ScenarioFault.WrongClock, FaultCoverage.Covered)]
    [InlineData("clock: { node: n1, drift: -50% }", ScenarioFault.WrongClock, FaultCoverage.Beyond)]
    internal void The_model_follows_from_the_steps(string step, ScenarioFault fault, FaultCoverage coverage) =>
        Assert.Equal(KeyValuePair.Create(fault, coverage), Assert.Single(ScenarioTexts.Read($"- {step}").Model));

    [Theory]
    [InlineData("steps: [duplicate: n1]", "orleans")]
    [InlineData("steps: [heal]\ngroup: { logs: { 1: [1] } }", "simulated orleans")]
    [InlineData("steps: [heal]\nrules: { broken: commit-earlier-term }", "simulated orleans")]
    [InlineData("steps: [heal]\nrules: { broken: copy-differs }", "simulated")]
    public void The_worlds_follow_from_the_file(string text, string world) =>
        Assert.Equal(world.Split(' '), ScenarioFile.Parse(text, "a.yaml").Worlds);
}
