title: Who leads after a failover?
group: { nodes: 5 }
steps:
  - when: { leader: agreed }
  - transfer: n5
  - expect: { logs: equal }
  - measure
  - crash: n5
  - when: { leader: agreed }
  - expect: { leader: n1 }
    within: 0
