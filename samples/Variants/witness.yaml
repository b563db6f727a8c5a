title: Does the last node stay out of office?
steps:
  - when: { leader: agreed }
  - wait: 500ms
  - crash: leader
  - wait: 2s
  - expect: { leader: { not: n3 } }
    within: 0
