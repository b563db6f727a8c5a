# yaml-language-server: $schema=scenario.schema.json
name: lossy-wan-pipelining
number: 36
title: A wide area network loses messages while the leader pipelines
lesson: |
  If a message takes 40 ms, a leader that waited for each acknowledgement would replicate 12 times a second. So it pipelines: it sends
  the next message before the last one is acknowledged (dissertation, section 10.2.1). On a network that loses one message in twenty and
  delays some for a long time, a follower sees gaps all the time. It rejects entries that it cannot append and reports what it has, and
  the leader resends from exactly that point. Two things can go wrong. A leader that answers every refusal by sending everything again
  puts more and more messages in flight (a livelock), and one without a limit uses unbounded memory. Here the leader limits the number
  of messages in flight to each follower (maxInflightMessages), and progress does not stop.
narrated: true
model:
  loss: covered
  delay: covered
group:
  nodes: 5
  options:
    electionTimeoutMin: 1s
    electionTimeoutMax: 2s
    heartbeatInterval: 100ms
    maxInflightMessages: 8
    maxEntriesPerMessage: 16
seed: 1
workload: { clients: 32, keys: 8, think: 5ms, reads: 0.2, timeout: 5s }

steps:
  - link: { from: all, to: all, delay: 40ms, jitter: 20ms, distribution: heavyTail }
    say: Every message takes 40 ms, plus a random delay with a heavy tail.
  - when: { leader: agreed }
    within: 30s
    say: The five nodes still manage to elect a leader.
  - mark: clean
  - expect: { acknowledged: { since: clean, atLeast: 300 } }
    within: 60s
    say: Writes continue.
  - expect: { inflight: { atLeast: 2, atMost: 8 } }
    say: The leader does not wait for a reply before sending the next message, but stays within its in-flight limit.
  - link: { from: all, to: all, drop: 0.05, delay: 40ms, jitter: 20ms, distribution: heavyTail }
    say: From now on one message in twenty is lost.
  - mark: lossy
  - expect: { acknowledged: { since: lossy, atLeast: 300 } }
    within: 60s
    say: Replication continues.
  - expect: { inflight: { atMost: 8 } }
    say: The leader is still within its in-flight limit.
  - heal: network
    say: The network is fast and reliable again.

expect:
  - leader: agreed
  - logs: equal
    say: Every lost entry has been sent again.
  - writes: kept
  - safety: holds
  - history: linearizable
