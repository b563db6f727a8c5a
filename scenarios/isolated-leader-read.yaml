# yaml-language-server: $schema=scenario.schema.json
name: isolated-leader-read
number: 4
title: An isolated leader is asked to read
lesson: |
  A node that believes it leads may be wrong, and then its state is old. If it answers from its own state without asking another node,
  it returns a value that was overwritten before the read began: the read is stale. With ReadIndex (dissertation, section 6.4)
  it first has a majority confirm that it still leads; cut off, it gets no confirmation and gives no answer, which is right.
  CheckQuorum is off here, so that the old leader still believes that it leads; with it the leader would have stepped down. The third way, a
  lease that lets a leader answer at once as long as clocks can be trusted, is in scenario 5.
model:
  partition: covered
group:
  nodes: 5
  options: { checkQuorum: false }
seed: 1

steps:
  - when: { leader: agreed }
    say: Five nodes have a leader.
  - set: { key: choice, value: juice }
    say: The key 'choice' holds juice, and every node will soon have it.
  - isolate: leader
    as: L
    stop: cut
    ask: The leader is about to be cut off from all others. Will it know that it no longer leads?
    say: No message tells it. L is cut off from all others.
    notes: |
      CheckQuorum is off here. With it the leader would step down after an election timeout.
  - expect: { leader: { not: L } }
    say: The others hear nothing from L, and elect a leader of their own.
  - set: { key: choice, value: milk }
    say: The new leader writes milk. Once it has answered, no client may read juice.
  - wait: 1s
  - expect: { role: { of: L, is: leader } }
    say: L still believes that it leads. Its term and its data are old.
  - get: { key: choice, via: L, consistency: stale, stale: true }
    stop: stale
    ask: A client reads from L, and L asks no other node. What will the client get?
    say: L answers juice, which is not true any more. That is a stale read.
  - get: { key: choice, via: L, timeout: 2s, unanswered: true }
    stop: safe
    ask: Now the client asks for a linearizable read. What can L do?
    say: L asks the others whether it still leads. No majority answers, so the client gets no value.
    notes: |
      No answer is better than a wrong one. The rule is in section 6.4 of the dissertation.
  - get: { key: choice, value: milk }
    say: A read on the new leader returns milk.
  - heal: network
    stop: heal
    ask: The network is about to heal. How will L learn that it no longer leads?
    say: The network is healed. L will hear of the higher term in the first answers to its heartbeats.
  - when: { leader: agreed }
    say: L follows the new leader.
  - get: { key: choice, via: L, value: milk }
    say: Now L asks the leader before it answers, and the client reads milk.

expect:
  - logs: equal
    stop: answer
    ask: So can a deposed leader serve old data?
    say: Yes, if it answers from its own state alone. It cannot if a majority must first confirm that it still leads.
  - writes: kept
  - safety: holds
  - history: linearizable
off: { broken: read-unconfirmed }
