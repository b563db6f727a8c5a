# yaml-language-server: $schema=scenario.schema.json
name: second-activation
number: 40
title: A node's grain is activated a second time, and the first activation is fenced
lesson: |
  Orleans normally keeps only one activation of a grain. After a silo is lost, however, the directory may lose track of a running
  activation and create another. One Raft node then runs twice, with one disk and one vote. Raft's model does not allow for that,
  because the two copies could vote for different nodes. The storage layer has to solve this problem. Each activation begins by writing
  a higher incarnation number to its head record, and every write names the ETag of the record that it replaces. Any later write by the
  older activation is therefore rejected, and that activation stops. Votes and entries count only once they are written, so an
  activation that cannot write can neither vote nor lead. In this scenario, a second process that uses the same records plays the part
  of the second activation.
narrated: true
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
    say: The group is working normally.
  - mark: before
  - duplicate: leader
    as: L
    say: A second activation of the leader's grain opens its disk. The first keeps running, but must write its vote to start an election.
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
