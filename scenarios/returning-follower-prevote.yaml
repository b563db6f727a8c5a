# yaml-language-server: $schema=scenario.schema.json
name: returning-follower-prevote
number: 10
title: A follower comes back from a partition with PreVote, and disrupts nothing
lesson: |
  With PreVote (dissertation, section 9.6) a node first asks whether it could win an election, and raises its term only when a majority
  says yes. While it is cut off, it gets no answers, so its term stays the same. When it returns, the other nodes ignore its request
  because they still have a leader, and the next heartbeat tells it which node to follow. Compare this with returning-follower-plain,
  which turns PreVote off.
narrated: true
model:
  partition: covered
group:
  nodes: 5
  options: { electionTimeoutMin: 300ms, electionTimeoutMax: 600ms, preVote: true }
seed: 1
workload: { clients: 2, keys: 3, think: 10ms, reads: 0.3 }

steps:
  - when: { leader: agreed }
    say: Five nodes have elected a leader, and two clients read and write.
  - wait: 500ms
  - pick: { L: leader }
    say: L leads, and should stay the leader.
  - mark: before
  - isolate: follower
    as: F
    say: F is cut off and receives no heartbeats.
  - wait: 4s
    say: It asks again and again whether it could win an election, and no node answers.
    if: { role: { of: F, is: preCandidate } }
  - expect: { role: { of: F, is: preCandidate } }
    say: It has not become a candidate.
  - expect: { term: { of: F, since: before, exactly: 0 } }
    say: F's term has not changed.
  - mark: return
  - heal: network
    say: F comes back.
  - expect: { leader: agreed }
    say: F receives a heartbeat and follows L again.
    if: { leader: L }
  - wait: 2s
  - expect: { leader: L }
    say: L is still the leader.
  - expect: { elections: { since: before, exactly: 0 } }
    say: There was no election.
  - expect: { term: { since: before, exactly: 0 } }
    say: No node's term has changed.
  - expect: { acknowledged: { since: return, atLeast: 30 } }
    say: Clients keep writing.

expect:
  - leader: agreed
  - logs: equal
    say: F has caught up.
  - writes: kept
  - safety: holds
  - history: linearizable
off: { options: { preVote: false } }
