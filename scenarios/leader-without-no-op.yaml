# yaml-language-server: $schema=scenario.schema.json
name: leader-without-no-op
number: 47
title: A new leader is stuck until its no-op is committed
lesson: |
  A new leader holds every committed entry, but does not know which of its entries those are. It cannot safely find out by counting the
  copies of entries from earlier terms (paper, section 5.4.2). Only an entry of its own term can move its commitIndex, and if no client
  writes, there is none. So it appends an empty one, the no-op (paper, section 8). Here a stalled disk holds the no-op back, which shows
  what a leader without it would be like: it can neither apply an acknowledged write nor answer a read.
narrated: true
model:
  cut: covered
  crash: covered
  slowDisk: covered
exact: true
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
    maxEntriesPerMessage: 1

steps:
  - campaign: n1
  - when: { commit: { atLeast: 1 } }
  - when: { logs: equal }
  - when: { leader: agreed }
    say: n1 leads term 1. Watch commitIndex.
    if: [{ role: { of: n1, is: leader } }, { term: { of: n1, exactly: 1 } }]
  - cut: { from: n1, to: n3 }
  - set: { key: choice, value: tea, background: true }
  - when: { copies: { entry: "2", exactly: 2 } }
  - cut: { from: n1, to: n2, oneWay: true }
    say: A client writes "tea". The entry reaches n2 but not n3, and after that n2 hears nothing more from n1.
  - when: { acknowledged: { exactly: 1 } }
    say: n1 has committed "tea", and has told the client that the write succeeded.
  - crash: n1
  - campaign: n2
    say: n1 crashes, and n2 starts an election.
  - when: { leader: n2 }
  - expect: { commit: { of: n2, exactly: 1 } }
    stop: elected
    ask: n2 leads term 2 and holds "tea". Does it know that "tea" is committed?
    say: No, its commitIndex is 1. It has appended a no-op as entry 3 to find out.
    if: { log: { of: n2, exactly: 3 } }
  - when: { matchIndex: { of: n3, exactly: 2 } }
  - disk: { node: n3, stall: true }
    say: n2 has copied "tea" to n3. Now n3's disk stalls before it stores the no-op, so n2 has to do without one.
  - wait: 200ms
  - expect: { commit: { of: n2, exactly: 1 } }
    stop: count
    ask: n3 still answers heartbeats, and its matchIndex is 2. So n2 knows that a majority holds "tea". May it commit "tea"?
    say: No. The "tea" entry is from term 1, and a leader counts copies only for entries from its own term. Figure 8 shows why.
  - expect: { value: { key: choice, absent: true, of: n2 } }
  - get: { key: choice, via: n2, timeout: 500ms, unanswered: true }
    stop: read
    ask: The client wants to read what it has written. Can n2 answer?
    say: No. n2 has not applied "tea", so its answer would be wrong. Without a no-op, this would last until some client writes.
  - disk: { node: n3 }
    say: n3's disk recovers and stores the no-op.
  - when: { commit: { of: n2, exactly: 3 } }
    say: Entry 3 is from term 2 and on a majority. commitIndex jumps from 1 to 3, which includes the "tea" entry.
  - get: { key: choice, via: n2, value: tea }
    say: Now n2 answers the read.
  - stop: answer
    ask: So why does a new leader append a no-op?
    say: Committing it settles all earlier entries, without waiting for a client to write.

expect:
  - log: { exactly: 3 }
  - logs: equal
  - writes: kept
  - safety: holds
  - history: linearizable
off: { broken: read-before-own-commit }
