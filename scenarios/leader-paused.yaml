# yaml-language-server: $schema=scenario.schema.json
name: leader-paused
number: 33
title: A leader is frozen and replaced, then resumes as if nothing had happened
lesson: |
  A process may stall at any moment for any length of time, for example during garbage collection or while its machine is suspended. It
  then resumes without knowing that time has passed. A leader that resumes still believes that it is the leader, and finds answers in
  its inbox that are long out of date. Its messages are refused, because their term is over (paper, section 5.1). The danger lies in
  reads that it answers from its lease. The lease must start when the leader sent its message, not when it read the reply, or any pause
  would renew the lease (dissertation, section 6.4.1).
narrated: true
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
    say: Three nodes have elected a leader.
  - set: { key: choice, value: juice }
    say: The key 'choice' holds "juice".
  - pick: { L: leader, rest: others }
    say: L is the leader.
  - link: { from: rest, to: L, delay: 100ms, oneWay: true }
    say: Messages take 100 ms to reach L, so some answers are always in flight.
  - wait: 500ms
  - get: { key: choice, via: L, consistency: lease, value: juice }
    say: A lease read on L returns "juice". With a lease, a leader need not ask the others.
  - pause: L
    say: L is frozen.
  - wait: 150ms
    say: Answers that were in flight have arrived, but L does not read them.
  - isolate: L
    say: L loses its network connection too, so it misses what comes next.
  - expect: { leader: { not: L } }
    say: The others have elected a leader.
  - set: { key: choice, value: milk }
    say: The new leader acknowledges the write of "milk". From now on no client may read "juice".
  - resume: L
    say: L resumes. It reads the answers to what it sent long ago, and believes that it leads.
    if: { role: { of: L, is: leader } }
  - get: { key: choice, via: L, consistency: lease, timeout: 1s, unanswered: true }
    say: Its clock kept running, so it knows that its lease has expired. It tries to ask the others, but cannot reach them.
  - heal: network
    say: The network is healed. Any answer to L now carries the higher term.
  - when: { leader: agreed }
    say: L is now a follower.
    if: { role: { of: L, is: follower } }
  - get: { key: choice, via: L, value: milk }
    say: A read on L returns "milk".

expect:
  - logs: equal
  - writes: kept
  - safety: holds
  - history: linearizable
off: { broken: lease-from-receipt }
