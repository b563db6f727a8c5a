# yaml-language-server: $schema=scenario.schema.json
name: vote-kept-in-term-broken
number: 27
title: Two leaders in one term, because stepping down clears the vote
lesson: |
  This scenario repeats vote-kept-in-term with nodes that forget their vote whenever they become followers. Y has voted for X; it then
  asks whether it could win itself, hears that X leads, and is a follower again, in the same term and without a vote. So it votes for Z,
  in the term that X leads. Two leaders in one term may put different entries at the same index and term, and then none of Raft's
  guarantees holds any more (paper, section 5.2; the mistake was found in CCF in 2023).
narrated: true
model:
  partition: covered
exact: true
rules: { broken: vote-forgotten-in-term }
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
  - expect: { role: { of: Z, is: leader } }
    say: Y has forgotten its vote for X and votes for Z. Z leads term 2, too.
    if: { term: { of: Z, exactly: 2 } }
  - expect: { role: { of: X, is: leader } }
    within: 0s
    say: X still leads term 2, and does not know that Z was elected.
    if: { term: { of: X, exactly: 2 } }

expect:
  - safety: { violated: electionSafety }
    say: One term has two leaders, so none of Raft's other guarantees can be trusted.
  - safety: { violated: monotonicity }
    say: Y has told X one thing and Z another.
