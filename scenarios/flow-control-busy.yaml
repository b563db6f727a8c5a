# yaml-language-server: $schema=scenario.schema.json
name: flow-control-busy
number: 43
title: A leader that cannot commit reports that it is busy instead of accepting more writes
lesson: |
  A leader must keep uncommitted commands in memory, and their clients wait. If nothing is committed for a while, a leader that keeps
  accepting commands only makes things worse: memory fills up, and the clients give up long before the answer comes. So the leader
  limits uncommitted data (maxUncommittedBytes) and answers that it is busy once the limit is reached. This means that the command was
  not appended and may be sent again later. A single command always fits, however large it is, because otherwise a limit that is too
  small would stop the group for good. Reads that need no log entry are answered as usual (dissertation, section 6.4).
narrated: true
model:
  slowDisk: covered
group:
  nodes: 3
  options: { maxUncommittedBytes: 100 }
seed: 1

steps:
  - when: { leader: agreed }
    say: Three nodes have a leader that may hold up to 100 bytes of uncommitted data.
  - pick: { L: leader, F: follower, G: follower }
    say: L is the leader, and F and G are followers.
  - set: { key: choice, value: juice }
    say: The group is working normally.
  - disk: { node: F, stall: true }
    say: F's disk stalls.
  - disk: { node: G, stall: true }
    say: G's disk stalls too. Both followers still answer the leader but cannot store anything, and L alone is not a majority.
  - set:
      key: first
      value: A text of a good eighty characters, which takes most of the hundred bytes that are allowed.
      via: L
      timeout: 500ms
      outcome: unknown
    say: The first write is accepted. Its outcome is unknown.
  - set:
      key: second
      value: Another text of a good eighty characters, for which there is no room beside the first one.
      via: L
      timeout: 500ms
      outcome: busy
    say: The second one is refused at once. It was certainly not applied.
  - get: { key: choice, via: L, value: juice }
    say: A read is answered. It needs no log entry, only a majority that confirms the leader.
  - disk: { node: F }
    say: F's disk recovers.
  - expect: { value: { key: first, is: "A text of a good eighty characters, which takes most of the hundred bytes that are allowed." } }
    say: L and F are a majority, and the first write is committed.
  - set:
      key: second
      value: Another text of a good eighty characters, for which there is no room beside the first one.
    say: The client sends the second write again, and now there is room for it.
  - disk: { node: G }
    say: G's disk recovers, too.

expect:
  - leader: agreed
  - logs: equal
  - writes: kept
  - safety: holds
  - history: linearizable
off: { options: { maxUncommittedBytes: 100000 } }
