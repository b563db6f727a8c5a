# yaml-language-server: $schema=scenario.schema.json
name: leader-heard-by-one
number: 14
title: A leader without a majority can still reach the only node that could replace it
lesson: |
  The network breaks so that every node sees B and no other node. B could lead, because it reaches every node. But B still hears from
  the leader, L, and a node that hears from a leader neither starts an election nor listens to candidates (PreVote and leader
  stickiness; dissertation, sections 4.2.3 and 9.6). L reaches only B, so it cannot commit anything, yet its heartbeats hold back the
  only node that could. Safety is not at risk, but the group is stuck for as long as the network stays that way. The other half of the
  solution is CheckQuorum (section 6.2), which makes a leader step down if it does not hear from a majority. So these options belong
  together.
narrated: true
model:
  cut: covered
group:
  nodes: 5
  options: { electionTimeoutMin: 300ms, electionTimeoutMax: 600ms, preVote: true, leaderStickiness: true, checkQuorum: false }
seed: 1
workload: { clients: 3, keys: 4, think: 10ms, reads: 0.3, timeout: 500ms }

steps:
  - when: { leader: agreed }
    say: Five nodes have elected a leader.
  - wait: 300ms
  - pick: { L: leader, B: follower, C: follower, D: follower, E: follower }
    say: L is the leader.
  - cut: { from: [L, C, D, E], to: [C, D, E] }
    say: Only B's links are left.
  - wait: 200ms
  - mark: stuck
  - wait: 3s
    say: C, D and E ask B whether they could win. B still hears from L, so it ignores them.
    if: [{ leader: L }, { role: { of: [C, D, E], is: preCandidate } }]
  - expect: { leader: L }
    within: 0s
    say: L is still the leader.
  - expect: { commit: { since: stuck, exactly: 0 } }
    within: 0s
    say: Nothing is committed.
  - expect: { elections: { since: stuck, exactly: 0 } }
    within: 0s
    say: There was no election, and as things stand there never will be.
  - options: { checkQuorum: true }
    say: From now on a leader steps down if it does not hear from a majority.
  - expect: { leader: B }
    say: L has stepped down. Without its heartbeats, B has started an election and won.
  - mark: free
  - expect: { acknowledged: { since: free, atLeast: 30 } }
    say: Writes continue, through B.
  - heal: network
    say: All links are back.

expect:
  - leader: agreed
  - logs: equal
  - writes: kept
  - safety: holds
  - history: linearizable
off: { options: { checkQuorum: true } }
