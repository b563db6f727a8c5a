# yaml-language-server: $schema=scenario.schema.json
name: corrupted-record
number: 31
title: A log record is corrupt, and the node does not start
lesson: |
  Data on a disk can decay. A node reads its log at startup, and a checksum shows that a record is corrupt. What should it do? A torn
  record at the very end was never acknowledged, so it can be discarded. A record in the middle may have been acknowledged, and other
  nodes rely on it. If the node truncated its log there, it would break a promise, and the group could elect a leader that lacks a
  committed entry (Protocol-aware recovery; Alagappan and others, 2018). So the node refuses to start and reports why. To the rest of
  the group it is simply down, which Raft is designed to handle. It comes back when the disk is repaired, or with an empty disk as a new
  member that gets everything from the leader.
narrated: true
model:
  corruption: covered
  diskLoss: covered
group:
  nodes: 3
seed: 1
workload: { clients: 3, keys: 4, think: 10ms, reads: 0.3 }

steps:
  - when: { leader: agreed }
    say: Three nodes have elected a leader.
  - mark: usual
  - expect: { acknowledged: { since: usual, atLeast: 50 } }
    say: The group is working normally.
  - pick: { L: leader, F: follower, G: follower }
    say: The leader is called L, and the others are F and G.
  - disk: { node: F, corrupt: true }
    say: A record in F's log becomes corrupt. F has its log in memory and does not notice.
  - wait: 500ms
  - expect: { process: { of: F, is: running } }
    say: F keeps running.
  - restart: { nodes: F, outcome: refused }
    say: On restart, F reads its disk, finds that a checksum does not match, and does not start.
  - expect: { process: { of: F, is: crashed } }
    say: F stays down and reports why.
  - mark: down
  - expect: { acknowledged: { since: down, atLeast: 50 } }
    say: The other two form a majority and keep working.
  - wipe: F
    as: N
    say: The damaged disk is replaced by an empty one. The node has a new identity now, N, since it has forgotten what F had promised.
  - restart: N
    say: N starts.
  - members: { remove: F, add: N }
    say: The group replaces F with N, which catches up as a learner first.
  - expect: { voters: [L, G, N] }
    say: There are three voters again.
  - expect: { commit: { of: N, atLeast: 100 } }
    say: N has received the log from its first entry on.

expect:
  - leader: agreed
  - logs: equal
  - writes: kept
  - safety: holds
  - history: linearizable
