# yaml-language-server: $schema=../scenario.schema.json
title: Latency by the clients' region and the consistency of reads
lesson: >
  The leader is in the US. A write or a linearizable read travels to the leader, and from there to the nearest majority. A lease saves
  the second round trip, and a stale read stays in the client's region.
group: { options: { electionTimeoutMin: 1s, electionTimeoutMax: 2s, heartbeatInterval: 100ms } }
network:
  delay: 1ms
  regions: [us, eu, asia]
  delays: { us: { eu: 40ms, asia: 80ms }, eu: { asia: 110ms } }
workload: { rate: 100, reads: 50%, region: us }
study: { vary: { region: [us, eu, asia], consistency: [linearizable, lease, stale] }, runs: 6 }
steps:
  - when: { leader: agreed }
  - transfer: n1
  - measure
  - wait: 3s
