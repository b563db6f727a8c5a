# yaml-language-server: $schema=../scenario.schema.json
title: Time to replace a crashed leader, by election timeout
lesson: >
  This study follows figure 16 of the Raft paper. It uses five servers with plain Raft, a round trip of about 15 ms, and a heartbeat at
  half the minimum timeout. Shorter timeouts notice the crash sooner. A narrow range makes servers start together and split the vote.
  For 150 to 155 ms, the paper reports 287 ms, while this study measures several times that. Here a request for votes travels for 5 to
  10 ms, so all timers expire before the first arrives. The paper's 15 ms include a disk write, on a much faster network.
group:
  nodes: 5
  options: { preVote: false, checkQuorum: false, leaderStickiness: false, leases: false }
network: { delay: 5ms, jitter: 5ms }
workload: { clients: 3 }
study:
  vary:
    electionTimeoutMin/electionTimeoutMax/heartbeatInterval:
      [50ms/100ms/25ms, 100ms/200ms/50ms, 150ms/300ms/75ms, 150ms/200ms/75ms, 150ms/155ms/75ms]
  runs: 30
steps:
  - { when: { leader: agreed }, within: 1m }
  - wait: 500ms
  - crash: leader
  - { when: { leader: agreed }, within: 1m }
  - wait: 500ms
