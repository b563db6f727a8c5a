# yaml-language-server: $schema=scenario.schema.json
name: commit-index-lags
number: 38
title: A follower has an entry and does not know that it is committed
lesson: |
  An entry is committed when the leader knows that a majority holds it. Followers find out later, from the leader's next message. A
  follower that misses that message has the entry but cannot apply it, so its state is behind even though its log is complete. So every
  heartbeat carries the leader's commit index (paper, figure 2), and a follower catches up within one heartbeat after a short outage.
  Without that, the follower would stay behind until the next write.
narrated: true
model:
  delay: covered
  cut: covered
exact: true
group:
  nodes: 3
  options: { electionTimeoutMin: 2s, electionTimeoutMax: 4s, heartbeatInterval: 100ms }
seed: 1

steps:
  - when: { leader: agreed }
    say: Three nodes have elected a leader, which sends a heartbeat every 100 ms.
  - pick: { L: leader, F: follower }
    say: L is the leader, and F is a follower.
  - set: { key: choice, value: juice }
    say: The group is working normally.
  - when: { logs: equal }
    say: Every node knows that "juice" is committed.
  - link: { from: all, to: all, delay: 10ms }
    say: Every message takes 10 ms, which leaves time to watch each step.
  - mark: start
  - set: { key: choice, value: milk, background: true }
    say: A client writes "milk".
  - when: { copies: { entry: start+1, exactly: 3 } }
    say: Every node has the entry, and no node knows that it is committed.
    if: { commit: { since: start, exactly: 0 } }
  - cut: { from: L, to: F, oneWay: true }
    say: At that moment, F stops hearing from L.
  - when: { commit: { of: L, since: start, atLeast: 1 } }
    say: L knows that the entry is committed, and answers the client.
  - wait: 500ms
  - expect: { commit: { of: F, since: start, exactly: 0 } }
    within: 0s
    say: F has the entry, but does not know that it is committed.
  - expect: { value: { key: choice, is: juice, of: F } }
    within: 0s
    say: In F's state machine, the key still holds "juice".
  - mark: blip
  - heal: network
    say: F hears from L again. No client writes anything.
  - expect: { commit: { of: F, since: blip, atLeast: 1 } }
    within: 110ms
    say: The next heartbeat has told F that the entry is committed.
  - expect: { value: { key: choice, is: milk, of: F } }
    within: 0s
    say: F has applied "milk".

expect:
  - leader: L
  - logs: equal
  - writes: kept
  - safety: holds
  - history: linearizable
off: { options: { heartbeatInterval: 1s } }
