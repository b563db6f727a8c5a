# yaml-language-server: $schema=scenario.schema.json
name: majorities-in-a-ring
number: 17
title: Every node reaches a majority, and no two reach the same one
lesson: |
  Five nodes form a ring, and each reaches its two neighbours and no other node. So every node reaches a majority, and no two of them
  reach the same one. Two majorities have a member in common, and that member votes once in a term (paper, section 5.2). As a result,
  there is never more than one leader in a term, and never two that can commit. The leader commits with its two neighbours. The other
  two do not hear it and time out again and again, but PreVote makes them ask first. Each of them needs the support of a neighbour that
  still hears from the leader, and that neighbour refuses. So the leader stays, and clients notice nothing (dissertation, section 9.6).
narrated: true
model:
  partition: covered
group:
  nodes: 5
  options: { preVote: true, checkQuorum: true, leaderStickiness: true }
seed: 1
workload: { clients: 3, keys: 4, think: 10ms, reads: 0.4 }

steps:
  - when: { leader: agreed }
    say: Five nodes have elected a leader.
  - pick: { L: leader }
    say: The leader is called L.
  - mark: ring
  - partition: { shape: ring }
    say: From now on every node reaches two neighbours and no other node.
  - wait: 3s
  - expect: { leader: L }
    say: L still leads, supported by its two neighbours.
  - expect: { elections: { since: ring, exactly: 0 } }
    say: The nodes that cannot reach L could not form a majority to replace it.
  - expect: { acknowledged: { since: ring, atLeast: 100 } }
    say: Writes continue.
  - stepDown: L
    say: Now L gives up its leadership, and the ring has to hold an election.
  - expect: { leader: any }
    say: One node can form a majority with its neighbours.
  - mark: second
  - expect: { acknowledged: { since: second, atLeast: 50 } }
    say: Writes continue.
  - heal: network
    say: All links are restored.

expect:
  - leader: agreed
  - logs: equal
  - writes: kept
  - safety: holds
    say: No term had two leaders.
  - history: linearizable
