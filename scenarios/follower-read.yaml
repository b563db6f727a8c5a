# yaml-language-server: $schema=scenario.schema.json
name: follower-read
number: 44
title: A client reads from a follower, with and without a reachable leader
lesson: |
  A follower's state may be slightly behind, or far behind if it is cut off. It can still answer linearizable reads. It asks the leader
  which index the read must include, the leader makes sure that it still leads, and the follower waits until it has applied that index
  and answers from its own state (dissertation, section 6.4). That spares the leader the work of answering, though not the round of
  messages. Without a leader, the follower cannot answer. A client that can tolerate old data can ask any node for a stale read and get
  an immediate answer.
narrated: true
model:
  partition: covered
  delay: covered
group:
  nodes: 3
seed: 1

steps:
  - when: { leader: agreed }
    say: Three nodes have elected a leader.
  - pick: { L: leader, F: follower }
    say: L is the leader, and F is a follower.
  - set: { key: choice, value: juice }
    say: The key 'choice' holds "juice".
  - get: { key: choice, via: F, value: juice }
    say: F asks the leader for its commit index, waits until it has applied that index, and answers.
  - link: { from: L, to: F, delay: 40ms }
    say: F receives everything 40 ms late, so it is always behind.
  - set: { key: choice, value: milk }
    say: The leader commits "milk" with the help of the other follower.
  - get: { key: choice, via: F, value: milk }
    say: The very next read on F returns "milk". F has to wait for the entry, but its answer is as fresh as the leader's.
  - isolate: F
    say: F is cut off.
  - set: { key: choice, value: tea }
    say: The other two nodes commit the write of "tea".
  - get: { key: choice, via: F, consistency: stale, stale: true }
    say: Asked for a stale read, F answers at once, with a value that was overwritten.
  - get: { key: choice, via: F, timeout: 1s, unanswered: true }
    say: Asked for a linearizable read, F cannot reach the leader, so it does not answer.
  - heal: network
    say: The network is healed.
  - when: { leader: agreed }
    say: F hears from the leader again.
  - get: { key: choice, via: F, value: tea }
    say: A read on F returns "tea".

expect:
  - logs: equal
  - writes: kept
  - safety: holds
  - history: linearizable
