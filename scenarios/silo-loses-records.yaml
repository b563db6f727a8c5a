# yaml-language-server: $schema=scenario.schema.json
name: silo-loses-records
number: 41
title: The in-memory storage loses a node's records when a silo fails
lesson: |
  Orleans' in-memory storage keeps records in grains, and these live on silos. It survives the crash of a node, because that only
  changes the state of the node's grain. It does not survive the loss of a silo. The records on that silo are gone, and the node is
  activated elsewhere with the same name and an empty disk. Raft's model does not allow for this kind of amnesia. Here L and B are the
  majority that holds a write, B loses its records, and B and C are a majority that knows nothing of it. So this storage is suitable
  only for a single silo or for demonstrations. To avoid the problem, use files or a storage provider that outlives silos. A silo that
  is lost takes arbitrary records with it; here only those of B are lost.
narrated: true
model:
  partition: covered
  diskLoss: beyond
worlds: [orleans]
group:
  nodes: 3
  options: { electionTimeoutMin: 500ms, electionTimeoutMax: 1s }
seed: 1

steps:
  - when: { leader: agreed }
    say: Three nodes, which are grains, have a leader.
  - pick: { L: leader, B: follower, C: follower }
    say: L is the leader.
  - set: { key: early, value: 1 }
    say: The group is working normally.
  - isolate: C
    say: C is cut off.
  - set: { key: choice, value: juice }
    say: L and B hold the write, and the client is told that it is safe.
  - isolate: all
    say: All nodes are cut off from each other.
  - loseRecords: B
    say: The silo that kept B's records is lost. B is activated elsewhere, with an empty disk.
  - expect: { log: { of: B, exactly: 0 } }
    within: 0s
    say: B has lost all its state.
  - partition: [[L], [B, C]]
    say: B and C can reach each other again.
  - expect: { leader: C }
    say: B has voted for C, which does not hold the write. Before, it would have refused.
  - expect: { value: { key: choice, absent: true } }
    say: A linearizable read says that there is no such key. The write that was acknowledged is lost.
  - expect: { value: { key: early, is: 1 } }
    say: The data that C held has survived.

expect:
  - leader: C
  - value: { key: choice, absent: true, of: [B, C] }
    say: No node failed for longer than a restart, yet an acknowledged write is gone.
