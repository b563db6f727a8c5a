# yaml-language-server: $schema=scenario.schema.json
name: figure-7
number: 6
title: Six followers whose logs differ from the leader's in every way (figure 7 of the paper)
lesson: |
  After many crashes logs may differ: a follower may lack entries, may have ones that no other node has, or both, over several terms.
  Figure 7 of the paper shows six such followers. The leader does not need to know how the differences arose. For each follower, it
  steps back through the log until it finds the last entry they agree on, then replaces everything after that with its own entries
  (paper, section 5.3). This cannot lose a committed entry, because entry 9 is on a majority and every node that can be elected holds
  it. Not every node votes for the node at the top, but five of seven have logs that are no more up to date than its own.
narrated: true
exact: true
group:
  nodes: 7
  logs:
    n1: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6]
    n2: [1, 1, 1, 4, 4, 5, 5, 6, 6]
    n3: [1, 1, 1, 4]
    n4: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6]
    n5: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7]
    n6: [1, 1, 1, 4, 4, 4, 4]
    n7: [1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3]
seed: 1

steps:
  - say: n1 is the node at the top of the figure, and n2 to n7 are the followers (a) to (f). All start with the logs shown there.
  - expect: { copies: { entry: "9", term: 6, exactly: 4 } }
    within: 0s
    stop: logs
    ask: Compare the logs. What is the last entry that could have been committed?
    say: Entry 9 of term 6 is on four of seven nodes, and so are the entries before it. The later ones cannot have been committed yet.
    notes: |
      Compare by index and term: two entries are the same only if both are equal.
  - campaign: { node: n7, forced: true }
    stop: longest
    ask: n7's log is longer than most. Can n7 win an election?
    say: n7 starts an election in term 8.
    if: { term: { of: n7, exactly: 8 } }
  - wait: 50ms
  - expect: { leader: none }
    within: 0s
    say: n7 is not elected. Its last entry is from term 3, and theirs are from later terms, however short their logs are.
  - campaign: { node: n1, forced: true }
    stop: leader
    ask: Now n1 is about to start an election. Which nodes will vote for it?
    say: n1 starts an election in term 9.
    if: { term: { of: n1, exactly: 9 } }
  - expect: { leader: n1 }
    say: n2, n3, n6 and n7 can vote for n1. n4 and n5 cannot, because their own logs are more up to date.
  - expect: { term: { of: n1, exactly: 9 } }
    within: 0s
    say: The figure shows term 8, because it leaves out the election that n7 has just lost.
  - expect: { logs: equal }
    stop: repair
    ask: n1 leads. How can it make six different logs match its own?
    say: For each follower n1 finds the last entry that both have, and sends what comes after it.
    notes: |
      Watch the refusals: each one makes n1 try with earlier entries.
      A leader never changes its own log.
  - set: { key: choice, value: juice }
    say: A client writes "juice". From now on all logs grow together.

expect:
  - leader: agreed
  - logs: equal
  - value: { key: entry10, is: term 6, of: all }
    say: n1's entry 10 is on all nodes. Previously, n4 and n5 were the only followers that had it.
  - value: { key: entry11, absent: true, of: all }
    say: The later entries of n4 and n5 are gone. They were not on a majority.
  - value: { key: entry5, is: term 4, of: all }
    say: The entries of term 2 that only n7 had are replaced.
  - value: { key: choice, is: juice, of: all }
  - writes: kept
  - safety: holds
  - history: linearizable
off: { broken: up-to-date-by-index }
