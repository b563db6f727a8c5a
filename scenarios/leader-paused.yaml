# yaml-language-server: $schema=scenario.schema.json
name: leader-paused
number: 33
title: A leader is frozen, replaced, and continues as if nothing had happened
lesson: |
  A process may stall at any moment for any length of time: a garbage collection, a suspended machine. It continues without knowing that
  time has passed. A leader that does so believes that it leads, and finds answers in its inbox that are long out of date. Its
  messages are refused, because their term is over (paper, section 5.1). What could go wrong is a read that it answers by its lease: the
  lease must count from the moment at which the confirmed message was sent, not from that at which the answer was read, or it would be as
  good as new after any pause (dissertation, section 6.4.1).
model:
  pause: covered
  delay: covered
  partition: covered
group:
  nodes: 3
  options: { electionTimeoutMin: 300ms, electionTimeoutMax: 600ms, checkQuorum: false }
seed: 1

steps:
  - when: { leader: agreed }
    say: Three nodes have a leader.
  - set: { key: choice, value: juice }
    say: The key 'choice' holds juice.
  - pick: { L: leader, rest: others }
    say: L leads.
  - link: { from: rest, to: L, delay: 100ms, oneWay: true }
    say: Messages take 100 ms to reach L, so some answers are always in flight.
  - wait: 500ms
  - get: { key: choice, via: L, consistency: lease, value: juice }
    say: L has a lease and answers at once.
  - pause: L
    say: L is frozen.
  - wait: 150ms
    say: Answers that were in flight have arrived, but L does not read them.
  - isolate: L
    say: L loses its network connection too, so it misses what comes next.
  - expect: { leader: { not: L } }
    say: The others have elected a leader.
  - set: { key: choice, value: milk }
    say: It acknowledges milk. From now on no client may read juice.
  - resume: L
    say: L continues. It reads the answers to what it sent long ago, and believes that it leads.
  - get: { key: choice, via: L, consistency: lease, timeout: 1s, unanswered: true }
    say: Its lease is over by its own clock, which kept running. It asks the others first, and cannot reach them.
  - heal: network
    say: The network is healed. The first answer to L carries the higher term.
  - when: { leader: agreed }
    say: L follows.
  - get: { key: choice, via: L, value: milk }
    say: A read on L returns milk.

expect:
  - logs: equal
  - writes: kept
  - safety: holds
  - history: linearizable
off: { broken: lease-from-receipt }
