# yaml-language-server: $schema=scenario.schema.json
name: all-restart
number: 46
title: All nodes restart and rediscover what is committed
lesson: |
  A node stores currentTerm, votedFor and its log, because it has made promises about them. It need not store commitIndex, which only
  records what it knows about the logs. A committed entry is on a majority of the disks, so every later leader holds it (paper, section
  5.4.1). As soon as that leader commits one entry of its own term, it knows that all earlier entries are committed, and tells the
  followers. A commitIndex that is too low delays the state machine briefly, but no data is lost.
narrated: true
model:
  crash: covered
group:
  nodes: 3
  # Plain Raft. The timeouts are so long that only the steps start elections.
  options:
    electionTimeoutMin: 30m
    electionTimeoutMax: 1h
    preVote: false
    checkQuorum: false
    leaderStickiness: false
    leases: false

steps:
  - campaign: n1
  - when: { leader: agreed }
    say: n1 leads term 1. Watch commitIndex and lastApplied.
    if: [{ role: { of: n1, is: leader } }, { term: { of: n1, exactly: 1 } }]
  - set: { key: choice, value: tea }
  - when: { logs: equal }
  - expect: { commit: { exactly: 2 } }
    say: A client has written "tea" as entry 2. commitIndex is 2 on all three nodes.
  - crash: all
    stop: crash
    ask: The power is about to fail on all three nodes. What will they remember?
    say: "n1, n2 and n3 keep only what is on their disks: currentTerm, votedFor and the log."
  - restart: all
  - expect: { term: { exactly: 1 } }
  - expect: { applied: { exactly: 0 } }
  - expect: { commit: { exactly: 0 } }
    say: n1, n2 and n3 have restarted. commitIndex and lastApplied are 0, and the state machines are empty.
  - expect: { value: { key: choice, absent: true, of: all } }
  - expect: { copies: { entry: "2", term: 1, exactly: 3 } }
    stop: forgotten
    ask: No node knows that "tea" was committed. Can "tea" be lost now?
    say: No. The "tea" entry is still in the logs, and a node votes only for a log that is at least as up to date as its own.
  - campaign: n2
    stop: election
    ask: n2 is about to be elected. How will it find out what is committed?
    say: n2 will append an entry of its own term and count the copies of that entry.
  - when: { commit: { of: n2, exactly: 3 } }
    say: A majority holds entry 3, so n2's commitIndex jumps from 0 to 3. That includes the "tea" entry.
  - when: { logs: equal }
    say: AppendEntries has carried the new commitIndex to n1 and n3, which apply their logs from the start.
  - stop: answer
    ask: So why is commitIndex not stored?
    say: The next leader can work it out from the logs. Storing it would cost disk writes and add no safety.

expect:
  - value: { key: choice, is: tea, of: all }
  - logs: equal
  - writes: kept
  - safety: holds
  - history: linearizable
