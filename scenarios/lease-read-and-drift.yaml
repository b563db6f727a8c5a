# yaml-language-server: $schema=scenario.schema.json
name: lease-read-and-drift
number: 5
title: A leader whose clock is too slow trusts its lease for too long
lesson: |
  A leader that knows that no other node can be elected yet may answer reads from its own state, without asking another node
  (dissertation, section 6.4.1). It relies on timing alone, because a node that acknowledged its last round of messages will not vote
  until an election timeout has passed. So the lease lasts for that timeout, measured on the leader's clock, divided by a bound on how
  much clocks differ (leaseDriftBound). If a clock drifts more than that, the promise expires before the lease does. The others then
  elect a new leader and acknowledge a new value, while the old leader still returns the previous one. Leases are the only part of Raft
  whose safety depends on clocks. A ReadIndex read asks a majority, so it is not affected, and neither are the logs.
narrated: true
model:
  partition: covered
  wrongClock: beyond
group:
  nodes: 3
  options: { electionTimeoutMin: 1s, electionTimeoutMax: 2s }
seed: 1

steps:
  - when: { leader: agreed }
    say: Three nodes have elected a leader.
  - set: { key: choice, value: juice }
    say: The key 'choice' holds "juice".
  - get: { key: choice, consistency: lease, value: juice }
    say: A lease read returns "juice", which is correct.
  - clock: { node: leader, drift: -0.9 }
    as: L
    stop: clock
    ask: The leader's clock is about to run too slowly. Which reads depend on that clock?
    say: From now on the clock of the leader, L, runs at a tenth of normal speed. Leases allow for a drift of only 10 %.
  - wait: 2s
    say: L still leads. Its heartbeats are infrequent, but still arrive in time to prevent an election and renew the lease.
    if: { leader: L }
  - isolate: L
    stop: cut
    ask: L is about to be cut off. How long will it believe that its lease is good?
    say: L is cut off.
  - expect: { leader: { not: L } }
    say: The lease expires on the other nodes, and they elect a leader.
  - set: { key: choice, value: milk }
    say: The new leader writes "milk". Once it has answered, no client may read "juice".
  - get: { key: choice, via: L, consistency: lease, stale: true }
    stop: stale
    ask: A client asks L for a lease read. What will it get?
    say: According to L's clock, its lease is still valid. It returns "juice", which is now out of date.
  - get: { key: choice, via: L, timeout: 1s, unanswered: true }
    stop: safe
    ask: The client asks again, for a linearizable read without a lease. What will it get?
    say: Now L has to ask a majority first. It gets no answer and gives none, however slow its clock is.
  - clock: { node: L }
    say: The clock runs at normal speed again.
  - heal: network
    say: The network is healed.
  - when: { leader: agreed }
    say: L is now a follower.
    if: { role: { of: L, is: follower } }
  - get: { key: choice, via: L, value: milk }
    say: A read on L returns "milk".

expect:
  - logs: equal
  - writes: kept
  - safety: holds
off: { options: { leases: false } }
