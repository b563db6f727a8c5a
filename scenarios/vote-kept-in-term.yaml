# yaml-language-server: $schema=scenario.schema.json
name: vote-kept-in-term
number: 27
title: A node that steps down within a term keeps its vote
lesson: |
  A node has one vote per term, no matter how often its role changes. Code that clears the vote whenever the node becomes a follower
  gives the node a second vote. A node can step down because it sees a higher term, in which it has not voted yet. But it can also step
  down for a leader of its current term, in which it may already have voted. The bug appears only in an unusual sequence of events like
  this one, and CCF had it for years. vote-kept-in-term-broken shows the consequences.
narrated: true
model:
  partition: covered
exact: true
group:
  nodes: 3
  options: { electionTimeoutMin: 1m, electionTimeoutMax: 2m, heartbeatInterval: 20ms, checkQuorum: false, leases: false }
  logs:
    n1: [1, 1]
    n2: [1]
    n3: [1]
seed: 1

steps:
  - pick: { X: n1, Y: n2, Z: n3 }
    say: The group has three nodes. X has one more entry of term 1 than the others.
  - isolate: Z
    say: Z is cut off.
  - campaign: { node: X, forced: true }
    say: X starts an election in term 2.
    if: { term: { of: X, exactly: 2 } }
  - when: { leader: X }
    say: Y has voted for X, and X leads term 2.
    if: { term: { of: X, exactly: 2 } }
  - campaign: Y
    say: Before it hears from X, Y asks whether it could win an election itself. Asking does not change its term.
  - when: { role: { of: Y, is: follower } }
    say: Y learns that X leads term 2 and becomes a follower again. It rejected the first entries, because it lacks the one before them.
    if: [{ role: { of: X, is: leader } }, { term: { of: X, exactly: 2 } }]
  - partition: [[X], [Y, Z]]
    say: At that moment, X is cut off, and Z is back.
  - campaign: { node: Z, forced: true }
    say: Z was in term 1 and starts an election in term 2. Its log is as up to date as Y's.
    if: { term: { of: Z, exactly: 2 } }
  - wait: 100ms
    say: A node votes once in a term, and Y has voted for X.
  - expect: { role: { of: Z, is: candidate } }
    within: 0s
    say: Z has no vote but its own.
  - expect: { leader: X }
    within: 0s
    say: X is the only leader of term 2.
  - campaign: { node: Z, forced: true }
    say: In term 3, Y can vote again.
  - expect: { leader: Z }
    say: Z leads term 3.
    if: { term: { of: Z, exactly: 3 } }
  - heal: network
    say: The network is healed.
  - set: { key: choice, value: juice }
    say: The group is working normally.

expect:
  - leader: agreed
  - logs: equal
  - writes: kept
  - safety: holds
  - history: linearizable
off: { broken: vote-forgotten-in-term }
