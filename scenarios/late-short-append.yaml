# yaml-language-server: $schema=scenario.schema.json
name: late-short-append
number: 48
title: A delayed AppendEntries stops short of the end of the follower's log
lesson: |
  A follower truncates its log only when there is a conflict, which means that it holds an entry with the same index as the leader's but
  a different term. Then the follower removes its own entry and all later ones (paper, section 5.3). A message that merely ends before
  the follower's log does is not a conflict. It may be an old message that others have overtaken, and the leader may have committed the
  later entries because this follower acknowledged them. This run shows both cases.
narrated: true
model:
  partition: covered
  delay: covered
  reordering: covered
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

steps:
  - campaign: n1
  - when: { commit: { atLeast: 1 } }
  - when: { logs: equal }
  - when: { leader: agreed }
    say: n1 leads term 1. Watch n2's log.
    if: [{ role: { of: n1, is: leader } }, { term: { of: n1, exactly: 1 } }]
  - partition: [[n1, n2], [n3]]
    say: n3 is cut off from n1 and n2, so every commit depends on n2.
  - link: { from: n1, to: n2, oneWay: true, delay: 1s, reorder: 1 }
  - set: { key: choice, value: tea, background: true }
    say: n1 sends "tea" to n2, and the network delays this one message.
  - wait: 1ms
  - link: { from: n1, to: n2, oneWay: true }
  - set: { key: choice, value: milk, timeout: 500ms }
    say: A client writes "milk". A follower reports a gap in its log, and its leader then sends the missing entries again.
  - expect: { copies: { entry: "3", term: 1, exactly: 2 } }
    say: n1 and n2 hold "tea" and "milk", and both are committed. The first message is still in flight.
  - wait: 3s
    stop: late
    ask: The late message is about to arrive. It ends with entry 2, and n2's log ends with entry 3. Should n2 truncate?
    say: No. Entry 2 has the same term in the message and in the log, so nothing conflicts.
  - expect: { safety: holds }
  - expect: { copies: { entry: "3", term: 1, exactly: 2 } }
    within: 0s
    say: n2 has kept "milk". Otherwise a committed entry would be left on one node of three.
  - partition: [[n1], [n2, n3]]
  - set: { key: choice, value: juice, via: n1, timeout: 100ms, outcome: unknown }
    say: Now n1 is cut off from n2 and n3. It appends "juice" as entry 4 of term 1.
  - campaign: n2
  - when: { commit: { of: n2, exactly: 4 } }
  - expect: { copies: { entry: "4", term: 1, exactly: 1 } }
    say: n2 is elected and commits its own entry 4 of term 2. n1 still holds "juice".
  - heal: network
    stop: conflict
    ask: The network is about to heal, and n2 will send entry 4 of term 2 to n1. Should n1 truncate?
    say: Yes. The index is the same and the terms differ. That is a conflict, and the leader's entry wins.
  - expect: { copies: { entry: "4", term: 1, exactly: 0 } }
  - when: { logs: equal }
    say: The "juice" entry is gone. It was never committed.
  - stop: answer
    ask: So when may a follower truncate?
    say: Only when it holds an entry whose term differs from that of the leader's entry at the same index.

expect:
  - value: { key: choice, is: milk, of: all }
  - logs: equal
  - writes: kept
  - safety: holds
  - history: linearizable
off: { broken: always-truncate }
