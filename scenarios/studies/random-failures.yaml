# yaml-language-server: $schema=../scenario.schema.json
title: Availability when nodes fail at random
lesson: >
  Each node is up 90 % of the time. By the binomial formula, a majority is then up 97.2 % of the time with three nodes, and 99.1 % with
  five. Elections cost a little more.
workload: { rate: 5 }
study: { vary: { nodes: [1, 3, 5] }, runs: 20 }
steps:
  - when: { leader: agreed }
  - measure
  - failures: { mttf: 90s, mttr: 10s }
    for: 20m
