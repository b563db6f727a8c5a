# yaml-language-server: $schema=scenario.schema.json
name: leader-with-stuck-disk
number: 32
title: The leader's disk stalls, and the leader steps down
lesson: |
  A leader writes its own log while its followers write theirs (dissertation, section 10.2.1), and an entry is committed when a majority
  holds it, whether or not that majority includes the leader. So a leader whose disk stalls can keep sending heartbeats, and can even
  commit using the followers' disks. But it makes nothing durable itself, so one more fault among the others stops the group, and no
  node starts an election while the heartbeats keep coming. Raft does not address this case, but it stays safe because only durable
  copies count. Here a leader whose write hangs for too long (diskStallTimeout) steps down, just like a leader that has lost its
  majority, and starts no election until its disk recovers. It makes no promises in the meantime, because votes and acknowledgements
  wait for the disk.
narrated: true
model:
  slowDisk: covered
group:
  nodes: 3
  options: { diskStallTimeout: 500ms }
seed: 1
workload: { clients: 3, keys: 4, think: 10ms, reads: 0.3 }

steps:
  - when: { leader: agreed }
    say: Three nodes have elected a leader.
  - mark: usual
  - expect: { acknowledged: { since: usual, atLeast: 30 } }
    say: The group is working normally.
  - disk: { node: leader, stall: true }
    as: L
    say: The disk of the leader, L, stalls. L itself keeps running and sends heartbeats.
  - expect: { leader: { not: L } }
    say: When a write has hung for too long, L steps down, and one of the others is elected.
  - mark: led
  - expect: { acknowledged: { since: led, atLeast: 30 } }
    say: The other two are a majority. The group keeps working.
  - expect: { role: { of: L, is: follower } }
    say: L hears from the new leader but cannot acknowledge anything, because nothing it gets is durable.
  - wait: 2s
  - expect: { leader: { not: L } }
    say: Nor does L start an election while its disk is stalled.
    if: { role: { of: L, is: follower } }
  - disk: { node: L, latency: 20ms }
    add: false
    say: The disk recovers, but every write now takes 20 ms longer.
  - expect: { log: { of: L, since: led, atLeast: 30 } }
    say: The pending writes complete, and L is a normal follower.
    if: { role: { of: L, is: follower } }
  - disk: { node: L }
    say: The disk is back to normal.

expect:
  - leader: agreed
  - logs: equal
  - writes: kept
  - safety: holds
  - history: linearizable
off: { options: { diskStallTimeout: 0s } }
