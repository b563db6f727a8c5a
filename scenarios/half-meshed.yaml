# yaml-language-server: $schema=scenario.schema.json
name: half-meshed
number: 13
title: Two nodes can each reach only one other node
lesson: |
  n1, n2 and n3 see each other; n4 sees only n2, and n5 sees only n3. If n3 leads, four of five nodes are connected with it, and there
  is no reason why anything should fail. But n4 cannot hear the leader, so it keeps starting elections. It cannot win, because it
  reaches only one other node. In plain Raft its term reaches n2, and through n2 the leader, which steps down, so that no leader lasts.
  With PreVote, n4 asks n2 first, cannot get more than two of the five votes, and disrupts nothing. Partial failures like this are more
  common than clean partitions, and they are the reason PreVote exists.
narrated: true
model:
  cut: covered
group:
  nodes: 5
  options: { electionTimeoutMin: 300ms, electionTimeoutMax: 600ms, preVote: false, checkQuorum: false, leaderStickiness: false }
seed: 1
workload: { clients: 2, keys: 4, think: 20ms, reads: 0.3, timeout: 500ms }

steps:
  - campaign: { node: n3, forced: true }
    say: n3 is told to start an election.
  - when: { leader: agreed }
    say: Five nodes have elected a leader.
  - mark: start
  - cut: { from: n4, to: [n1, n3, n5] }
    say: n4 can reach only n2.
  - cut: { from: n5, to: [n1, n2] }
    say: n5 can reach only n3.
  - wait: 5s
    say: Nodes that hear from no leader start elections, and their new terms spread.
    if: { term: { since: start, atLeast: 2 } }
  - expect: { term: { since: start, atLeast: 5 } }
    within: 0s
    say: The terms keep rising.
  - expect: { elections: { since: start, atLeast: 2 } }
    within: 0s
    say: At least two more leaders were elected.
  - options: { preVote: true }
    say: From now on nodes ask first whether they could win.
  - wait: 2s
    say: Elections in progress get time to finish.
  - mark: calm
  - wait: 3s
    say: n4 asks n2 again and again. Two of five are not a majority.
    if: { role: { of: n4, is: preCandidate } }
  - expect: { leader: any }
    within: 0s
    say: There is a leader.
  - expect: { elections: { since: calm, exactly: 0 } }
    within: 0s
    say: The same node has been the leader the whole time.
  - expect: { term: { since: calm, exactly: 0 } }
    within: 0s
    say: No node's term has changed, not even n4's.
  - expect: { acknowledged: { since: calm, atLeast: 50 } }
    within: 0s
    say: Writes continue.
  - heal: network
    say: All links are back.

expect:
  - leader: agreed
  - logs: equal
  - writes: kept
  - safety: holds
  - history: linearizable
off: { options: { preVote: true } }
