# yaml-language-server: $schema=scenario.schema.json
name: flapping-link
number: 11
title: A follower's link goes up and down
lesson: |
  A follower whose link is down stops hearing from the leader and starts an election in a term that no other node has seen. When the
  link is up again it refuses the leader's messages, because its own term is higher. The leader sees that term and steps down, even
  though it is healthy and has a majority. So in plain Raft every flap of one link costs the whole group an election. A node that first
  asks whether it could win (PreVote, dissertation, section 9.6) does not raise its term while its link is down, so it simply returns as
  a follower.
narrated: true
model:
  partition: covered
group:
  nodes: 5
  options: { electionTimeoutMin: 300ms, electionTimeoutMax: 600ms, preVote: false }
seed: 1
workload: { clients: 2, keys: 4, think: 20ms, reads: 0.3, timeout: 500ms }

steps:
  - when: { leader: agreed }
    say: Five nodes have elected a leader.
  - pick: { F: follower }
    say: F is the follower with the unreliable link.
  - mark: plain
  - isolate: F
    say: With PreVote off, F's link goes down.
  - wait: 900ms
  - heal: network
    say: The link comes back up.
  - wait: 600ms
  - isolate: F
    say: With PreVote off, F's link goes down again.
  - wait: 900ms
  - heal: network
    say: The link comes back up.
  - wait: 600ms
  - isolate: F
    say: With PreVote off, F's link goes down a third time.
  - wait: 900ms
  - heal: network
    say: The link comes back up.
  - wait: 600ms
  - expect: { term: { since: plain, atLeast: 3 } }
    within: 0s
    say: The term has risen by three or more.
  - expect: { elections: { since: plain, atLeast: 2 } }
    within: 0s
    say: Healthy leaders were deposed.
  - options: { preVote: true }
    say: From now on nodes ask for a pre-vote before they start an election.
  - when: { leader: agreed }
    say: There is a leader, and F is a follower.
    if: { role: { of: F, is: follower } }
  - wait: 1s
  - when: { leader: agreed }
    say: The group is stable.
  - mark: calm
  - isolate: F
    say: With PreVote on, F's link goes down.
  - wait: 900ms
  - heal: network
    say: The link comes back up.
  - wait: 600ms
  - isolate: F
    say: With PreVote on, F's link goes down again.
  - wait: 900ms
  - heal: network
    say: The link comes back up.
  - wait: 600ms
  - isolate: F
    say: With PreVote on, F's link goes down a third time.
  - wait: 900ms
  - heal: network
    say: The link comes back up.
  - wait: 600ms
  - expect: { term: { since: calm, exactly: 0 } }
    within: 0s
    say: No node's term has changed.
  - expect: { elections: { since: calm, exactly: 0 } }
    within: 0s
    say: The leader has not changed.
  - expect: { acknowledged: { since: calm, atLeast: 100 } }
    say: Clients have kept writing.

expect:
  - leader: agreed
  - logs: equal
  - writes: kept
  - safety: holds
  - history: linearizable
off: { options: { preVote: true } }
