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
narrated: true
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
    say: 'Five nodes have elected n1, which leads term 1. Every new leader appends an empty entry, a no-op: here it is entry 1.'
    if: [{ leader: n1 }, { term: { exactly: 1 } }, { log: { of: n1, exactly: 1 } }]
  - set: { key: choice, value: juice }
  - when: { logs: equal }
    say: A client has written "juice" as entry 2. All five logs are equal, and all entries are committed.
    if: { commit: { each: all, exactly: 2 } }
  - mark: a
  - partition: [[n1, n2], [n3, n4, n5]]
    say: n1 and n2 are cut off from n3, n4 and n5.
  - set: { key: choice, value: tea, via: n1, background: true, timeout: 1s }
    say: A client asks n1 to write "tea". n1 appends it to its log and sends it to n2.
    if: { log: { of: n1, exactly: 3 } }
  - when: { copies: { entry: a+1, term: 1, exactly: 2 } }
    stop: a
    ask: (a) "tea" is entry 3 of term 1, and it is on n1 and n2. Is it committed?
    say: No. Two of five nodes are not a majority.
    if: { commit: { exactly: 2 } }
    notes: |
      Let people count. Two of five nodes can have the entry, and three are a majority. So the client gets no answer.
      The whole figure is about the fate of this one entry.
  - wait: 10ms
  - crash: n1
  - campaign: { node: n5, forced: true }
    say: n1 crashes, and n5 starts an election in term 2.
    if: { term: { of: n5, exactly: 2 } }
  - when: { leader: n5 }
    stop: b
    ask: (b) n5 leads, and has put an empty entry of its own at index 3, where n1 has "tea". Why could n5 be elected without it?
    say: n3 and n4 lack "tea" too, and three votes of five are enough.
    if: [{ copies: { entry: a+1, term: 1, exactly: 2 } }, { copies: { entry: a+1, term: 2, exactly: 1 } }]
    notes: |
      Raft promises nothing for tea, because tea was not on a majority.
  - isolate: n5
    add: false
  - wait: 10ms
  - crash: n5
    say: n5 is cut off and crashes, before any other node gets its entry.
    if: { copies: { entry: a+1, term: 2, exactly: 1 } }
  - heal: network
  - restart: n1
    say: The network heals, and n1 restarts with "tea" on its disk. It has lost its commit index, which is not stored.
    if: { commit: { of: n1, exactly: 0 } }
  # In term 2 n3 and n4 have voted already, so the second election is the one that counts.
  - campaign: { node: n1, forced: true }
  - campaign: { node: n1, forced: true }
  - when: { leader: n1 }
    say: n1 is elected in term 3, and appends an empty entry 4. It copies its log to the others, one entry per message.
    if: [{ term: { of: n1, exactly: 3 } }, { log: { of: n1, exactly: 4 } }]
  - cut: { from: n1, to: n4 }
  - when: { copies: { entry: a+1, term: 1, exactly: 3 } }
    say: The message with "tea" reaches n3. Further messages from n1 to n3 and n4 are lost, so neither gets entry 4.
    if: [{ log: { of: n3, exactly: 3 } }, { log: { of: n4, exactly: 2 } }]
  # n3 does not get the next entry, which is of term 3. What n3 says about tea still reaches n1.
  - cut: { from: n1, to: n3, oneWay: true }
  - wait: 20ms
  - expect: { commit: { of: n1, atMost: 2 } }
    within: 0s
    stop: c
    ask: (c) "tea" is on n1, n2 and n3, a majority, and n1 knows it. Is "tea" committed?
    say: No. The "tea" entry is from term 1, and n1 leads term 3. A leader counts copies only for entries from its own term.
    if: [{ role: { of: n1, is: leader } }, { term: { of: n1, exactly: 3 } }]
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
    if: [{ log: { of: n5, exactly: 3 } }, { copies: { entry: a+1, term: 2, exactly: 1 } }]
  - heal: network
  # In term 3 n3 and n4 have voted for n1.
  - campaign: { node: n5, forced: true }
  - campaign: { node: n5, forced: true }
  - when: { leader: n5 }
    say: n5 is elected in term 4, and appends its own empty entry 4.
    if: [{ term: { of: n5, exactly: 4 } }, { copies: { entry: a+2, term: 4, exactly: 1 } }]
  - expect: { copies: { entry: a+1, term: 1, exactly: 2 } }
  - when: { copies: { entry: a+1, term: 1, exactly: 2 } }
    stop: d
    ask: (d) n5 has replaced "tea" on n3, although "tea" was on a majority. Why could n5 be elected?
    say: The log of n5 ended with entry 3 of term 2, and those of n3 and n4 ended in term 1. That is why n1 had to wait in (c).
    if: [{ leader: n5 }, { copies: { entry: a+1, term: 2, exactly: 2 } }]
    notes: |
      Compare the last entries that the logs had in (c). A voter refuses a candidate only if its own log is more up to date.
      The last term decides, and the length counts only if the last terms are equal.
  - when: { commit: { of: n5, since: a, atLeast: 2 } }
    say: n5 has an entry of its own term on a majority. That entry is committed, and with it all entries before it.
  - restart: [n1, n2]
  # In term 4 n3 and n4 have voted for n5.
  - campaign: { node: n1, forced: true }
  - campaign: { node: n1, forced: true }
    stop: e
    ask: (e) The entry of term 4 is on a majority. n1 and n2 run again, and still have "tea". Can n1 win, and bring it back?
    say: No. The last entry on n1 is from term 3, and those on n3, n4 and n5 are from term 4. Only n2 may vote for n1.
    if: [{ copies: { entry: a+2, term: 3, exactly: 2 } }, { copies: { entry: a+2, term: 4, exactly: 3 } }]
    notes: |
      A node that lacks a committed entry cannot be elected any more, because a majority has a log that is more up to date.
      Part (e) of the paper shows the same rule with the roles swapped: there n1 commits an entry of its own term, and n5 cannot win.
  - wait: 10ms
  - expect: { leader: none }
    within: 0s
    say: n1 is not elected. But its election has raised the term to 5, so n5 has stepped down, and no node leads.
    if: [{ role: { of: n5, is: follower } }, { term: { of: n5, exactly: 5 } }]
  - campaign: { node: n5, forced: true }
  - expect: { logs: equal }
    say: n5 is elected in term 6, and makes all logs equal. The "tea" entry is gone everywhere.
    if: [{ leader: n5 }, { term: { of: n5, exactly: 6 } }, { copies: { entry: a+1, term: 1, exactly: 0 } }]

expect:
  - value: { key: choice, is: juice, of: all }
    say: No client was ever told that "tea" was written, so no promise was broken.
    if: { acknowledged: { exactly: 1 } }
  - leader: agreed
  - logs: equal
  - writes: kept
  - safety: holds
  - history: linearizable
off: { broken: commit-earlier-term }
