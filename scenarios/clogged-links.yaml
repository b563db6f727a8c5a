# yaml-language-server: $schema=scenario.schema.json
name: clogged-links
number: 18
title: Links clog under load and are released in random order
lesson: |
  A clogged link loses nothing. Its messages wait, and all arrive when it is released. A message can therefore be several elections old,
  and a whole exchange from an earlier term can arrive after newer messages. Raft copes with this because a node rejects any message
  from an older term, an acknowledgement names the last entry that it covers, and an append that arrives late or twice removes only
  conflicting entries (paper, sections 5.1 and 5.3). A clogged link is slow but not dangerous, although nothing can be committed while a
  majority is out of reach.
narrated: true
model:
  clog: covered
group:
  nodes: 5
seed: 1
workload: { clients: 4, keys: 4, think: 5ms, reads: 0.3, timeout: 1s }

steps:
  - when: { leader: agreed }
    say: Five nodes have elected a leader, and four clients read and write.
  - pick: { L: leader }
    say: The leader is called L.
  - mark: first
  - clog: { from: L, to: all, oneWay: true }
    say: From now on the network holds back everything that L sends. L still hears the others.
  - expect: { leader: { not: L } }
    say: No node hears from L, so another node is elected.
  - mark: led
  - expect: { acknowledged: { since: led, atLeast: 50 } }
    say: The others work without L. The messages that L sent in its term are still held back.
  - release: { from: all, to: all, oneWay: true }
    say: All links are released in random order, and the messages of the old term arrive.
  - expect: { leader: agreed }
    say: The old messages change nothing, and L is now a follower.
    if: { role: { of: L, is: follower } }
  - clog: { from: all, to: all, share: 0.4 }
    say: Each direction of each link clogs with a probability of 40 %.
  - wait: 400ms
  - release: { from: all, to: all, share: 0.5 }
    say: Each link is released with a probability of 50 %.
  - clog: { from: all, to: all, share: 0.3 }
    say: Then each link clogs with a probability of 30 %.
  - wait: 400ms
  - release: { from: all, to: all, share: 0.5 }
    say: Again each link is released with a probability of 50 %.
  - wait: 400ms
  - release: { from: all, to: all }
    say: The remaining links are released.
  - mark: released
  - expect: { acknowledged: { since: released, atLeast: 100 } }
    say: The group has recovered.

expect:
  - leader: agreed
  - logs: equal
  - writes: kept
  - safety: holds
  - history: linearizable
