# yaml-language-server: $schema=scenario.schema.json
name: storage-completion-race
number: 37
title: A write completes after its entries have been replaced
lesson: |
  A node that does not wait for its disk must track which write has completed. F starts writing entries from term 1, but a new leader
  replaces them before the disk has finished. The disk then reports that the original writes are done. The same index now holds a
  different entry, which is not on disk yet. A node that remembers only 'durable up to this index' acknowledges it now, and the leader
  counts a copy that a crash would take away (an ABA problem; dissertation, section 10.2.1 for writing in parallel). A completed write
  counts only for the entries it contained, and only if they are still in the log. storage-completion-race-broken shows the mistake.
narrated: true
model:
  partition: covered
  slowDisk: covered
  cut: covered
exact: true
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
  - expect: { commit: { of: B, since: race, exactly: 0 } }
    within: 0s
    say: F has acknowledged nothing. B and C alone are not a majority.
  - expect: { commit: { of: B, since: race, atLeast: 1 } }
    within: 2s
    say: The second write is done, F acknowledges, and the entry is committed.
  - disk: { node: F }
    say: The disk is back to normal speed.
  - heal: network
    say: The network is healed.

expect:
  - leader: agreed
  - logs: equal
  - value: { key: choice, is: juice, of: all }
    say: Neither "coffee" nor "tea" was ever committed.
  - writes: kept
  - safety: holds
  - history: linearizable
off: { broken: late-completion }
