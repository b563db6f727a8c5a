# yaml-language-server: $schema=scenario.schema.json
name: single-change-broken
number: 20
title: Two majorities that share no node, because a leader changes the membership too early
lesson: |
  This scenario repeats single-change with leaders that change the membership as soon as they are elected. n1 has added n5, but only
  those two nodes know that. n2 is unaware of the change and removes n1. So n2 needs two of three nodes, and n1 needs three of five.
  These two majorities need not overlap, and from then on both continue alone and commit (Ongaro, raft-dev, July 2015; the rule that was
  missing in section 4.1 of the dissertation).
narrated: true
model:
  partition: covered
  cut: covered
exact: true
rules: { broken: change-before-own-commit }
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
  - members: { remove: n1, via: n2, timeout: 500ms }
    say: n2 removes n1, although it has committed nothing in its term. That is the mistake. n2 and n3 now form a majority of three voters.
  - set: { key: choice, value: milk, via: n2 }
    say: n2 commits "milk", and tells the client.
  - partition: [[n1, n4, N], [n2, n3]]
    say: Now n4 is on the same side of the partition as n1 and n5.
  - stepDown: n1
    say: n1 steps down, still in term 1.
    if: { term: { of: n1, exactly: 1 } }
  - campaign: { node: n1, forced: true }
    say: n4 has already voted for n2 in term 2.
  - campaign: { node: n1, forced: true }
    say: In term 3, n4 may vote for n1, whose log is longer than its own.
  - when: { role: { of: n1, is: leader } }
    say: n1, n4 and n5 are a majority of the five voters in n1's membership. That majority does not overlap with n2's.
  - expect: { safety: { violated: leaderCompleteness } }
    within: 0s
    say: n1 leads and does not hold what n2 has committed.
  - set: { key: choice, value: tea, via: n1 }
    say: n1 commits "tea", and tells the client.
  - expect: { role: { of: n2, is: leader } }
    within: 0s
    say: There are two leaders, and both commit entries.
  - heal: network
    say: The network is healed.
  - expect: { role: { of: n2, is: follower } }
    say: n2 learns of the later term. It knows that its entries are committed and does not remove them, so the two can never agree again.

expect:
  - value: { key: choice, is: tea, of: [n1, n4, N] }
    say: A client was told that the write of "milk" was safe, but a majority of the nodes do not have it.
  - safety: { violated: leaderCompleteness }
  - safety: { violated: committedOnQuorum }
    say: Two different entries were committed at the same index.
