# yaml-language-server: $schema=scenario.schema.json
name: deaf-follower
number: 16
title: A follower can send but cannot receive
lesson: |
  A follower's links fail in one direction, so it can send messages but not receive them. Because it does not hear from the leader, it
  starts an election, but no votes ever reach it. In plain Raft its term grows with each attempt and spreads to every node, so it
  deposes leaders for as long as the fault lasts, although it can never win. With PreVote (dissertation, section 9.6) it asks for
  support first, and because it never gets an answer, it disrupts nothing.
narrated: true
model:
  cut: covered
group:
  nodes: 5
  options: { electionTimeoutMin: 300ms, electionTimeoutMax: 600ms, preVote: false, leaderStickiness: false }
seed: 1
workload: { clients: 2, keys: 4, think: 20ms, reads: 0.3, timeout: 500ms }

steps:
  - when: { leader: agreed }
    say: Five nodes have elected a leader.
  - pick: { F: follower, rest: others }
    say: F is the follower that will stop receiving messages.
  - mark: start
  - cut: { from: rest, to: F, oneWay: true }
    say: From now on F receives nothing, but its own messages still get through.
  - wait: 5s
    say: F starts one election after another.
    if: { term: { of: F, since: start, atLeast: 5 } }
  - expect: { term: { since: start, atLeast: 5 } }
    within: 0s
    say: The terms keep rising.
  - expect: { elections: { since: start, atLeast: 2 } }
    within: 0s
    say: One leader after another is deposed.
  - options: { preVote: true }
    say: From now on F asks for a pre-vote before it starts an election.
  - wait: 2s
    say: Elections in progress get time to finish.
  - mark: calm
  - wait: 3s
    say: F asks for pre-votes but receives no replies.
    if: { role: { of: F, is: preCandidate } }
  - expect: { elections: { since: calm, exactly: 0 } }
    within: 0s
    say: The leader has not changed.
  - expect: { term: { since: calm, exactly: 0 } }
    within: 0s
    say: No node's term has changed.
  - expect: { acknowledged: { since: calm, atLeast: 100 } }
    within: 0s
    say: Clients keep writing.
  - heal: network
    say: F receives messages again.

expect:
  - leader: agreed
  - logs: equal
  - writes: kept
  - safety: holds
  - history: linearizable
off: { options: { preVote: true } }
