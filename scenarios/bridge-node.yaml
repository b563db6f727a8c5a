# yaml-language-server: $schema=scenario.schema.json
name: bridge-node
number: 17
title: Two pairs of nodes reach each other only through a fifth
lesson: |
  Two pairs of nodes cannot reach each other, and a fifth node, the bridge, reaches both. Each pair has a majority together with the
  bridge, and the bridge votes once in a term, so there is at most one leader in a term (paper, section 5.2). If the leader is in one of
  the pairs, the other pair does not hear it. In plain Raft that pair starts an election, and the bridge passes on the higher term,
  which deposes a healthy leader. Leadership keeps changing hands for as long as the links are down. With PreVote and CheckQuorum the
  bridge answers that it still has a leader, so the leader stays in place. The other pair gets nothing new until the links are back,
  because Raft followers do not forward entries.
narrated: true
model:
  crash: covered
  partition: covered
group:
  nodes: 5
  options: { preVote: true, checkQuorum: true, leaderStickiness: true }
seed: 1
workload: { clients: 3, keys: 4, think: 10ms, reads: 0.4 }

steps:
  - when: { leader: agreed }
    say: Five nodes have elected a leader.
  - pick: { L: leader, B: follower }
    say: The leader is called L. B is the follower that will be the bridge.
  - mark: bridge
  - partition: { shape: bridge, around: B }
    say: Two pairs reach each other only through B. L is in one of them.
  - wait: 3s
  - expect: { leader: L }
    say: L still leads, because its pair and the bridge form a majority.
  - expect: { term: { since: bridge, exactly: 0 } }
    say: No node has entered a new term, although the other pair has not heard from L for a long time.
  - expect: { acknowledged: { since: bridge, atLeast: 100 } }
    say: Writes continue.
  - crash: B
    say: The bridge crashes. Now there are two pairs and no majority.
  - expect: { leader: none }
    say: L no longer hears from a majority, and steps down.
  - mark: bridge-down
  - wait: 1s
  - expect: { commit: { since: bridge-down, exactly: 0 } }
    say: Nothing is committed.
  - restart: B
    say: The bridge is back.
  - expect: { leader: any }
    say: With the bridge there is a majority again, and it elects a leader.
  - mark: bridge-up
  - expect: { acknowledged: { since: bridge-up, atLeast: 50 } }
    say: Writes continue.
  - heal: network
    say: All links are back.

expect:
  - leader: agreed
  - logs: equal
  - writes: kept
  - safety: holds
  - history: linearizable
