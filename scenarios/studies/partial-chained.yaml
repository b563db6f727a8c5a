# yaml-language-server: $schema=../scenario.schema.json
title: Three nodes in a chain
lesson: >
  This is one of the three partial partitions described in the Omni-Paxos paper (EuroSys 2023). The leader loses its link to one
  follower, and both still reach the third node.
group: { nodes: 3, options: { leases: false } }
network: { delay: 5ms }
workload: { rate: 50, reads: 0 }
study: { vary: { preVote/checkQuorum/leaderStickiness: [false/false/false, true/true/true] }, runs: 30 }
steps:
  - when: { leader: agreed }
  - measure
  - cut: { from: leader, to: follower }
  - wait: 10s
