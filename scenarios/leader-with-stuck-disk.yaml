# yaml-language-server: $schema=scenario.schema.json
name: leader-with-stuck-disk
number: 32
title: The disk of the leader stalls, and the leader steps down
lesson: |
  A leader writes its own log while its followers write theirs (dissertation, section 10.2.1), and an entry is committed when a
  majority holds it, the leader or not. So a leader whose disk stalls can continue: it sends heartbeats, and with the disks of
  the others it even commits. But it makes nothing durable itself, so one more fault among the others stops the group, and no node
  starts an election while the leader is heard. Raft is safe with that, since nothing counts that is not durable, and says
  nothing about it. Here a leader whose write hangs for too long (diskStallTimeout) steps down, as one does that hears no majority,
  and starts no election until its disk recovers. It has promised nothing meanwhile: votes and acknowledgements
  wait for the disk.
model:
  slowDisk: covered
group:
  nodes: 3
  options: { diskStallTimeout: 500ms }
seed: 1
workload: { clients: 3, keys: 4, think: 10ms, reads: 0.3 }

steps:
  - when: { leader: agreed }
    say: Three nodes have a leader.
  - mark: usual
  - expect: { acknowledged: { since: usual, atLeast: 30 } }
    say: The group works.
  - disk: { node: leader, stall: true }
    as: L
    say: The disk of the leader, L, stalls. L itself keeps running and sends heartbeats.
  - expect: { leader: { not: L } }
    say: When a write has hung for too long L steps down, and one of the others is elected.
  - mark: led
  - expect: { acknowledged: { since: led, atLeast: 30 } }
    say: The two others are a majority. The group continues.
  - expect: { role: { of: L, is: follower } }
    say: L hears the new leader. It can acknowledge nothing, because nothing it gets is durable.
  - wait: 2s
  - expect: { leader: { not: L } }
    say: It does not start an election either while its disk is stalled.
  - disk: { node: L, latency: 20ms }
    add: false
    say: The disk recovers, but every write now takes 20 ms longer.
  - expect: { log: { of: L, since: led, atLeast: 30 } }
    say: The pending writes complete, and L is a normal follower.
  - disk: { node: L }
    say: The disk is back to normal.

expect:
  - leader: agreed
  - logs: equal
  - writes: kept
  - safety: holds
  - history: linearizable
off: { options: { diskStallTimeout: 0s } }
