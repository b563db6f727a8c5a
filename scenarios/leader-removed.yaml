# yaml-language-server: $schema=scenario.schema.json
name: leader-removed
number: 22
title: The leader of five nodes is removed from the group
lesson: |
  A leader can be removed like any other node, and it carries out the removal itself. It appends a membership that excludes it, and
  keeps leading until a quorum of the other nodes has committed that entry (dissertation, section 4.2.2). Then it steps down, and one of
  the others is elected after an election timeout. Transferring leadership first would avoid even that delay. Nothing that was
  acknowledged is lost, because every quorum of the four shares a node with every quorum of the five.
narrated: true
model:
  crash: covered
group:
  nodes: 5
seed: 1
workload: { clients: 3, keys: 4, think: 10ms, reads: 0.3, timeout: 500ms }

steps:
  - when: { leader: agreed }
    say: Five nodes have elected a leader.
  - wait: 500ms
  - pick: { L: leader, rest: others }
    say: L leads, and will be removed.
  - mark: before
  - members: { remove: L }
    say: L appends a membership entry that lists only the other four. It answers the request when they have committed that entry.
  - expect: { leader: { not: L } }
    say: L has stepped down, and one of the others has been elected.
  - expect: { voters: rest }
    say: The group has four voters.
  - expect: { role: { of: L, is: follower } }
    say: L follows no leader, and starts no election.
  - expect: { elections: { since: before, exactly: 1 } }
    say: One election was enough.
    if: { term: { since: before, exactly: 1 } }
  - mark: removal
  - expect: { acknowledged: { since: removal, atLeast: 50 } }
    say: Writes continue.
  - expect: { log: { of: L, since: removal, exactly: 0 } }
    say: L no longer receives any entries.
  - expect: { gap: { since: before, atMost: 5s } }
    say: Clients waited for about one election timeout.
    if: { gap: { since: before, atLeast: 100ms, atMost: 400ms } }
  - crash: L
    say: L is switched off.
  - crash: leader
    as: M
    say: The new leader crashes, too.
  - expect: { leader: { not: M } }
    say: Three of four voters elect another leader.
  - restart: M
    say: The crashed node comes back as a follower.

expect:
  - leader: agreed
  - logs: equal
  - writes: kept
  - safety: holds
  - history: linearizable
