# yaml-language-server: $schema=scenario.schema.json
name: snapshot-interrupted
number: 25
title: The leader crashes while sending a snapshot
lesson: |
  A snapshot is too large for one message, so it is sent in pieces (paper, section 7). A follower cannot use the snapshot until it has
  every piece. If the leader crashes partway through, the next leader starts over with its own snapshot, which may end at a different
  index. Pieces of different snapshots are never combined. The follower's state jumps once, from what it had to the end of the snapshot,
  and never back.
narrated: true
model:
  crash: covered
group:
  nodes: 3
  options: { snapshotEntries: 0, snapshotTrailing: 0, snapshotChunkBytes: 64, snapshotBytesPerSecond: 400 }
seed: 1
workload: { clients: 3, keys: 8, think: 10ms, reads: 0.3, timeout: 1s }

steps:
  - when: { leader: agreed }
    say: Three nodes have elected a leader. Snapshots are sent slowly, at 400 bytes per second.
  - crash: follower
    as: F
    say: A follower's process crashes.
  - mark: away
  - expect: { acknowledged: { since: away, atLeast: 200 } }
    say: The other two nodes keep working.
  - set: { key: choice, value: juice }
    say: F misses one more write.
  - snapshot: all
    say: Both take a snapshot, and remove the entries.
  - expect: { snapshot: { of: leader, atLeast: 200 } }
    say: The leader's snapshot covers everything that was applied.
  - wait: 200ms
    say: The other node gets time to write its snapshot too.
  - restart: F
    say: F comes back and needs the snapshot.
  - wait: 400ms
  - expect: { snapshot: { of: F, exactly: 0 } }
    within: 0s
    say: F has no snapshot yet. It cannot use the pieces of an incomplete one.
  - mark: half
  - crash: leader
    as: L
    say: The leader crashes in the middle of the transfer.
  - expect: { leader: { not: L } }
    say: The remaining node is elected with F's vote.
  - expect: { snapshot: { of: F, exactly: 0 } }
    within: 0s
    say: F has nothing yet. The new leader begins with the first piece of its own snapshot.
  - expect: { snapshot: { of: F, atLeast: 200 } }
    within: 30s
    say: F has the whole snapshot.
  - expect: { value: { key: choice, is: juice, of: F } }
    say: The snapshot includes the writes that F missed.
  - restart: L
    say: The old leader rejoins as a follower.

expect:
  - leader: agreed
  - logs: equal
  - value: { key: choice, is: juice, of: all }
  - writes: kept
  - safety: holds
  - history: linearizable
off: { options: { snapshotBytesPerSecond: 0 } }
