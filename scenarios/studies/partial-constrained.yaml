# yaml-language-server: $schema=../scenario.schema.json
title: The only node that reaches a majority has an old log
lesson: >
  This is one of the three partial partitions described in the Omni-Paxos paper (EuroSys 2023). The leader is gone, and the others keep
  only their link to a follower that has missed entries.
group: { nodes: 5, options: { leases: false } }
network: { delay: 5ms }
workload: { rate: 50, reads: 0 }
study: { vary: { preVote/checkQuorum/leaderStickiness: [false/false/false, true/true/true] }, runs: 30 }
steps:
  - when: { leader: agreed }
  - pick: { L: leader, hub: follower, rest: others }
  - cut: { from: L, to: hub }
  - wait: 45ms
  - measure
  - isolate: L
  - cut: { from: rest, to: rest }
  - wait: 10s
