# yaml-language-server: $schema=scenario.schema.json
name: wiped-node-rejoins
number: 29
title: A node loses its disk and comes back as a new member
lesson: |
  Raft relies on disks, because votes and acknowledgements are promises that must survive a crash. A node that has lost its disk has
  forgotten them. If it came back as the same member, it could vote a second time in a term, and entries that only it and a minority
  held could be lost although they were acknowledged. So it comes back under another name, its next incarnation, which is not a member.
  The group removes the old member and adds the new one, which catches up before it votes.
narrated: true
model:
  crash: covered
  diskLoss: beyond
group:
  nodes: 3
seed: 1
workload: { clients: 2, keys: 3, think: 10ms, reads: 0.3, timeout: 500ms }

steps:
  - when: { leader: agreed }
    say: Three nodes have elected a leader.
  - set: { key: choice, value: juice }
    say: A client writes a value, which a follower may have promised to keep.
  - pick: { L: leader, F: follower, G: follower }
    say: F is the node that will lose its disk.
  - wipe: F
    as: R
    say: F's process crashes, and its disk is empty. Its next incarnation is called R.
  - restart: R
    say: R starts. It knows no other node, and no node knows it.
  - wait: 500ms
  - expect: { log: { of: R, exactly: 0 } }
    say: R receives no entries, although it has taken the place of F.
  - expect: { term: { of: R, exactly: 0 } }
    say: R does not vote either.
  - members: { remove: F, add: R }
    say: The group removes F and adds R as a learner. When R has caught up, it becomes a voter.
  - expect: { voters: [L, G, R] }
    say: There are three voters again.
  - expect: { value: { key: choice, is: juice, of: R } }
    say: R has the whole log.
  - crash: G
    say: Another node crashes, but keeps its disk.
  - mark: less
  - expect: { acknowledged: { since: less, atLeast: 20 } }
    say: L and R are a majority, and R keeps its promises.
  - restart: G
    say: G comes back as the same member.

expect:
  - leader: agreed
  - logs: equal
  - value: { key: choice, is: juice, of: all }
  - writes: kept
  - safety: holds
  - history: linearizable
off: { broken: wiped-node-keeps-its-name }
