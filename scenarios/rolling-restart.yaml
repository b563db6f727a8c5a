# yaml-language-server: $schema=scenario.schema.json
name: rolling-restart
number: 39
title: All nodes are restarted one after the other while three clients write
lesson: |
  Every upgrade restarts every node. Restarting one at a time does no harm, because the others still form a majority and every
  acknowledged write is on the disks of a majority at every moment. The clients wait for an election each time it is the leader's turn.
  Each node loses all it had in memory, commit index and state included, and gets it back from its log and from the leader. Wait for
  each node to rejoin before you stop the next, or two of the three will be down at once.
narrated: true
model:
  crash: covered
group:
  nodes: 3
seed: 1
workload: { clients: 3, keys: 4, think: 10ms, reads: 0.3, sessions: true }

steps:
  - when: { leader: agreed }
    say: Three nodes have elected a leader. Three clients write in sessions, and retry unanswered writes.
  - mark: start
  - expect: { acknowledged: { since: start, atLeast: 30 } }
    say: The group is working normally.
  - crash: n1
    say: n1 is stopped for the first time.
  - wait: 400ms
  - restart: n1
    say: It restarts from its disk.
  - when: { leader: agreed }
    say: All nodes agree on the leader again.
  - wait: 200ms
  - crash: n2
    say: n2 is stopped for the first time.
  - wait: 400ms
  - restart: n2
    say: It restarts from its disk.
  - when: { leader: agreed }
    say: All nodes agree on the leader again.
  - wait: 200ms
  - crash: n3
    say: n3 is stopped for the first time.
  - wait: 400ms
  - restart: n3
    say: It restarts from its disk.
  - when: { leader: agreed }
    say: All nodes agree on the leader again.
  - wait: 200ms
  - crash: n1
    say: n1 is stopped for the second time.
  - wait: 400ms
  - restart: n1
    say: It restarts from its disk.
  - when: { leader: agreed }
    say: All nodes agree on the leader again.
  - wait: 200ms
  - crash: n2
    say: n2 is stopped for the second time.
  - wait: 400ms
  - restart: n2
    say: It restarts from its disk.
  - when: { leader: agreed }
    say: All nodes agree on the leader again.
  - wait: 200ms
  - crash: n3
    say: n3 is stopped for the second time.
  - wait: 400ms
  - restart: n3
    say: It restarts from its disk.
  - when: { leader: agreed }
    say: All nodes agree on the leader again.
  - wait: 200ms
  - mark: restarts
  - expect: { acknowledged: { since: restarts, atLeast: 30 } }
    say: The group works as before.

expect:
  - leader: agreed
  - logs: equal
  - acknowledged: { since: start, atLeast: 100 }
    say: At least 100 writes were acknowledged meanwhile.
  - writes: kept
    say: Every acknowledged value has survived.
  - safety: holds
  - history: linearizable
off: { broken: append-not-durable }
