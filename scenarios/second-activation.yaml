# yaml-language-server: $schema=scenario.schema.json
name: second-activation
number: 40
title: A node's grain is activated a second time, and the first activation is fenced
lesson: |
  Orleans has one activation of a grain at a time, but not always: after the loss of a silo the directory may not know an activation that
  still runs, and creates another. Then one Raft node runs twice, with one disk and one vote, and Raft's model does not allow
  for that: the two could vote for different nodes. Raft cannot help here, the storage can. Each activation begins by writing a
  higher incarnation number to its head record, and every write names the ETag of the record that it replaces. So what the older activation
  writes from then on is rejected, and it stops. A vote counts when it is written, and so does an entry; an activation that cannot write
  neither votes nor leads. The part of the second activation is played here by a second process over the same records.
model:
  secondActivation: beyond
  crash: covered
worlds: [orleans]
group:
  nodes: 3
  options: { electionTimeoutMin: 300ms, electionTimeoutMax: 600ms }
seed: 1
workload: { clients: 2, keys: 3, think: 20ms, reads: 0.3 }

steps:
  - when: { leader: agreed }
    say: Three nodes, which are grains, have a leader.
  - set: { key: choice, value: juice }
    say: The group works.
  - mark: before
  - duplicate: leader
    as: L
    say: A second activation of the leader's grain opens its disk. The first continues, and to start an election it has to write its vote.
  - expect: { leader: agreed }
    say: All three nodes agree on one leader. From now on the second activation is the node L.
  - set: { key: choice, value: milk }
    say: The group works as before.
  - crash: L
    say: L crashes.
  - restart: L
    say: L restarts from the disk that both activations had opened.

expect:
  - leader: agreed
  - logs: equal
  - value: { key: choice, is: milk, of: all }
  - writes: kept
  - safety: holds
  - history: linearizable
