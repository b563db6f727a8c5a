# yaml-language-server: $schema=scenario.schema.json
name: one-write-slowly
number: 49
title: One write, from the leader's log to every state machine
lesson: |
  An entry is replicated on a node when it is in that node's log; it can still be overwritten. It is committed when the leader that
  created it has replicated it on a majority; from then on it is permanent. The leader learns this from the replies and raises
  commitIndex, and followers learn it from a later AppendEntries. An entry is applied on a node when that node's state machine has
  executed it, which lastApplied records (paper, section 5.3). Here the network holds every message back until a step releases it.
narrated: true
model:
  clog: covered
group:
  nodes: 5
  # Plain Raft. The timeouts are so long that only the steps start elections.
  options:
    electionTimeoutMin: 30m
    electionTimeoutMax: 1h
    preVote: false
    checkQuorum: false
    leaderStickiness: false
    leases: false
    heartbeatInterval: 200ms

steps:
  - campaign: n1
  - when: { commit: { atLeast: 1 } }
  - when: { logs: equal }
  - when: { leader: agreed }
    say: n1 leads term 1. Watch the logs, commitIndex and lastApplied.
    if: [{ role: { of: n1, is: leader } }, { term: { of: n1, exactly: 1 } }]
  - clog: { from: n1, to: [n2, n3, n4, n5] }
    say: Messages between n1 and n2, n3, n4 and n5 now wait until a step releases them.
  - set: { key: choice, value: tea, via: n1, background: true, timeout: 10m }
  - when: { copies: { entry: "2", exactly: 1 } }
    say: A client writes "tea", and n1 appends it to its log as entry 2.
  - release: { from: n1, to: n2 }
  - when: { matchIndex: { of: n2, exactly: 2 } }
  - clog: { from: n1, to: n2 }
  - expect: { commit: { exactly: 1 } }
    stop: replicated
    ask: n2 has stored "tea" and has told n1. Is "tea" committed?
    say: No, it is only replicated. Two of five nodes are not a majority, so commitIndex stays 1.
  - release: { from: n1, to: n3, oneWay: true }
  - when: { copies: { entry: "2", exactly: 3 } }
  - clog: { from: n1, to: n3, oneWay: true }
  - wait: 100ms
  - expect: { commit: { exactly: 1 } }
    stop: committed
    ask: n3 has stored "tea" too, but its reply has not reached n1. Is "tea" committed?
    say: Yes, its leader has replicated it on a majority. But no node knows that yet, so commitIndex is still 1 everywhere.
  - expect: { acknowledged: { exactly: 0 } }
  - release: { from: n3, to: n1, oneWay: true }
    say: n3's reply travels to n1.
  - when: { acknowledged: { exactly: 1 } }
  - expect: { applied: { of: n1, exactly: 2 } }
    say: n1 counts three copies and raises commitIndex to 2. It applies "tea", so lastApplied is 2, and answers the client.
  - expect: { applied: { of: [n2, n3, n4, n5], exactly: 1 } }
  - expect: { value: { key: choice, absent: true, of: [n2, n3] } }
    stop: applied
    ask: The "tea" entry is committed, and n2 and n3 have it in their logs. Do their state machines have it?
    say: No. A node applies entries only up to its own commitIndex, and theirs is still 1.
  - heal: network
    say: All messages flow again. AppendEntries carries the leader's commitIndex to the followers.
  - when: { logs: equal }
    say: Every node knows that "tea" is committed, and applies it.
  - stop: answer
    ask: So how do replicated, committed and applied differ?
    say: Replicated means in a node's log. Committed means permanent for the whole group. Applied means executed by a node's state machine.

expect:
  - value: { key: choice, is: tea, of: all }
  - logs: equal
  - writes: kept
  - safety: holds
  - history: linearizable
off: { broken: quorum-too-small }
