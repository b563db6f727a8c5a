# yaml-language-server: $schema=scenario.schema.json
name: member-added-as-voter
number: 23
title: A new node joins directly as a voter, and all writes wait for it
lesson: |
  A voter counts toward the quorum as soon as it is added, even if its log is empty. If it is added directly while one of three nodes is
  down, every entry needs three of the four nodes, including the new one. Nothing is committed until it has received the whole log, and
  after that its link sets the pace. Clients see a dip in throughput. A learner receives the same entries over the same link without
  making any client wait (dissertation, section 4.2.1). The member-added-as-learner scenario shows how it becomes a voter afterwards.
narrated: true
model:
  delay: covered
  crash: covered
group:
  nodes: 3
  options: { electionTimeoutMin: 1s, electionTimeoutMax: 2s }
seed: 1
workload: { clients: 3, keys: 4, think: 10ms, reads: 0.3, timeout: 2s }

steps:
  - when: { leader: agreed }
    say: Three nodes have elected a leader.
  - pick: { L: leader, G: follower, F: others }
    say: L is the leader.
  - addNode: N
    say: A fourth node starts.
  - link: { from: N, to: all, delay: 400ms }
    say: It is far away, 400 ms in each direction.
  - crash: G
    say: One of the three is down. L and F are a majority.
  - wait: 500ms
  - mark: voter
  - members: { add: N, atOnce: true, timeout: 10s }
    say: N is added directly as a voter. The change needs three of four nodes to commit, so it has to wait for N.
  - expect: { gap: { since: voter, atLeast: 700ms } }
    within: 0s
    say: For at least 700 ms no write was acknowledged, because every commit needed N.
  - restart: G
    say: The node that was down comes back.
  - members: { remove: N }
    say: N leaves again.
  - when: { leader: agreed }
    say: The group has its original members again.
  - addNode: M
    say: One more node starts.
  - link: { from: M, to: all, delay: 400ms }
    say: It is just as far away.
  - crash: G
    say: Again one of the three is down.
  - wait: 500ms
  - mark: learner
  - members: { learn: M, timeout: 10s }
    say: This time the new node joins as a learner first.
  - wait: 2s
    say: It gets time to receive the log in the background.
  - expect: { gap: { since: learner, atMost: 500ms } }
    within: 0s
    say: No client had to wait for the new node.
  - heal: network
    say: The links to the new nodes are fast now.
  - restart: G
    say: All nodes are running.
  - crash: N
    say: The node that left is switched off.

expect:
  - leader: agreed
  - logs: equal
  - writes: kept
  - safety: holds
  - history: linearizable
