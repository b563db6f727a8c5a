# yaml-language-server: $schema=scenario.schema.json
name: figure-8-unreliable
number: 8
title: Leaders crash again and again while messages are lost, duplicated and delayed (figure 8, unreliable)
lesson: |
  Figure 8 of the paper shows leaders that crash after replicating their entries to only some nodes, while other leaders are elected in
  between. Here that happens many times over: messages are lost, duplicated, or held back for longer than a short election timeout, so
  that acknowledgements and votes of one term arrive in the next, and each leader crashes before much is committed. Every committed
  entry must survive, and all logs must converge once the network heals.
narrated: true
model:
  loss: covered
  duplication: covered
  reordering: covered
  delay: covered
  crash: covered
group:
  nodes: 5
  options: { electionTimeoutMin: 60ms, electionTimeoutMax: 120ms, heartbeatInterval: 15ms, maxEntriesPerMessage: 2 }
seed: 1
workload: { clients: 5, keys: 4, think: 5ms, reads: 0.2, via: any, timeout: 300ms }

steps:
  - when: { leader: any }
    say: Five nodes have elected a leader, and five clients send requests to any node.
  - mark: start
  - link: { from: all, to: all, drop: 0.1, duplicate: 0.1, reorder: 0.4, jitter: 10ms }
    say: One message in ten is lost, and four in ten are delayed by up to 50 ms, nearly an election timeout.
  - when: { leader: any }
    within: 30s
    say: There is a leader.
  - wait: 30ms
    say: The leader gets a moment to replicate its entries.
  - when: { leader: any }
    within: 30s
    crash: leader
    as: L1
    say: The leader crashes.
  - when: { leader: any }
    within: 30s
    say: There is a leader.
  - wait: 40ms
    say: The leader gets a moment to replicate its entries.
  - when: { leader: any }
    within: 30s
    crash: leader
    as: L2
    say: The leader crashes.
  - restart: L1
    say: The previous leader restarts from its disk.
  - when: { leader: any }
    within: 30s
    say: There is a leader.
  - wait: 50ms
    say: The leader gets a moment to replicate its entries.
  - when: { leader: any }
    within: 30s
    crash: leader
    as: L3
    say: The leader crashes.
  - restart: L2
    say: The previous leader restarts from its disk.
  - when: { leader: any }
    within: 30s
    say: There is a leader.
  - wait: 60ms
    say: The leader gets a moment to replicate its entries.
  - when: { leader: any }
    within: 30s
    crash: leader
    as: L4
    say: The leader crashes.
  - restart: L3
    say: The previous leader restarts from its disk.
  - when: { leader: any }
    within: 30s
    say: There is a leader.
  - wait: 70ms
    say: The leader gets a moment to replicate its entries.
  - when: { leader: any }
    within: 30s
    crash: leader
    as: L5
    say: The leader crashes.
  - restart: L4
    say: The previous leader restarts from its disk.
  - when: { leader: any }
    within: 30s
    say: There is a leader.
  - wait: 80ms
    say: The leader gets a moment to replicate its entries.
  - when: { leader: any }
    within: 30s
    crash: leader
    as: L6
    say: The leader crashes.
  - restart: L5
    say: The previous leader restarts from its disk.
  - restart: L6
    say: All five nodes are running.
  - heal: network
    say: From now on every message arrives once, in order.
  - when: { leader: agreed }
    say: The nodes agree on a leader.
  - mark: whole
  - expect: { acknowledged: { since: whole, atLeast: 50 } }
    say: Writes continue.
  - expect: { term: { since: start, atLeast: 3 } }
    say: The group has gone through at least three more terms.

expect:
  - leader: agreed
  - logs: equal
    say: The logs finally match.
  - writes: kept
  - safety: holds
  - history: linearizable
off: { broken: always-truncate }
