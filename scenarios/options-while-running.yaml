# yaml-language-server: $schema=scenario.schema.json
name: options-while-running
number: 42
title: Timeouts and snapshots change while the group is running, and unsafe changes are refused
lesson: |
  The best timeouts depend on your network and preferences, and Raft is safe with any values (paper, section 5.6), so you can change
  them while the nodes are running. Existing timers continue, and the next ones are drawn from the new range. Each node can also decide
  for itself when to take a snapshot (paper, section 7). Other options are promises that nodes rely on without asking each other. A
  leader that answers reads from a lease counts on every voter to ignore candidates for an election timeout (dissertation, section
  6.4.1). If a voter stopped doing so, clients could get two conflicting answers. Such changes are refused with an explanation. A change
  survives crashes and restarts, and applies to nodes that join later.
narrated: true
model:
  crash: covered
group:
  nodes: 3
  options: { snapshotEntries: 0, snapshotBytes: 0 }
seed: 1
workload: { clients: 3, keys: 4, think: 10ms, reads: 0.3 }

steps:
  - when: { leader: agreed }
    say: Three nodes run with the usual timeouts, and never take a snapshot by themselves.
  - mark: usual
  - expect: { acknowledged: { since: usual, atLeast: 30 } }
    say: The group is working normally.
  - expect: { snapshot: { exactly: 0 } }
    say: There are no snapshots.
  - crash: follower
    as: F
    say: A follower crashes, so it misses the changes that follow.
  - options: { electionTimeoutMin: 1500ms, electionTimeoutMax: 3s, snapshotEntries: 20, snapshotTrailing: 5 }
    say: Election timeouts become ten times as long, and snapshots are due every 20 entries, while clients write.
  - expect: { snapshot: { of: leader, atLeast: 20 } }
    say: The leader has taken a snapshot.
  - options: { leases: false, outcome: refused }
    say: Leases cannot be switched off while nodes are running, because they depend on what voters have promised.
  - options: { heartbeatInterval: 2s, outcome: refused }
    say: A heartbeat interval longer than the election timeout is refused as well, whenever it is asked for.
  - restart: F
    say: The follower restarts from its disk.
  - expect: { snapshot: { of: F, atLeast: 20 } }
    say: It takes snapshots as the others do. The options were changed for the group, not for the nodes that happened to be running.
  - wait: 1s
    say: Timers that were drawn from the old range have run out, and the next ones are drawn from the new one.
  - mark: patient
  - crash: leader
    as: L
    say: The leader crashes.
  - wait: 700ms
    say: With the usual timeouts, the followers would have timed out by now.
  - expect: { elections: { since: patient, exactly: 0 } }
    say: No node starts an election yet. The new timeouts are in force.
    if: { term: { since: patient, exactly: 0 } }
  - expect: { leader: { not: L } }
    say: Eventually another node is elected.
  - options: { electionTimeoutMin: 150ms, electionTimeoutMax: 300ms }
    say: The usual timeouts are restored while the group is running.
  - restart: L
    say: The old leader rejoins as a follower.

expect:
  - leader: agreed
  - logs: equal
  - writes: kept
  - safety: holds
  - history: linearizable
