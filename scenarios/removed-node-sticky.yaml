# yaml-language-server: $schema=scenario.schema.json
name: removed-node-sticky
number: 19
title: The group ignores a node that is unaware of its removal
lesson: |
  This scenario repeats removed-node-disrupts with one extra rule. A node that has heard from a leader within the shortest election
  timeout ignores candidates and does not adopt their terms (paper, section 6, last paragraph; dissertation, section 4.2.3). The removed
  node asks whether it could win. The nodes that could vote for it hear the leader and do not answer, however their logs compare. The
  membership is committed as soon as its entry has arrived, and the node can be switched off.
narrated: true
model:
  delay: covered
group:
  nodes: 4
  options: { electionTimeoutMin: 1s, electionTimeoutMax: 2s, preVote: true, leaderStickiness: true, checkQuorum: false }
seed: 1

steps:
  - when: { leader: agreed }
    say: Four nodes have elected a leader.
  - set: { key: choice, value: juice }
    say: The group is working normally.
  - pick: { L: leader, R: follower, rest: others }
    say: R will be removed.
  - link: { from: L, to: rest, delay: 600ms, oneWay: true }
    say: Messages from L to the other two take 600 ms, but arrive regularly.
  - wait: 700ms
  - link: { from: L, to: rest, delay: 1200ms, oneWay: true }
    say: Messages from L to the other two take 1200 ms, but arrive regularly.
  - wait: 1300ms
  - link: { from: L, to: rest, delay: 1800ms, oneWay: true }
    say: Messages from L to the other two take 1800 ms, but arrive regularly.
  - wait: 1900ms
  - link: { from: L, to: rest, delay: 2400ms, oneWay: true }
    say: Messages from L to the other two take 2400 ms, but arrive regularly.
  - wait: 2500ms
  - when: { logs: equal }
    say: All four nodes are in contact with L and have the same log.
  - mark: before
  - members: { remove: R, timeout: 8s }
    say: L appends a membership entry without R, and stops sending to R. The entry reaches the other two and is committed.
  - wait: 3s
    say: R asks whether it could win, and no node answers.
    if: { role: { of: R, is: preCandidate } }
  - expect: { elections: { since: before, exactly: 0 } }
    within: 0s
    say: There was no election.
  - expect: { term: { since: before, exactly: 0 } }
    within: 0s
    say: No node's term has changed, not even R's.
  - expect: { voters: [L, rest] }
    say: Three voters are left.
  - heal: network
    say: The network is fast again.
  - set: { key: choice, value: milk }
    say: The three nodes keep working.

expect:
  - leader: L
  - value: { key: choice, is: milk, of: [L, rest] }
  - safety: holds
  - history: linearizable
off: { options: { leaderStickiness: false } }
