# yaml-language-server: $schema=scenario.schema.json
name: isolated-leader-read
number: 4
title: A client reads from an isolated leader
lesson: |
  A node that believes it is the leader may be wrong, in which case its state is out of date. If it answers from its own state without
  asking another node, it returns a value that was overwritten before the read began. This is called a stale read. With ReadIndex
  (dissertation, section 6.4) it first asks a majority to confirm that it is still the leader. If it is cut off, it gets no confirmation
  and correctly gives no answer. CheckQuorum is off here, so that the old leader still believes that it leads. Otherwise it would have
  stepped down. Scenario 5 shows a third approach, in which a lease lets the leader answer immediately as long as the clocks can be
  trusted.
narrated: true
model:
  partition: covered
group:
  nodes: 5
  options: { checkQuorum: false }
seed: 1

steps:
  - when: { leader: agreed }
    say: Five nodes have elected a leader.
  - set: { key: choice, value: juice }
    say: The key 'choice' holds "juice".
  - isolate: leader
    as: L
    stop: cut
    ask: The leader is about to be cut off from all others. Will it know that it no longer leads?
    say: L is cut off from all the other nodes, and is not notified.
    notes: |
      CheckQuorum is off here. With it the leader would step down after an election timeout.
  - expect: { leader: { not: L } }
    say: The others hear nothing from L, and elect a leader of their own.
  - set: { key: choice, value: milk }
    say: The new leader writes "milk". Once it has answered, no client may read "juice".
  - wait: 1s
  - expect: { role: { of: L, is: leader } }
    say: L still believes that it leads. Its term and its data are old.
  - get: { key: choice, via: L, consistency: stale, stale: true }
    stop: stale
    ask: A client reads from L, and L asks no other node. What will the client get?
    say: L returns "juice", which is now out of date. That is a stale read.
  - get: { key: choice, via: L, timeout: 2s, unanswered: true }
    stop: safe
    ask: Now the client asks for a linearizable read. What can L do?
    say: L asks the others whether it still leads. No majority answers, so the client gets no value.
    notes: |
      No answer is better than a wrong one. The rule is in section 6.4 of the dissertation.
  - get: { key: choice, value: milk }
    say: A read on the new leader returns "milk".
  - heal: network
    stop: heal
    ask: The network is about to heal. How will L learn that it no longer leads?
    say: The network is healed. Any reply to L's heartbeats now carries the higher term.
  - when: { leader: agreed }
    say: L follows the new leader.
    if: { role: { of: L, is: follower } }
  - get: { key: choice, via: L, value: milk }
    say: Now L asks the leader before it answers, and the client reads "milk".

expect:
  - logs: equal
    stop: answer
    ask: So can a deposed leader serve old data?
    say: Yes, if it answers from its own state alone. It cannot if a majority must first confirm that it still leads.
  - writes: kept
  - safety: holds
  - history: linearizable
off: { broken: read-unconfirmed }
