# yaml-language-server: $schema=scenario.schema.json
name: next-and-match-index
number: 51
title: A new leader guesses with nextIndex and counts with matchIndex
lesson: |
  nextIndex is a guess at what to send a follower next. It starts after the end of the leader's log and goes back when the follower
  rejects a message; a wrong guess costs only a round trip. matchIndex is what the follower has confirmed. It starts at 0 and only
  grows, and the leader uses it to decide what is committed (paper, section 5.3). One number cannot do both jobs: an optimistic one
  would commit entries that no follower holds, and a cautious one would send every follower the whole log. figure-7 shows the same
  repair with six followers.
narrated: true
model:
  delay: covered
exact: true
group:
  nodes: 3
  logs:
    n1: [1, 1, 3, 3]
    n2: [1]
    n3: [1, 1, 2, 2]
  # Plain Raft. The timeouts are so long that only the steps start elections.
  options:
    electionTimeoutMin: 30m
    electionTimeoutMax: 1h
    preVote: false
    checkQuorum: false
    leaderStickiness: false
    leases: false
    heartbeatInterval: 500ms

steps:
  - link: { from: n1, to: n2, delay: 10ms }
  - link: { from: n1, to: n3, delay: 15ms }
  - campaign: n1
  - when: { leader: n1 }
    say: n1 is elected with four entries and appends a no-op. n2's log is too short, and n3's ends with conflicting entries.
  - expect: { nextIndex: { of: n2, exactly: 5 } }
  - expect: { nextIndex: { of: n3, exactly: 5 } }
  - expect: { matchIndex: { of: [n2, n3], exactly: 0 } }
    stop: guess
    ask: n1 cannot see the other logs. What does it assume about them, and what does it know?
    say: It assumes that they hold its four entries, so nextIndex is 5. It knows nothing, so matchIndex is 0.
  - expect: { copies: { entry: "4", term: 3, exactly: 1 } }
    stop: count
    ask: Could n1 count copies by nextIndex, and do without matchIndex?
    say: No. According to nextIndex, all three nodes would hold entry 4 of term 3. In fact only n1 does.
  - when: { nextIndex: { of: n2, exactly: 2 } }
  - when: { nextIndex: { of: n3, exactly: 3 } }
  - expect: { matchIndex: { of: [n2, n3], exactly: 0 } }
    stop: rejected
    ask: n2 and n3 have rejected the first AppendEntries. Which variable has changed?
    say: Only nextIndex, which is back at 2 for n2 and at 3 for n3. A rejection confirms nothing, so matchIndex stays 0.
    notes: |
      Figure 2 goes back one entry at a time. These followers send a hint, so the leader skips a gap or a whole term at once.
  - expect: { commit: { exactly: 0 } }
  - when: { matchIndex: { of: n2, exactly: 5 } }
  - expect: { commit: { of: n1, exactly: 5 } }
    stop: accepted
    ask: n2 has accepted entries 2 to 5 and has told n1. What follows from that?
    say: Its matchIndex jumps from 0 to 5. With n1 itself, a majority holds entry 5, so commitIndex is 5.
  - when: { matchIndex: { of: n3, exactly: 5 } }
  - expect: { nextIndex: { of: n3, exactly: 6 } }
    say: n3 has confirmed its repaired log too. The guess is now confirmed, and nextIndex is matchIndex + 1.
  - stop: answer
    ask: So why does a leader need both nextIndex and matchIndex?
    say: nextIndex decides what to send, and may be wrong. matchIndex decides what is committed, and must never be too high.

expect:
  - leader: n1
  - logs: equal
  - writes: kept
  - safety: holds
  - history: linearizable
off: { broken: quorum-too-small }
