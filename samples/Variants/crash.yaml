title: How long is a group without a leader?
group: { nodes: 5, options: { electionTimeoutMin: 1s, electionTimeoutMax: 2s, heartbeatInterval: 100ms } }
network: { delay: 5ms }
steps:
  - when: { leader: agreed }
  - wait: 1s
  - measure
  - crash: leader
  - when: { leader: agreed }
