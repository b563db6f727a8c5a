# yaml-language-server: $schema=scenario.schema.json
name: duplicates-and-reordering
number: 26
title: Messages are duplicated and overtake each other
lesson: |
  Raft requires only that the network does not invent messages. Requests can arrive late or twice, because handling them again changes
  nothing. A follower that already has the entries simply acknowledges them again. It removes entries only if they conflict with the
  leader's, never because an old message does not include them (paper, section 5.3 and figure 2, AppendEntries 3). A follower that
  truncates on every append loses acknowledged entries here.
narrated: true
model:
  duplication: covered
  reordering: covered
  loss: covered
group:
  nodes: 5
seed: 1
workload: { clients: 4, keys: 4, think: 5ms, reads: 0.2, timeout: 1s }

steps:
  - when: { leader: agreed }
    say: Five nodes have elected a leader, and four clients read and write.
  - mark: start
  - link: { from: all, to: all, duplicate: 0.3, reorder: 0.3, drop: 0.02 }
    say: From now on three in ten messages are duplicated, as many are delayed by up to 50 ms, and some are lost.
  - expect: { acknowledged: { since: start, atLeast: 200 } }
    within: 30s
    say: Writes continue.
  - stepDown: leader
    as: L
    say: The leader steps down, so messages from the old term can arrive during the new one.
  - when: { leader: any }
    say: There is a leader again, perhaps the same one, in a higher term.
    if: { term: { since: start, atLeast: 1 } }
  - mark: second
  - expect: { acknowledged: { since: second, atLeast: 200 } }
    within: 30s
    say: Writes continue.
  - heal: network
    say: From now on every message arrives once and in order.

expect:
  - leader: agreed
  - logs: equal
    say: Every log has every entry once, in the same order.
  - writes: kept
  - safety: holds
  - history: linearizable
off: { broken: always-truncate }
