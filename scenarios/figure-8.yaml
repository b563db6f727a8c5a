# yaml-language-server: $schema=scenario.schema.json
name: figure-8
number: 7
title: An entry of an earlier term is on a majority and is not committed (figure 8 of the paper)
lesson: |
  A leader may not treat an entry of an earlier term as committed just because a majority holds it: figure 8 of the paper shows how such
  an entry can still be overwritten. n1 appends tea and reaches n2 only. n5 is elected without them, appends an entry at the same index,
  and crashes. n1 comes back, is elected again, and copies tea to a third node. Now tea is on a majority, but n5, if it is elected, will
  replace it, and it can be elected, because its last entry is from a later term. So a leader counts copies only for entries from its
  own term, and committing one of those also commits everything before it (paper, section 5.4.2). Here n1 waits, and no client is told
  that tea was written. figure-8-broken shows what happens without this rule. The paper calls the nodes S1 to S5.
model:
  partition: covered
  crash: covered
  cut: covered
exact: true
group:
  nodes: 5
  options: { electionTimeoutMin: 1m, electionTimeoutMax: 2m, heartbeatInterval: 20ms, maxEntriesPerMessage: 1, checkQuorum: false }
seed: 1

steps:
  # Timeouts are so long that no node stands for election by itself.
  - campaign: { node: n1, forced: true }
  - when: { leader: agreed }
    say: Five nodes have elected n1. Watch the logs.
  - set: { key: choice, value: juice }
  - when: { logs: equal }
    say: A client has written "juice". All five logs are equal, and all entries are committed.
  - mark: a
  - partition: [[n1, n2], [n3, n4, n5]]
    say: n1 and n2 are cut off from n3, n4 and n5.
  - set: { key: choice, value: tea, via: n1, background: true, timeout: 1s }
    stop: a
    ask: n1 leads, and reaches n2 only. A client asks it to write "tea". Can "tea" be committed?
    say: (a) n1 appends "tea" to its log and sends it to n2.
    notes: |
      Let people count. Two of five nodes can have the entry, and three are a majority. So the client gets no answer.
      The whole figure is about the fate of this one entry.
  - when: { copies: { entry: a+1, term: 1, exactly: 2 } }
    say: The "tea" entry is on n1 and n2. Two of five are not a majority, so "tea" is not committed.
  - wait: 10ms
  - crash: n1
  - campaign: { node: n5, forced: true }
    stop: b
    ask: n1 is down. n3, n4 and n5 never received the "tea" entry. Can n5 be elected?
    say: (b) n5 starts an election in term 2.
    notes: |
      Yes. The logs of n3, n4 and n5 are equal, and three votes of five are enough.
      Raft promises nothing for tea, because tea was not on a majority.
  - when: { leader: n5 }
    say: n5 leads term 2. It has appended an entry of its own, at the index where n1 has "tea".
  - isolate: n5
    add: false
  - wait: 10ms
  - crash: n5
    say: n5 is cut off and crashes, before any other node gets that entry.
  - heal: network
  - restart: n1
    say: n1 restarts with "tea" on its disk. The commit index is not stored, so n1 no longer knows that "juice" is committed.
  # In term 2 n3 and n4 have voted already, so the second election is the one that counts.
  - campaign: { node: n1, forced: true }
  - campaign: { node: n1, forced: true }
  - when: { leader: n1 }
    say: n1 is elected in term 3, and continues to copy "tea" to the others.
  - cut: { from: n1, to: n4 }
  - when: { copies: { entry: a+1, term: 1, exactly: 3 } }
    say: The "tea" entry is on n1, n2 and n3. Three of five are a majority.
  # n3 does not get the next entry, which is of term 3. What n3 says about tea still reaches n1.
  - cut: { from: n1, to: n3, oneWay: true }
  - wait: 20ms
  - expect: { commit: { of: n1, atMost: 2 } }
    within: 0s
    stop: c
    ask: The "tea" entry is on n1, n2 and n3, and n1 knows it. Is "tea" committed?
    say: (c) No. The "tea" entry is from term 1, and n1 leads term 3. A leader counts copies only for entries from its own term.
    notes: |
      This is the point of the figure. Most people say yes, because three of five nodes hold tea.
      Ask what would happen if n1 told the client that tea is written, and crashed. The next stop shows it.
      Juice is dashed on n1, too. n1 lost its commit index in the crash, and has committed nothing in term 3 yet.
      The rule is in section 5.4.2 of the paper.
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
    ask: n3 has "tea", but n4 and n5 do not. Can n5 still win an election, and replace "tea"?
    say: (d) Yes. The last entry on n5 is from term 2, and those on n3 and n4 are from term 1. So they vote for n5 in term 4.
    notes: |
      Compare the last entries in the logs. A voter refuses a candidate only if its own log is more up to date.
      The last term decides, and the length counts only if the last terms are equal.
  - when: { leader: n5 }
  - expect: { copies: { entry: a+1, term: 1, exactly: 2 } }
  - when: { copies: { entry: a+1, term: 1, exactly: 2 } }
    say: n5 has replaced "tea" on n3, although "tea" was on a majority.
  - when: { commit: { of: n5, since: a, atLeast: 2 } }
    say: n5 has an entry of its own term on a majority. That entry is committed, and with it all entries before it.
  - restart: [n1, n2]
  # In term 4 n3 and n4 have voted for n5.
  - campaign: { node: n1, forced: true }
  - campaign: { node: n1, forced: true }
    stop: e
    ask: n1 and n2 are running again, and still have "tea". Can n1 win once more, and bring "tea" back?
    say: (e) No. The last entry on n1 is from term 3, and those on n3, n4 and n5 are from term 4. Only n2 will vote for n1.
    notes: |
      In the paper, part (e) shows n1 with an entry of its own term on a majority. Here n5 has one, and the rule is the same.
      A node that lacks that entry cannot be elected any more, because a majority has a log that is more up to date.
  - wait: 10ms
  - expect: { leader: none }
    within: 0s
    say: n1 is not elected. The committed entries are safe.
  - campaign: { node: n5, forced: true }
  - expect: { logs: equal }
    say: n5 is elected once more, and makes all logs equal. The "tea" entry is gone everywhere.

expect:
  - value: { key: choice, is: juice, of: all }
    say: No client was ever told that "tea" was written, so no promise was broken.
  - leader: agreed
  - logs: equal
  - writes: kept
  - safety: holds
  - history: linearizable
off: { broken: commit-earlier-term }
