# yaml-language-server: $schema=scenario.schema.json
name: unsynced-suffix-lost
number: 30
title: A crash loses unsynced data, but nothing that was acknowledged
lesson: |
  A process may crash between writing data and knowing that it is on the disk. Any amount of the unsynced data may survive: all,
  nothing, or a part that ends in the middle of a record. None of it was acknowledged, because votes and acknowledgements are sent only
  after the data behind them is durable (paper, figure 2: before responding to RPCs). So a node can safely discard a torn record at the
  end of its log when it starts. Here the disks of the followers are slow, so that many writes are in flight, and the whole group loses
  power. One follower loses all its unsynced data, and the other finds a torn record. Every acknowledged write survives. A node that
  acknowledges before the sync (known bug 4) loses writes here.
narrated: true
model:
  crash: covered
  slowDisk: covered
  unsyncedLoss: covered
worlds: [simulated]
group:
  nodes: 3
seed: 1
workload: { clients: 4, keys: 4, think: 2ms, reads: 0.1 }

steps:
  - when: { leader: agreed }
    say: Three nodes have elected a leader.
  - pick: { L: leader, F: follower, T: follower }
    say: The leader is called L, and the others are F and T.
  - disk: { node: L, latency: 30ms, unsynced: everything }
    say: Every disk write on L takes 30 ms longer, and a crash will lose all unsynced writes.
  - disk: { node: F, latency: 30ms, unsynced: everything }
    say: The same goes for F.
  - disk: { node: T, latency: 30ms, unsynced: torn }
    say: On T a crash will leave a record half written.
  - mark: load
  - expect: { acknowledged: { since: load, atLeast: 40 } }
    say: Writes are acknowledged when two disks have them.
  - crash: all
    say: The power fails.
  - restart: all
    say: The power is back, and every node starts with what its disk holds.
  - expect: { leader: agreed }
    say: They elect a leader.
  - mark: again
  - expect: { acknowledged: { since: again, atLeast: 40 } }
    say: Writes continue.
  - crash: all
    say: The power fails again, at a different moment.
  - restart: all
    say: The power is back.
  - expect: { leader: agreed }
    say: There is a leader again.

expect:
  - logs: equal
  - writes: kept
  - safety: holds
  - history: linearizable
