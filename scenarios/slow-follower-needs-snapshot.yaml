# yaml-language-server: $schema=scenario.schema.json
name: slow-follower-needs-snapshot
number: 24
title: A follower returns after the entries it needs are gone
lesson: |
  A log cannot grow forever. Each node saves its state and removes the entries that this snapshot covers (paper, section 7). A follower
  that has been away for a long time may then need an entry that the leader does not have any more, and gets the snapshot instead. The
  snapshot arrives in pieces, alongside the heartbeats, and takes effect only when it is complete. The follower then receives the later
  entries.
narrated: true
model:
  crash: covered
group:
  nodes: 3
  options: { snapshotEntries: 0, snapshotTrailing: 0, snapshotChunkBytes: 64 }
seed: 1
workload: { clients: 3, keys: 4, think: 10ms, reads: 0.3 }

steps:
  - when: { leader: agreed }
    say: Three nodes have elected a leader. They take snapshots only when they are told to.
  - crash: follower
    as: F
    stop: crash
    ask: A follower is about to crash, and clients keep writing. What will it lack when it comes back?
    say: F, a follower, crashes.
  - mark: away
  - expect: { acknowledged: { since: away, atLeast: 100 } }
    say: The other two form a majority and keep working.
  - set: { key: choice, value: juice }
    say: F misses one more write.
  - snapshot: all
    stop: snapshot
    ask: A log cannot grow forever. What can the two nodes do with old entries?
    say: Both nodes take a snapshot, and drop all entries that they have applied.
  - expect: { snapshot: { of: leader, atLeast: 100 } }
    say: The snapshot covers everything that was applied.
  - wait: 100ms
  - restart: F
    stop: return
    ask: F is about to come back, and the entries that it needs are gone. What can the leader send?
    say: F restarts. The entry that it needs next is no longer in the leader's log.
  - expect: { snapshot: { of: F, atLeast: 100 } }
    say: The leader sends its snapshot, in pieces of 64 bytes.
  - expect: { value: { key: choice, is: juice, of: F } }
    say: F has what was written while it was away.
  - mark: back
  - expect: { commit: { of: F, since: back, atLeast: 20 } }
    say: From now on F gets entries like the others.

expect:
  - leader: agreed
  - logs: equal
  - value: { key: choice, is: juice, of: all }
    say: That includes writes whose entries were compacted.
  - writes: kept
  - safety: holds
  - history: linearizable
off: { options: { snapshotTrailing: 100000 } }
