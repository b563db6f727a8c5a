# yaml-language-server: $schema=scenario.schema.json
name: lying-fsync
number: 30
title: Disks acknowledge what they have not synced, and an acknowledged write is lost
lesson: |
  Raft counts on what a disk has acknowledged. A disk that lies acknowledges what is only in its cache, and loses it when the power
  fails. One such disk means one faulty node. Raft is designed for nodes that stop, not for nodes that forget what they have promised,
  but if the others hold the entry, the loss goes unnoticed. If a majority of the disks lie, an entry can be committed without being on
  any disk, and it is lost when those nodes crash. The group continues as if nothing had happened: it has a leader, its logs are equal,
  and a linearizable read answers with the previous value. Raft cannot prevent this, because it has to trust its disks. The scenario
  expects this data loss.
narrated: true
model:
  crash: covered
  partition: covered
  lyingDisk: beyond
  unsyncedLoss: covered
worlds: [simulated]
group:
  nodes: 3
seed: 1

steps:
  - when: { leader: agreed }
    say: Three nodes have elected a leader.
  - set: { key: choice, value: tea }
    say: A write is acknowledged, and the disks have really stored it.
  - expect: { value: { key: choice, is: tea, of: all } }
    say: All three nodes have it.
  - pick: { L: leader, F: follower, T: follower }
    say: The leader is called L, and the others are F and T.
  - disk: { node: L, lie: true, unsynced: everything }
    say: From now on L's disk acknowledges what it has not synced.
  - disk: { node: F, lie: true, unsynced: everything }
    say: F's disk does the same. Two of three are a majority.
  - isolate: T
    say: T, whose disk is honest, is cut off.
  - set: { key: choice, value: juice }
    say: A write is acknowledged. L and F have said that they hold it.
  - get: { key: choice, value: juice }
    say: A linearizable read sees it.
  - crash: [L, F]
    say: Both nodes lose power.
  - restart: [L, F]
    say: The power is back. Their disks hold only what was synced, which does not include "juice".
  - heal: network
    say: T is reachable again. It never received the "juice" entry.
  - expect: { leader: agreed }
    say: The nodes elect a leader as usual.
  - set: { key: size, value: 1 }
    say: The group commits entries as usual.
  - get: { key: choice, stale: true }
    say: A linearizable read misses "juice". The acknowledged write is lost, and no node knows that it ever existed.
  - expect: { value: { key: choice, is: tea } }
    say: The write stays lost.

expect:
  - leader: agreed
  - logs: equal
    say: The logs are equal. The write is missing from all of them.
