# yaml-language-server: $schema=scenario.schema.json
name: timer-resets
number: 50
title: Four messages reach a follower, and two of them reset its election timer
lesson: |
  A follower resets its election timer when it receives AppendEntries from the leader of its current term, and when it grants a vote (paper,
  section 5.2). Both mean that the group has a leader or may soon have one. A RequestVote that it refuses does not reset the timer, even if
  it brings a higher term, and neither does AppendEntries from an earlier term. Otherwise a node that cannot lead could keep the others from
  ever starting an election. The timeout here is almost exactly one second, so you can tell when each timer was last reset.
narrated: true
model:
  crash: covered
  cut: covered
exact: true
group:
  nodes: 3
  options:
    electionTimeoutMin: 1s
    electionTimeoutMax: 1020ms
    preVote: false
    checkQuorum: false
    leaderStickiness: false
    leases: false

steps:
  - campaign: n1
  - when: { leader: agreed }
    say: n1 leads term 1. The election timeout is one second.
    if: [{ role: { of: n1, is: leader } }, { term: { of: n1, exactly: 1 } }]
  - wait: 3s
  - expect: { term: { exactly: 1 } }
    stop: heartbeat
    ask: Three seconds have passed. Why has no follower started an election?
    say: Each AppendEntries from the current leader resets the timer, even an empty one. currentTerm is still 1.
  - crash: n2
  - set: { key: choice, value: tea }
  - crash: n1
    say: n2 is down and misses the write of "tea". Then n1 crashes, and n3's timer starts to run down.
  - wait: 700ms
  - restart: n2
  - campaign: n2
  - when: { term: { of: n3, exactly: 2 } }
    stop: refused
    ask: After 0.7 s, n2 is back and asks for a vote. n3 adopts term 2 but refuses, because n2 lacks "tea". Is n3's timer reset?
    say: No. A refused vote leaves the timer alone, so it has 0.3 s left.
  - when: { role: { of: n3, is: candidate } }
    within: 350ms
    say: n3 times out one second after it last heard from n1. n2, which cannot win, has not delayed it.
  - when: { leader: n3 }
  - restart: n1
  - when: { logs: equal }
    say: n3 leads term 3, and n1 is back. Now watch n2's timer.
    if: [{ role: { of: n3, is: leader } }, { term: { of: n3, exactly: 3 } }]
  - cut: { from: n3, to: [n1, n2] }
  - cut: { from: n2, to: n1, oneWay: true }
    say: n3 is cut off, so n2's timer runs down. Messages from n2 to n1 are lost too, so no election can succeed.
  - wait: 700ms
  - campaign: n1
  - when: { term: { of: n2, exactly: 4 } }
    stop: granted
    ask: After 0.7 s, n1 asks for a vote, and n2 sets votedFor to n1. Is n2's timer reset?
    say: Yes. A node that grants its vote gives the candidate a whole timeout to win.
  - crash: n1
  - wait: 600ms
  - expect: { role: { of: n2, is: follower } }
    within: 0s
    say: n1 has crashed. n2 has not heard from a leader for 1.3 s but is still waiting, because it voted 0.6 s ago.
  - heal: network
  - cut: { from: n2, to: n3, oneWay: true }
  - expect: { role: { of: n3, is: leader } }
    stop: old-leader
    ask: n3 still acts as the leader of term 3, and its heartbeats reach n2 again. Do they reset n2's timer?
    say: No. n2 is in term 4 and rejects them, so its timer has 0.4 s left.
  - when: { role: { of: n2, is: candidate } }
    within: 450ms
    say: n2 times out one second after its vote, in spite of the heartbeats.
  - heal: network
  - when: { leader: agreed }
  - when: { logs: equal }
    say: The network heals, and the group has one leader again.
  - stop: answer
    ask: So which messages reset the election timer?
    say: AppendEntries from the current leader, and a RequestVote that the node grants.

expect:
  - value: { key: choice, is: tea }
  - logs: equal
  - writes: kept
  - safety: holds
  - history: linearizable
off: { broken: refusal-resets-timer }
