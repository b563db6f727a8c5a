# yaml-language-server: $schema=scenario.schema.json
name: figure-8-broken
number: 7
title: A committed entry is overwritten, because the rule of figure 8 is broken
lesson: |
  This scenario repeats figure-8 with nodes that treat an entry as committed as soon as a majority holds it, whatever its term. It seems
  harmless: how could an entry on a majority be lost? n5 shows how. Its last entry is from a later term than those of the others, so two
  nodes can elect it even though one of them holds the entry. It then makes the other logs match its own, overwriting an entry that was
  already committed and applied. Leader Completeness, from which everything else in Raft follows, does not hold any more (paper,
  sections 5.4.2 and 5.4.3).
narrated: true
model:
  partition: covered
  crash: covered
  cut: covered
exact: true
rules: { broken: commit-earlier-term }
group:
  nodes: 5
  options: { electionTimeoutMin: 1m, electionTimeoutMax: 2m, heartbeatInterval: 20ms, maxEntriesPerMessage: 1, checkQuorum: false }
seed: 1

steps:
  # Timeouts are so long that no node stands for election by itself.
  - campaign: { node: n1, forced: true }
  - when: { leader: agreed }
    say: Five nodes have elected n1. They have a bug that makes a leader count copies of entries from any term.
    if: { leader: n1 }
  - set: { key: choice, value: juice }
  - when: { logs: equal }
    say: A client has written "juice". All five logs are equal, and all entries are committed.
  - mark: a
  - partition: [[n1, n2], [n3, n4, n5]]
    say: n1 and n2 are cut off from n3, n4 and n5.
  - set: { key: choice, value: tea, via: n1, background: true, timeout: 1s }
    say: (a) A client asks n1 to write "tea".
  - when: { copies: { entry: a+1, term: 1, exactly: 2 } }
    say: The "tea" entry is on n1 and n2.
  - wait: 10ms
  - crash: n1
  - campaign: { node: n5, forced: true }
    say: (b) n1 crashes, and n5 starts an election in term 2.
    if: { term: { of: n5, exactly: 2 } }
  - when: { leader: n5 }
    say: n5 leads term 2. It has appended an entry of its own, at the index where n1 has "tea".
    if: { term: { of: n5, exactly: 2 } }
  - isolate: n5
    add: false
  - wait: 10ms
  - crash: n5
    say: n5 is cut off and crashes, before any other node gets that entry.
  - heal: network
  - restart: n1
    say: n1 restarts, with "tea" on its disk.
  # In term 2 n3 and n4 have voted already, so the second election is the one that counts.
  - campaign: { node: n1, forced: true }
  - campaign: { node: n1, forced: true }
  - when: { leader: n1 }
    say: n1 is elected in term 3, and continues to copy "tea" to the others.
    if: { term: { of: n1, exactly: 3 } }
  - cut: { from: n1, to: n4 }
  - when: { copies: { entry: a+1, term: 1, exactly: 3 } }
    say: The "tea" entry is on n1, n2 and n3. Three of five are a majority.
  # n3 does not get the next entry, which is of term 3. What n3 says about tea still reaches n1.
  - cut: { from: n1, to: n3, oneWay: true }
  - wait: 20ms
  - expect: { commit: { of: n1, exactly: 3 } }
    within: 0s
    stop: c
    ask: The "tea" entry is on n1, n2 and n3. A bug makes the nodes count copies from any term. What will n1 tell the client?
    say: n1 counts three copies, and treats "tea" as committed, although "tea" is from an earlier term. That is the mistake.
  - get: { key: choice, via: n1, consistency: stale, value: tea }
    say: n1 has applied the "tea" entry, and a client reads that value.
  - isolate: n1
  - crash: n1
  - crash: n2
  - restart: n5
    say: n1 and n2 crash, and n5 restarts. Its last entry is from term 2.
  - heal: network
  # In term 3 n3 and n4 have voted for n1.
  - campaign: { node: n5, forced: true }
  - campaign: { node: n5, forced: true }
    stop: d
    ask: n1 and n2 are down, and a client has read "tea". Can n5, which lacks "tea", still win an election?
    say: (d) Yes. The last entry on n5 is from term 2, and those on n3 and n4 are from term 1. So they may vote for n5.
  - when: { leader: n5 }
    say: n5 leads term 4, and does not hold "tea".
    if: { term: { of: n5, exactly: 4 } }
  - expect: { safety: { violated: leaderCompleteness } }
    stop: promise
    ask: n5 leads, and lacks an entry that was treated as committed. Which of Raft's guarantees is broken?
    say: A leader that lacks a committed entry breaks one of Raft's guarantees.
  - expect: { safety: { violated: committedOnQuorum } }
    say: n5 replaces "tea" on n3, and commits its own entry there.
  - restart: [n1, n2]
    say: n1 and n2 restart.

expect:
  - logs: equal
  - value: { key: choice, is: juice, of: all }
    say: The "tea" entry that n1 had committed and applied is gone from every log.
  - safety: { violated: leaderCompleteness }
  - safety: { violated: committedOnQuorum }
