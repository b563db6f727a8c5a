# yaml-language-server: $schema=scenario.schema.json
name: single-change
number: 20
title: A new leader may not change the membership before it has committed an entry of its own term
lesson: |
  Voters may be changed one at a time without a joint membership, because any majority of four shares a node with any majority of five.
  That holds for neighbouring memberships only. Here the first leader adds a node, and its entry reaches no other existing voter; the
  next leader does not know of it and removes a node. Memberships of five and three nodes are not neighbours, because two of the three
  and three of the five need not share a node. In 2015 Ongaro found this mistake in the algorithm of his dissertation (section 4.1) and
  added a rule: a leader changes the membership only when it has committed an entry of its own term, so that no membership of an earlier
  leader can come back. single-change-broken shows what happens without this rule.
narrated: true
model:
  partition: covered
  cut: covered
exact: true
group:
  nodes: 4
  options: { electionTimeoutMin: 1m, electionTimeoutMax: 2m, heartbeatInterval: 20ms, checkQuorum: false }
seed: 1

steps:
  - campaign: { node: n1, forced: true }
    say: Timeouts are so long here that no node starts an election by itself. n1 is told to start one.
  - when: { leader: agreed }
    say: n1 leads term 1.
    if: [{ role: { of: n1, is: leader } }, { term: { of: n1, exactly: 1 } }]
  - when: { leader: n1 }
    say: The group has four nodes, so a majority is three.
  - set: { key: choice, value: juice }
    say: The group is working normally.
  - when: { logs: equal }
    say: Every node has the same log.
  - addNode: N
    say: A fifth node starts.
  - partition: [[n1, N], [n2, n3, n4]]
    say: n1 and the new node are cut off from the others.
  - mark: before
  - members: { add: N, atOnce: true, via: n1, timeout: 100ms, outcome: unknown }
    say: n1 adds n5. Both use the new membership of five nodes because it is in their logs, but it is not committed.
  - expect: { log: { of: N, since: before, atLeast: 3 } }
    within: 0s
    say: n5 has the whole log, and the entry with the new membership.
  - campaign: { node: n2, forced: true }
    say: On the other side, n2 starts an election in term 2.
    if: { term: { of: n2, exactly: 2 } }
  - when: { leader: n2 }
    say: n2 leads term 2. n3 and n4 have voted for it.
    if: { term: { of: n2, exactly: 2 } }
  - cut: { from: n2, to: n4 }
    say: At that moment, n4 stops hearing from n2, so it holds no entry of term 2.
  - members: { remove: n1, via: n2, timeout: 500ms, outcome: refused }
    say: n2 is asked to remove n1, but refuses. It has committed nothing in term 2, because only two of four nodes hold its first entry.
  - expect: { voters: [n1, n2, n3, n4] }
    within: 0s
    say: So n2 keeps the old membership.
  - partition: [[n1, n4, N], [n2, n3]]
    say: Now n4 is on the same side of the partition as n1 and n5.
  - stepDown: n1
    say: n1 steps down, still in term 1.
    if: { term: { of: n1, exactly: 1 } }
  - campaign: { node: n1, forced: true }
    say: n4 has already voted for n2 in term 2.
  - campaign: { node: n1, forced: true }
    say: In term 3, n4 may vote for n1, whose log is longer than its own.
  - when: { leader: n1 }
    say: n1, n4 and n5 are a majority of the five voters.
  - set: { key: choice, value: tea, via: n1 }
    say: These three nodes commit a write.
  - set: { key: choice, value: milk, via: n2, timeout: 200ms, outcome: unknown }
    say: n2 and n3 are only two of four voters, so they cannot commit anything.
  - heal: network
    say: The network is healed.

expect:
  - leader: agreed
  - logs: equal
  - voters: [n1, n2, n3, n4, N]
    say: The membership of the first leader is in force again, which Raft allows.
  - value: { key: choice, is: tea, of: all }
  - writes: kept
  - safety: holds
  - history: linearizable
off: { broken: change-before-own-commit }
