namespace RaftOrleans.Lab.Tests.Scenarios;

/// <summary>What is said of a file that is not a scenario: where, which key, what is wrong, what is allowed.</summary>
public sealed class ScenarioErrorTests
{
    private const string Facts =
        "leader, role, term, commit, applied, nextIndex, matchIndex, log, snapshot, process, inflight, voters, vote, membership, "
        + "elections, acknowledged, messages, bytes, gap, copies, logs, value, writes, history, safety";

    [Theory]
    [InlineData("", "1:1: the file is empty")]
    [InlineData("# nothing\n", "1:1: the file is empty")]
    [InlineData("just words", "1:1: is 'just words'; did you mean { steps: ... }?")]
    [InlineData(
        "- a", "1:1: is a list; it must be a mapping with name, number, title, lesson, narrated, model, worlds, exact, byHand, rules,")]
    [InlineData("name: [", "2:1: this is not valid YAML, because while parsing a node, did not find")]
    [InlineData("name: \"a", "1:7: this is not valid YAML")]
    [InlineData("a: &x 1\nb: *x", "1:4: '&x': anchors are not allowed")]
    [InlineData("a: &x 1\nb: *x", "2:4: '*x' stands for something elsewhere: write it out")]
    [InlineData("a: !!int 1", "1:4: 'tag:yaml.org,2002:int': tags are not allowed")]
    [InlineData("? [a]\n: 1", ": this is not valid YAML, because a key is not a word")]
    [InlineData("name: a\n---\nname: b", "2:1: a second document begins here; a file holds one scenario")]
    [InlineData("name: a\ntitle: b\nname: c", "3:1: name: appears twice, first in line 1")]
    public void A_file_that_is_no_plain_YAML_mapping_is_refused(string text, string error) =>
        Assert.Contains(ScenarioTexts.ErrorsOf(text), found => found.Contains(error, StringComparison.Ordinal));

    [Fact]
    public void All_that_is_wrong_is_told_at_once_in_the_order_of_the_file() =>
        Assert.Equal(
            [
                "1:7: name is 'A Name'; it must be 1 to 48 lowercase letters, digits or '-'",
                "2:1: sede is not a valid key here; did you mean seed?",
                "4:12: steps[1].wait is '10'; did you mean 10ms or 10s?",
                "5:16: steps[2].expect needs one of " + Facts,
                "6:9: expect has 0 expectations; it must have 1 to 500",
            ],
            ScenarioTexts.ErrorsOf("name: A Name\nsede: 2\nsteps:\n  -  wait: 10\n  -    expect: {}\nexpect: []\n"));

    [Theory]
    [InlineData("number: 0", "4:9: number is '0'; it must be a whole number from 1 to 999")]
    [InlineData("seed: x", "4:7: seed is 'x'; it must be a whole number from -9223372036854775808")]
    [InlineData("seed: 9223372036854775808", "4:7: seed is '9223372036854775808'; it must be a whole number from -9223372036854775808")]
    [InlineData("title: x", "4:1: title: appears twice, first in line 2")]
    [InlineData("group: 5", "4:8: group is '5'; it must be a mapping with nodes, options, logs")]
    [InlineData("group:", "4:7: group is empty; it must be a mapping with nodes, options, logs")]
    [InlineData("group: { nodes: 0 }", "4:17: group.nodes is '0'; it must be a whole number from 1 to 25")]
    [InlineData("group: { nodes: 2.5 }", "4:17: group.nodes is '2.5'; it must be a whole number from 1 to 25")]
    [InlineData("group: { nodes: [3] }", "4:17: group.nodes is a list; it must be a whole number from 1 to 25")]
    [InlineData(
        "group: { options: { electionTimeoutMin: 150 } }",
        "4:41: group.options.electionTimeoutMin is '150'; did you mean 150ms or")]
    [InlineData(
        "group: { options: { electionTimeoutMin: 400ms } }",
        "4:19: group.options.electionTimeoutMax is 300 ms; it must be ElectionTimeoutMin (400 ms) to 1 h")]
    [InlineData(
        "group: { options: { heartbeatInterval: 1s } }",
        "4:40: group.options.heartbeatInterval is 1000 ms; it must be at least 0.1 ms and less than ElectionTimeoutMin")]
    [InlineData("workload: { clients: 513 }", "4:22: workload.clients is '513'; it must be a whole number from 1 to 512")]
    [InlineData(
        "workload: { timeout: 0ms }", "4:22: workload.timeout is '0ms'; it must be a time from 1ms to 1h with its unit (us, ms, s,")]
    [InlineData("workload: { reads: 1.1 }", "4:20: workload.reads is '1.1'; it must be a number from 0 to 1")]
    [InlineData("workload: { via: n1 }", "4:18: workload.via is 'n1'; it must be leader, any or nearest")]
    [InlineData("workload: { via: any, sessions: true }", "4:18: workload.via is 'any' beside sessions: a node that is asked once cannot")]
    [InlineData("model: { flood: covered }", "4:10: model is 'flood'; it must be crash, pause, partition, cut, loss, duplication,")]
    [InlineData("model: { crash: survives }", "4:17: model.crash is 'survives'; it must be covered or beyond")]
    [InlineData("model: {}", "4:8: model has 0 entries; it must have 1 to 19")]
    public void Above_the_steps(string line, string error) =>
        Assert.StartsWith(error, Assert.Single(ScenarioTexts.ErrorsOf(ScenarioTexts.With("- wait: 1ms", head: line + "\n"))), StringComparison.Ordinal);

    [Theory]
    [InlineData("- wait", "5:5: steps[1] is 'wait'; did you mean { wait: ... }?")]
    [InlineData(
        "- { explode: n1 }", "5:7: steps[1].explode is not a valid key here; use one of at, when, within, say, if, stop, ask, notes,")]
    [InlineData("- { wait: 1ms, crash: n1 }", "5:18: steps[1].crash cannot be combined with 'wait'; put it in an item of its own")]
    [InlineData("- {}", "5:5: steps[1] does nothing; it needs when, at, say, steps or an action (mark, pick, set, delete, append, cas,")]
    [InlineData("- { wait: 1ms, within: 1s }", "5:26: steps[1].within needs a 'when' or 'expect' beside it; operations have a")]
    [InlineData(
        "- { when: { leader: any }, expect: { leader: any } }",
        "5:13: steps[1].when cannot be combined with 'expect'; use two steps")]
    [InlineData("- { at: 2s, wait: 1ms }\n- { at: 1s, wait: 1ms }", "6:11: steps[2].at is 1s, before that of an earlier step, 2s")]
    [InlineData("- disk: n1", "5:11: steps[1].disk is 'n1'; did you mean { node: ... }?")]
    [InlineData("- disk: { node: n1, stall: forever }", "5:30: steps[1].disk.stall is 'forever'; it must be true or false, or a time")]
    [InlineData("- clock: { node: n1, drift: -1 }", "5:31: steps[1].clock.drift is '-1'; did you mean -1%?")]
    [InlineData("- clock: { node: n1, offset: -1s }", "5:32: steps[1].clock.offset is '-1s'; it must be a time from 0s to 24h with its")]
    [InlineData("- openSession: 1", "5:18: steps[1].openSession is '1'; it must be a name of 1 to 32 letters, digits, '-' or '_', a")]
    [InlineData("- openSession: { lifetime: 1s }", "5:18: steps[1].openSession.name is missing")]
    [InlineData("- openSession: { name: S, lifetime: 0s }", "5:39: steps[1].openSession.lifetime is '0s'; it must be a time from 1ms")]
    [InlineData("- openSession: S\n- openSession: S", "6:18: steps[2].openSession is 'S', which an earlier step has opened already")]
    [InlineData(
        "- set: { key: x, value: 1, session: S, sequence: 1 }",
        "5:39: steps[1].set.session is 'S', which no earlier step opens; add the step openSession:")]
    [InlineData(
        "- openSession: S\n- set: { key: x, value: 1, session: S }",
        "6:10: steps[2].set.sequence is missing: the write's number in its session")]
    [InlineData(
        "- set: { key: x, value: 1, sequence: 1 }", "5:40: steps[1].set.sequence is the number in a session, and there is no session here")]
    [InlineData("- options: {}", "5:14: steps[1].options: changes nothing; it takes the options of 'group.options'")]
    [InlineData("- options: { preVote: 1 }", "5:25: steps[1].options.preVote is '1'; it must be true or false")]
    [InlineData("- options: { speed: 1 }", "5:16: steps[1].options.speed is not a valid key here; use one of electionTimeoutMin,")]
    [InlineData("- options: { preVote: true, outcome: unknown }", "5:40: steps[1].options.outcome is 'unknown'; it must be applied or")]
    [InlineData("- { wait: 8d }", "5:13: steps[1].wait is '8d'; it must be a time from 0s to 168h with its unit (us, ms, s, m, h, d), such")]
    [InlineData("- { wait: -1s }", "5:13: steps[1].wait is '-1s'; it must be a time from 0s to 168h with its unit (us, ms, s, m, h, d),")]
    [InlineData("- { mark: 1st }", "5:13: steps[1].mark is '1st'; it must be a name of 1 to 32 letters, digits, '-' or '_', a letter")]
    [InlineData(
        "- { mark: m }\n- { mark: m }", "6:13: steps[2].mark is 'm', which an earlier step has marked already: choose another name")]
    [InlineData("- { say: '' }", "5:12: steps[1].say is ''; it must be text of 1 to 1000 characters")]
    public void Steps(string steps, string error) => AssertOneError(steps, error);

    [Theory]
    [InlineData("- { wait: 1s, stop: a }", "5:23: steps[1].stop needs a 'say' beside it")]
    [InlineData("- { wait: 1s, notes: Words. }", "5:24: steps[1].notes needs a 'say' beside it")]
    [InlineData("- { say: Words., ask: Why? }", "5:25: steps[1].ask needs a 'stop' beside it")]
    [InlineData("- { say: Words., stop: A Name }", "5:26: steps[1].stop is 'A Name'; it must be 1 to 24 lowercase letters, digits or")]
    [InlineData(
        "- { say: Words., stop: a }\n- { say: Words., stop: a }",
        "6:26: steps[2].stop is 'a', as that of an earlier step: choose another name")]
    public void Stops_of_the_lesson(string steps, string error) => AssertOneError(steps, error);

    [Theory]
    [InlineData("- { stepDown: n4 }", "5:17: steps[1].stepDown is 'n4', but the group has only 3 nodes")]
    [InlineData("- { stepDown: leeder }", "5:17: steps[1].stepDown is 'leeder', which names no node; did you mean leader?")]
    [InlineData("- { pick: { L: leader } }\n- { stepDown: M }", "6:17: steps[2].stepDown is 'M', which names no node; did you mean L?")]
    [InlineData("- { members: {} }", "5:16: steps[1].members: changes no node; it needs add, learn or remove")]
    [InlineData("- { members: { add: n4 } }", "5:23: steps[1].members.add is 'n4', but the group has only 3 nodes")]
    [InlineData("- { members: { add: n1, outcome: busy } }", "5:36: steps[1].members.outcome is 'busy'; it must be applied, notLeader,")]
    [InlineData("- { addNode: n4 }", "5:16: steps[1].addNode is 'n4', which has a meaning of its own: choose another name")]
    [InlineData(
        "- { addNode: N }\n- { addNode: N }",
        "6:16: steps[2].addNode is 'N', which an earlier step has given already: choose another name")]
    [InlineData("- { transfer: all }", "5:17: steps[1].transfer is 'all', which may be several nodes; it must be one")]
    [InlineData("- { stepDown: [n1] }", "5:17: steps[1].stepDown is a list; it must be a node such as n1 or leader")]
    [InlineData("- { stepDown: all }", "5:17: steps[1].stepDown is 'all', which may be several nodes; it must be one")]
    [InlineData(
        "- { pick: { A: [n1, n2] } }\n- { campaign: { node: A } }",
        "6:25: steps[2].campaign.node is 'A', which may be several nodes; it must be one")]
    [InlineData("- { pick: { n1: leader } }", "5:15: steps[1].pick.n1 is 'n1', which has a meaning of its own: choose another name")]
    [InlineData(
        "- { pick: { Leader: n1 } }", "5:15: steps[1].pick.Leader is 'Leader', which has a meaning of its own: choose another name")]
    [InlineData(
        "- { pick: { agreed: n1 } }", "5:15: steps[1].pick.agreed is 'agreed', which has a meaning of its own: choose another name")]
    [InlineData(
        "- { pick: { A: n1 } }\n- { pick: { A: n2 } }",
        "6:15: steps[2].pick.A is 'A', which an earlier step has given already: choose another name")]
    [InlineData("- { restart: [n1, n2], as: A }", "5:30: steps[1].as names one node, and 'n1, n2' may be several")]
    [InlineData("- { wait: 1ms, as: A }", "5:22: steps[1].as names the node that an action is done to, and there is no such action here")]
    [InlineData("- { campaign: { forced: true } }", "5:17: steps[1].campaign.node is missing: The node.")]
    public void Nodes(string steps, string error) => AssertOneError(steps, error);

    [Theory]
    [InlineData("- { set: { key: x } }", "5:12: steps[1].set.value is missing: Any value.")]
    [InlineData("- { set: { value: x } }", "5:12: steps[1].set.key is missing: The key.")]
    [InlineData("- { set: { key: x, value: 1, outcome: won } }", "5:41: steps[1].set.outcome is 'won'; it must be applied, notLeader,")]
    [InlineData("- { set: { key: x, value: 1, outcome: [] } }", "5:41: steps[1].set.outcome has 0 outcomes; it must have 1 to 7")]
    [InlineData("- { set: { key: x, value: 1, timeout: 0s } }", "5:41: steps[1].set.timeout is '0s'; it must be a time from 1ms to 24h")]
    [InlineData(
        "- { set: { key: x, value: 1, within: 1s } }", "5:32: steps[1].set.within is not a valid key here; it belongs one level up,")]
    [InlineData("- { set: { key: \"\\uD800\", value: 1 } }", "5:19: this is not valid YAML")]
    [InlineData("- { delete: { key: x, value: 1 } }", "5:25: steps[1].delete.value is not a valid key here; use one of key, via, timeout,")]
    [InlineData(
        "- { get: { key: x, value: 1, stale: true } }",
        "5:32: steps[1].get.stale cannot be combined with 'value'; put it in an item of its")]
    [InlineData("- { get: { key: x, stale: false } }", "5:29: steps[1].get.stale is 'false'; it must be true")]
    [InlineData("- { get: { key: x, consistency: fresh } }", "5:35: steps[1].get.consistency is 'fresh'; it must be linearizable,")]
    public void Operations(string steps, string error) => AssertOneError(steps, error);

    [Fact]
    public void A_value_that_the_store_does_not_take_is_refused_with_its_place()
    {
        string deep = string.Concat(Enumerable.Repeat("[", 61)) + string.Concat(Enumerable.Repeat("]", 61));

        Assert.StartsWith(
            "5:12: steps[1].set: the value", Assert.Single(ScenarioTexts.ErrorsOf(ScenarioTexts.With($"- {{ set: {{ key: x, value: {deep} }} }}"))), StringComparison.Ordinal);
        Assert.StartsWith(
            "5:12: steps[1].get: the key", Assert.Single(ScenarioTexts.ErrorsOf(ScenarioTexts.With($"- {{ get: {{ key: {new string('ä', 600)} }} }}"))), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{ leader: [n1] }", "5:25: steps[1].expect.leader is a list; it must be any, none, agreed, a node, or a mapping with")]
    [InlineData("{ leader: somebody }", "5:25: steps[1].expect.leader is 'somebody', which names no node")]
    [InlineData("{ leader: { not: n1, is: n1 } }", "5:36: steps[1].expect.leader.is is not a valid key here; use one of not")]
    [InlineData("{ role: { of: n1, is: king } }", "5:37: steps[1].expect.role.is is 'king'; it must be follower, preCandidate,")]
    [InlineData("{ term: 5 }", "5:23: steps[1].expect.term is '5'; did you mean { exactly: 5 }?")]
    [InlineData("{ term: {} }", "5:23: steps[1].expect.term needs atLeast, atMost or both, or exactly")]
    [InlineData("{ term: { exactly: 1, atMost: 2 } }", "5:23: steps[1].expect.term needs atLeast, atMost or both, or exactly")]
    [InlineData("{ term: { atLeast: 3, atMost: 2 } }", "5:23: steps[1].expect.term has atLeast 3 above atMost 2")]
    [InlineData("{ term: { atLeast: -1 } }", "5:34: steps[1].expect.term.atLeast is '-1'; it must be a whole number from 0")]
    [InlineData(
        "{ term: { since: m, atLeast: 1 } }",
        "5:32: steps[1].expect.term.since is 'm', which no earlier step marks; add the step mark: m")]
    [InlineData(
        "{ elections: { of: n1, exactly: 1 } }",
        "5:30: steps[1].expect.elections.of is not a valid key here; use one of since, atLeast,")]
    [InlineData("{ gap: { atMost: 3 } }", "5:32: steps[1].expect.gap.atMost is '3'; did you mean 3ms or 3s?")]
    [InlineData("{ copies: { entry: 0, exactly: 1 } }", "5:34: steps[1].expect.copies.entry is '0'; it must be an index, or mark+1,")]
    [InlineData("{ copies: { entry: m+1, exactly: 1 } }", "5:34: steps[1].expect.copies.entry is 'm', which no earlier step marks")]
    [InlineData("{ logs: same }", "5:23: steps[1].expect.logs is 'same'; it must be equal")]
    [InlineData("{ value: { key: x } }", "5:24: steps[1].expect.value needs one of is, absent")]
    [InlineData("{ leader: any, logs: equal }", "5:30: steps[1].expect.logs cannot be combined with 'leader'; put it in an item of its")]
    public void Expectations(string fact, string error) => AssertOneError($"- {{ expect: {fact} }}", error);

    [Fact]
    public void A_misplaced_key_is_sent_to_the_action_beside_it() => AssertOneError(
        "- { transfer: follower, background: true }", "5:27: steps[1].background is not a valid key here; it belongs inside 'transfer'");

    [Fact]
    public void Errors_of_syntax_form_and_meaning_come_in_one_round_and_cause_no_others() =>
        Assert.Equal(
            [
                "2:1: clients is not a valid key here; it belongs inside 'workload'",
                "3:31: group.options.preVot is not a valid key here; did you mean preVote?",
                "5:5: steps[1] is 'crash leader'; did you mean { crash: leader }?",
                "6:5: steps[2].mrak is not a valid key here; did you mean mark?",
                "7:14: steps[3].isolate is 'n7', but the group has only 5 nodes",
                "9:29: steps[4].cut.for is not a valid key here; it belongs one level up, to the step",
                "10:49: steps[5].expect.term.atLeast is 'one'; it must be a whole number from 0",
                "11:13: steps[6].when.leader:agreed is not a valid key here; put a space after the colon",
            ],
            ScenarioTexts.ErrorsOf("""
                title: Lab 2: a leader rejoins
                clients: 3
                group: { nodes: 5, options: { preVot: off } }
                steps:
                  - crash leader
                  - mrak: before
                  - isolate: n7
                    as: F
                  - cut: { from: F, to: n1, for: 1s }
                  - { expect: { term: { since: before, atLeast: one } } }
                  - when: { leader:agreed }
                """));

    [Theory]
    [InlineData("- { wait: 1s, for: 1s }", "5:22: steps[1].for needs one of these faults beside it: crash, pause")]
    [InlineData("- { repeat: 2, steps: [{ at: 1s }] }", "5:32: steps[1].steps[1].at: counts from the start of the run")]
    [InlineData("- { repeat: 101, steps: [{ repeat: 100, wait: 1ms }] }", "5:5: steps[1]: makes the scenario longer than 10000 steps")]
    [InlineData("- wait: $time", "5:11: steps[1].wait is '$time'; a parameter is written $name")]
    [InlineData("- heal: n1", "5:11: steps[1].heal is 'n1'; it must be empty, all or network ('reconnect' heals one node)")]
    [InlineData("- { wait: 1s, Wait: 2s }", "5:17: steps[1].Wait: appears twice")]
    [InlineData("- when: { log: { of: n1, each: all, exactly: 1 } }", "5:34: steps[1].when.log.each cannot be combined with 'of'")]
    public void Repetitions_durations_and_parameters(string steps, string error) => AssertOneError(steps, error);

    [Fact]
    public void A_huge_file_is_not_read()
    {
        Assert.Equal(
            "1:1: the file has more than 1000000 characters, which is too much for a scenario", Assert.Single(ScenarioTexts.ErrorsOf(new string('#', 1_000_001))));
        Assert.Contains("more than 72 lists and mappings", Assert.Single(ScenarioTexts.ErrorsOf(new string('[', 100_000))), StringComparison.Ordinal);
    }

    [Fact]
    public void An_error_reads_as_editors_link_it()
    {
        ScenarioFormatException e = Assert.Throws<ScenarioFormatException>(() => ScenarioFile.Parse("x", "dir/a.yaml"));

        Assert.StartsWith("dir/a.yaml:1:1: is 'x'; ", e.Message, StringComparison.Ordinal);
    }

    private static void AssertOneError(string steps, string error) =>
        Assert.StartsWith(error, Assert.Single(ScenarioTexts.ErrorsOf(ScenarioTexts.With(steps))), StringComparison.Ordinal);
}
