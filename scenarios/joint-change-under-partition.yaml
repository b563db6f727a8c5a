# yaml-language-server: $schema=scenario.schema.json
name: joint-change-under-partition
number: 21
title: Two of five voters are replaced while the network is split
lesson: |
  When several voters change at once, a majority of the old ones and a majority of the new ones need not share a node. So the group goes
  through a joint membership, in which a decision needs both (paper, section 6). Here the leader has the new majority on its side but
  not the old one. Without the joint membership it could continue alone, while the old majority elects a leader of its own, and both
  would commit. With joint membership, the smaller side cannot decide anything, and its membership entry is rolled back when the network
  heals.
narrated: true
model:
  crash: covered
  partition: covered
group:
  nodes: 5
seed: 1
workload: { clients: 3, keys: 4, think: 10ms, reads: 0.3, timeout: 500ms }

steps:
  - when: { leader: agreed }
    say: Five nodes have elected a leader.
  - pick: { L: leader, B: follower, C: follower, D: follower, E: follower }
    say: L is the leader. D and E are to be replaced.
  - addNode: N
    say: A new node starts.
  - addNode: M
    say: A second new node starts.
  - members: { learn: [N, M] }
    say: Both join as learners first, so that they get the log.
  - expect: { value: { key: choice, absent: true, of: [N, M] } }
    say: They are members and can answer. No client has written this key yet.
  - when: { leader: agreed }
    say: All seven follow L.
  - partition: [[L, N, M], [B, C, D, E]]
    say: The network splits. L can reach both new nodes, but none of the other four.
  - mark: split
  - members:
      add: [N, M]
      remove: [D, E]
      atOnce: true
      via: L
      timeout: 1s
      outcome: [unknown, dropped, notLeader]
    say: L is asked to replace D and E with N and M. With L they are three of the five new voters. The change cannot commit.
  - expect: { log: { of: L, since: split, atLeast: 1 } }
    say: The joint membership is in L's log, so L already uses it.
  - expect: { leader: { not: L } }
    say: Four of the five old voters elect a leader among themselves.
  - set: { key: choice, value: milk }
    say: They keep committing.
  - expect: { commit: { of: [L, N, M], since: split, atMost: 3 } }
    say: L's side has committed at most what was already in flight, because it has only one of the five old voters.
  - heal: network
    say: The network is healed.
  - when: { leader: agreed }
    say: All seven follow the new leader.
  - expect: { voters: [L, B, C, D, E] }
    say: The original five nodes are the voters, so L's change was rolled back.
  - members: { add: [N, M], remove: [D, E], atOnce: true }
    say: The same change is requested again, on a healthy network.
  - expect: { voters: [L, B, C, N, M] }
    say: Both majorities have committed the joint membership, and the group has moved on to the new one.
  - crash: [D, E]
    say: The two that were removed are switched off.
  - mark: changed
  - expect: { acknowledged: { since: changed, atLeast: 30 } }
    say: The group no longer needs them.

expect:
  - leader: agreed
  - logs: equal
  - value: { key: choice, is: milk, of: [L, B, C, N, M] }
  - writes: kept
  - safety: holds
  - history: linearizable
off: { broken: joint-left-early }
