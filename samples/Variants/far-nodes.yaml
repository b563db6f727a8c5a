title: Two near nodes and two far ones
group: { nodes: 4 }
network: { regions: [near, near, far, far], delay: 5ms, delays: { near: { far: 40ms } } }
workload: { rate: 20, reads: 0, region: near }
steps:
  - when: { leader: agreed }
  - transfer: n1
  - wait: 500ms
  - measure
  - wait: 2s
