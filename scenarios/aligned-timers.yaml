# yaml-language-server: $schema=scenario.schema.json
name: aligned-timers
number: 9
title: All election timers run out at the same moment
lesson: |
  When a leader is gone, the node with the shortest timeout starts an election and wins before any other node times out. That works as
  long as the nodes' timeouts differ by more than the message delay. Here they do not differ at all: all nodes become candidates at the
  same moment, each votes for itself, none gets a majority, and all wait the same amount of time again. Raft stays safe, but never
  elects a leader. Random timeouts solve the problem (paper, sections 5.2 and 9.3). With a range that is wide compared with the message
  delay, an election or two is enough. An even wider range would only make every node wait longer.
narrated: true
model:
  delay: covered
  crash: covered
group:
  nodes: 5
  options: { electionTimeoutMin: 300ms, electionTimeoutMax: 300ms, heartbeatInterval: 60ms, preVote: false }
seed: 1

steps:
  - link: { from: all, to: all, delay: 40ms }
    say: Every message takes a little over 40 ms.
  - campaign: { node: n1, forced: true }
    say: The first leader is chosen by hand, before any timer runs out.
  - when: { leader: agreed }
    say: n1 leads. All followers hear from it at nearly the same moment, and all of them wait for 300 ms from then on.
    if: { leader: n1 }
  - set: { key: choice, value: juice }
    say: The group is working normally.
  - mark: before
  - crash: leader
    as: L
    stop: crash
    ask: All followers wait for exactly 300 ms. What will happen when the leader crashes?
    say: The leader crashes.
  - wait: 4s
    say: All four start an election at once, again and again. Each votes for itself, so none gets three votes.
    if: [{ elections: { since: before, exactly: 0 } }, { term: { since: before, atLeast: 8 } }]
  - expect: { leader: none }
    within: 0s
    say: There is no leader after four seconds, more than ten timeouts.
  - expect: { term: { since: before, atLeast: 8 } }
    within: 0s
    say: Many terms have passed.
  - expect: { elections: { since: before, exactly: 0 } }
    within: 0s
    say: Every vote was split.
  - options: { electionTimeoutMax: 600ms }
    stop: random
    ask: Every vote was split for four seconds. What change would break the tie?
    say: From now on each node draws a random timeout, from 300 to 600 ms.
    notes: |
      Section 5.2 of the paper: random timeouts. One node times out first, and wins before the others wake up.
  - mark: wide
  - expect: { leader: agreed }
    say: Now a node wins an election.
  - expect: { term: { since: wide, atMost: 10 } }
    within: 0s
    say: It took at most ten terms.
  - restart: L
    stop: return
    ask: The old leader is about to restart. Will there be another election?
    say: The old leader restarts as a follower.

expect:
  - leader: agreed
  - logs: equal
  - value: { key: choice, is: juice, of: all }
  - writes: kept
  - safety: holds
  - history: linearizable
off: { options: { electionTimeoutMax: 900ms } }
