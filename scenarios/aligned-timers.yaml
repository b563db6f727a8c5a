# yaml-language-server: $schema=scenario.schema.json
name: aligned-timers
number: 9
title: All election timers run out at the same moment
lesson: |
  When a leader is gone, whoever waits for the shortest time stands first and has the votes before anybody else stands. That works as
  long as the timeouts of nodes differ by more than a message takes. Here they do not differ at all: everybody stands at the same
  moment, everybody votes for itself, nobody has a majority, and everybody waits for the same time again. Raft is safe in this and
  never comes to an end. Random timeouts are the whole cure (paper, sections 5.2 and 9.3): with a range that is wide against the
  time of a message, an election or two is enough. Wider still would only mean that everybody waits longer.
model:
  delay: covered
  crash: covered
group:
  nodes: 5
  options: { electionTimeoutMin: 300ms, electionTimeoutMax: 300ms, heartbeatInterval: 60ms, preVote: false }
seed: 1

steps:
  - link: { from: all, to: all, delay: 40ms }
    say: Every message takes 40 ms and a little.
  - campaign: { node: n1, forced: true }
    say: The first leader is made by hand, before timers run out.
  - when: { leader: agreed }
    say: n1 leads. All followers hear from it at nearly the same moment, and all of them wait for 300 ms from then on.
  - set: { key: choice, value: juice }
    say: The group works.
  - mark: before
  - crash: leader
    as: L
    stop: crash
    ask: All followers wait for exactly 300 ms. What will happen when the leader crashes?
    say: The leader crashes.
  - wait: 4s
    say: All four stand for election at once, again and again. Each votes for itself, so none gets three votes.
  - expect: { leader: none }
    within: 0s
    say: There is no leader after four seconds, more than ten timeouts.
  - expect: { term: { since: before, atLeast: 8 } }
    within: 0s
    say: Many terms have gone by.
  - expect: { elections: { since: before, exactly: 0 } }
    within: 0s
    say: Every vote was split.
  - options: { electionTimeoutMax: 600ms }
    stop: random
    ask: Every vote was split for four seconds. What change would end it?
    say: From now on each node draws a random timeout, from 300 to 600 ms.
    notes: |
      Section 5.2 of the paper: random timeouts. One node stands first, and wins before the others wake up.
  - mark: wide
  - expect: { leader: agreed }
    say: Soon one node stands alone, and wins.
  - expect: { term: { since: wide, atMost: 10 } }
    within: 0s
    say: It took few of them.
  - restart: L
    stop: return
    ask: The old leader is about to start again. Will there be another election?
    say: The old leader starts again, and follows.

expect:
  - leader: agreed
  - logs: equal
  - value: { key: choice, is: juice, of: all }
  - writes: kept
  - safety: holds
  - history: linearizable
off: { options: { electionTimeoutMax: 900ms } }
