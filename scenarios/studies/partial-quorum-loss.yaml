# yaml-language-server: $schema=../scenario.schema.json
title: Only a follower still reaches a majority
lesson: >
  This is one of the three partial partitions described in the Omni-Paxos paper (EuroSys 2023). All nodes, including the leader, keep
  only their link to one follower.
group: { nodes: 5, options: { leases: false } }
network: { delay: 5ms }
workload: { rate: 50, reads: 0 }
study: { vary: { preVote/checkQuorum/leaderStickiness: [false/false/false, true/true/true] }, runs: 30 }
steps:
  - when: { leader: agreed }
  - pick: { hub: follower, rest: others }
  - measure
  - cut: { from: rest, to: rest }
  - wait: 10s
