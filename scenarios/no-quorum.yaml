# yaml-language-server: $schema=scenario.schema.json
name: no-quorum
number: 3
title: The network splits 2/2/1, and no side has a majority
lesson: |
  Raft would rather give no answer than a wrong one. When five nodes split into parts of two, two and one, no part has a majority.
  Nothing is committed, no node can be elected, and a leader that has not heard from a majority for an election timeout steps down
  (CheckQuorum; dissertation, section 6.2), so that its clients learn that it cannot serve them. Nothing has to be repaired when the
  network heals. The first majority to form elects a leader and picks up where the group left off.
narrated: true
model:
  partition: covered
group:
  nodes: 5
seed: 1
workload: { clients: 3, keys: 4, think: 10ms, reads: 0.3, via: any, timeout: 500ms }

steps:
  - when: { leader: agreed }
    say: Five nodes have elected a leader, and three clients read and write.
  - wait: 300ms
  - pick: { L: leader, B: follower, C: follower, D: follower, E: follower }
    say: L is the leader. The other four are followers.
  - partition: [[L, B], [C, D], E]
    stop: split
    ask: The network is about to split into parts of two, two and one node. Which part can continue?
    say: The network splits into three parts, with two nodes, two nodes and one node.
    notes: |
      None. Three of five are a majority, and no part has three.
  - wait: 100ms
  - mark: split
  - set: { key: choice, value: tea, via: L, timeout: 1s, outcome: [unknown, dropped, notLeader] }
    stop: write
    ask: A client asks L to write "tea". What will happen?
    say: L cannot commit the write.
  - expect: { leader: none }
    say: No majority has answered L for an election timeout, so L does not lead any more.
  - wait: 2s
    stop: election
    ask: Five nodes are running, but none of them leads. Why does no node become the leader?
    say: A candidate needs three votes, and no part has three nodes.
  - expect: { elections: { since: split, exactly: 0 } }
    say: So no node was elected.
  - expect: { commit: { since: split, exactly: 0 } }
    say: No commit index has moved.
  - expect: { acknowledged: { since: split, exactly: 0 } }
    say: Nothing was committed, so nothing was acknowledged.
  - expect: { leader: none }
    within: 0s
    say: There is no leader, and there should be none.
  - get: { key: choice, timeout: 500ms, unanswered: true }
    say: A linearizable read gets no answer either. No node can know what the others have done meanwhile.
  - mark: healing
  - heal: network
    stop: heal
    ask: The network is about to heal. Does the group have to be restarted by hand?
    say: The network is healed.
  - expect: { leader: agreed }
    say: No. The nodes have elected a leader by themselves.
  - expect: { acknowledged: { since: healing, atLeast: 30 } }
    say: Clients can write again.

expect:
  - leader: agreed
  - logs: equal
  - writes: kept
  - safety: holds
  - history: linearizable
off: { options: { checkQuorum: false } }
