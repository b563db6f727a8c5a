# yaml-language-server: $schema=scenario.schema.json
name: member-added-as-learner
number: 23
title: A new node joins as a learner and becomes a voter later
lesson: |
  A new voter with an empty log would count in every quorum before it could acknowledge anything. The enlarged group would then need three
  of its four nodes, so one more crash would stop it until the new node has caught up. So a new node joins as a learner, which receives
  the log but does not vote, and becomes a voter when it has caught up (dissertation, section 4.2.1). A membership is a log entry like
  any other. The quorums of two consecutive memberships always overlap, so there are never two separate majorities.
narrated: true
model:
  crash: covered
group:
  nodes: 3
seed: 1
workload: { clients: 2, keys: 3, think: 10ms, reads: 0.3, timeout: 500ms }

steps:
  - when: { leader: agreed }
    say: Three nodes have elected a leader.
  - set: { key: choice, value: juice }
    say: The three nodes commit a write.
  - pick: { G: follower }
    say: G is one of the three voters.
  - addNode: N
    say: A fourth node, N, starts with an empty disk. It is not a member of the group yet.
  - wait: 500ms
  - expect: { log: { of: N, exactly: 0 } }
    say: N gets no entries, and does not start an election.
    if: { term: { of: N, exactly: 0 } }
  - members: { learn: N }
    stop: learn
    ask: N has an empty log. Should it vote at once?
    say: Not yet. The leader makes N a learner, which gets the log and does not vote.
    notes: |
      With four voters a majority is three. A voter without the log could not help to commit anything.
  - expect: { value: { key: choice, is: juice, of: N } }
    say: N gets the log from the first entry on, and applies it.
  - expect: { voters: [n1, n2, n3] }
    say: The voters are still the same three.
  - crash: [N, G]
    stop: crash
    ask: The learner and one of three voters are about to crash. Can clients still write?
    say: N and G crash.
  - mark: two
  - expect: { acknowledged: { since: two, atLeast: 20 } }
    say: Yes, because two of three voters are a majority. If N counted, the group would need three of four.
  - restart: [N, G]
    say: Both come back.
  - when: { leader: agreed }
    say: All four follow one leader.
  - members: { add: N }
    stop: vote
    ask: N is about to become a voter. With four voters, how many make a majority?
    say: N becomes a voter as soon as it has caught up.
  - expect: { voters: [n1, n2, n3, N] }
    say: All four vote now, and three of them are a majority.
  - crash: G
    say: One of the four crashes.
  - mark: less
  - expect: { acknowledged: { since: less, atLeast: 20 } }
    say: The other three nodes keep working.
  - restart: G
    say: The crashed node comes back.

expect:
  - leader: agreed
  - logs: equal
  - value: { key: choice, is: juice, of: all }
  - writes: kept
  - safety: holds
  - history: linearizable
off: { broken: learners-counted }
