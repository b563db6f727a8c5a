# yaml-language-server: $schema=scenario.schema.json
name: deaf-leader
number: 15
title: A leader can send but cannot receive
lesson: |
  The leader's links fail in one direction, so its messages go out but no replies come back. Its followers hear heartbeats and have no
  reason to start an election, and the leader, which gets no acknowledgement, commits nothing. Plain Raft stays stuck forever, because
  the leader looks healthy. With CheckQuorum (dissertation, section 6.2) a leader that has not heard from a majority for an election
  timeout steps down, and the others elect a leader that can hear them.
narrated: true
model:
  cut: covered
group:
  nodes: 5
  options: { electionTimeoutMin: 300ms, electionTimeoutMax: 600ms, checkQuorum: false }
seed: 1
workload: { clients: 3, keys: 4, think: 10ms, reads: 0.3, timeout: 500ms }

steps:
  - when: { leader: agreed }
    say: Five nodes have elected a leader.
  - wait: 300ms
  - pick: { L: leader, rest: others }
    say: L is the leader.
  - cut: { from: rest, to: L, oneWay: true }
    say: From now on L receives nothing, but its own messages still get through.
  - wait: 200ms
  - mark: deaf
  - wait: 3s
    say: L sends heartbeats, and no follower times out.
    if: [{ leader: L }, { role: { of: rest, is: follower } }]
  - expect: { leader: L }
    within: 0s
    say: L is still the leader.
  - expect: { commit: { since: deaf, exactly: 0 } }
    within: 0s
    say: Nothing is committed.
  - expect: { elections: { since: deaf, exactly: 0 } }
    within: 0s
    say: There was no election.
  - options: { checkQuorum: true }
    say: From now on a leader steps down if it does not hear from a majority.
  - expect: { leader: { not: L } }
    say: L has stepped down, and another node has been elected.
  - mark: free
  - expect: { acknowledged: { since: free, atLeast: 50 } }
    say: Writes continue.
  - heal: network
    say: L receives messages again.

expect:
  - leader: agreed
  - logs: equal
  - writes: kept
  - safety: holds
  - history: linearizable
off: { options: { checkQuorum: true } }
