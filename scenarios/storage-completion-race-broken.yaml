# yaml-language-server: $schema=scenario.schema.json
name: storage-completion-race-broken
number: 37
title: An entry is committed too early, because a late disk write is counted for it
lesson: |
  This scenario repeats storage-completion-race with a node that credits a completed write to whichever entries are at its indexes by
  then. F acknowledges an entry that is not on its disk, the leader counts three of five and commits, and one crash is enough to leave
  the entry on only a minority. It happens rarely, needs a change of leaders during a slow write, and leaves no trace but a lost write
  (etcd's raft has a test for it; RabbitMQ's implementation had this bug).
narrated: true
model:
  partition: covered
  slowDisk: covered
  cut: covered
  crash: covered
exact: true
rules: { broken: late-completion }
group:
  nodes: 5
  options: { electionTimeoutMin: 1m, electionTimeoutMax: 2m, heartbeatInterval: 20ms, checkQuorum: false }
seed: 1

steps:
  - campaign: { node: n1, forced: true }
    say: Timeouts are so long here that no node starts an election by itself. n1 is told to start one.
  - when: { leader: agreed }
    say: n1 leads term 1.
    if: [{ role: { of: n1, is: leader } }, { term: { of: n1, exactly: 1 } }]
  - pick: { E: n1, F: n2, B: n3, C: n4, D: n5 }
    say: The group has five nodes. Watch F's disk.
  - set: { key: choice, value: juice }
    say: The group is working normally.
  - when: { logs: equal }
    say: Every node has the same log.
  - mark: start
  - partition: [[E, F], [B, C, D]]
    say: E and F are cut off from the others.
  - disk: { node: F, latency: 500ms }
    say: From now on every disk write on F takes half a second.
  - set: { key: choice, value: coffee, via: E, background: true, timeout: 1s }
    say: A client asks E to write "coffee".
  - when: { copies: { entry: start+1, term: 1, exactly: 2 } }
    say: F has received the entry and has begun to write it to disk.
  - set: { key: choice, value: tea, via: E, background: true, timeout: 1s }
    say: Another client asks E to write "tea".
  - when: { copies: { entry: start+2, term: 1, exactly: 2 } }
    say: F has received this entry too, and is waiting for the disk.
  - partition: [[E], [F, B, C, D]]
    say: F is back with the others, and E is alone.
  - campaign: { node: B, forced: true }
    say: B starts an election in term 2.
    if: { term: { of: B, exactly: 2 } }
  - when: { term: { of: F, atLeast: 2 } }
    say: F has seen the new term, and will write it to disk together with "tea".
  - cut: { from: F, to: B }
    say: F and B cannot reach each other for a while.
  - when: { leader: B }
    say: C and D have voted for B.
  - cut: { from: B, to: D }
    say: D is cut off before it gets anything from B. So B and C are only two of five nodes, and need F for a majority.
  - wait: 550ms
    say: 550 ms are enough for F's disk to store "coffee". Its next write has "tea" and the new term together.
  - partition: [[E], [F, B, C], [D]]
    say: F hears from B again.
  - when: { copies: { entry: start+1, term: 2, exactly: 3 } }
    say: F has replaced "coffee" and "tea" with the first entry of term 2. It is waiting for the disk.
  - mark: race
  - wait: 470ms
    say: 470 ms more are enough for that write, but not for the next, which has the new leader's entry.
  - expect: { commit: { of: B, since: race, atLeast: 1 } }
    within: 0s
    say: F has credited the completed write to the new entry, and has acknowledged it.
  - expect: { safety: { violated: committedOnQuorum } }
    within: 0s
    say: B commits an entry that is on only two of five disks.
  - crash: F
    say: F crashes, and the entry may be on B and C only.

expect:
  - safety: { violated: committedOnQuorum }
