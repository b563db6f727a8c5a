# yaml-language-server: $schema=scenario.schema.json
name: two-against-two
number: 52
title: Four nodes split into two pairs
lesson: |
  Raft is safe with any number of nodes, because a majority is more than half, and any two majorities share a node (paper, section 5.2).
  An even number simply adds no fault tolerance. Four nodes need three for a majority, so they survive one failure, as three nodes do.
  If they split into two against two, neither side can commit or elect a leader. Five nodes also need three, so they survive two
  failures.
narrated: true
model:
  crash: covered
  partition: covered
group:
  nodes: 4
  # Plain Raft. The timeouts are so long that only the steps start elections.
  options:
    electionTimeoutMin: 30m
    electionTimeoutMax: 1h
    preVote: false
    checkQuorum: false
    leaderStickiness: false
    leases: false

steps:
  - campaign: n1
  - when: { commit: { atLeast: 1 } }
  - when: { logs: equal }
  - when: { leader: agreed }
    say: Four nodes have elected n1. A majority of four is three.
    if: { leader: n1 }
  - crash: n4
  - set: { key: choice, value: tea }
    stop: one-down
    ask: n4 has crashed. Can the other three commit "tea"?
    say: Yes. Four nodes survive one failure, but so do three.
  - restart: n4
  - when: { logs: equal }
  - partition: [[n1, n2], [n3, n4]]
    say: n4 is back and has caught up. Now n1 and n2 are cut off from n3 and n4.
  - set: { key: choice, value: milk, via: n1, timeout: 1s, outcome: unknown }
    stop: commit
    ask: n1 reaches exactly half of the group. Can it commit "milk"?
    say: No. Half is not a majority, so the client gets no answer.
  - expect: { copies: { entry: "3", exactly: 2 } }
  - expect: { commit: { exactly: 2 } }
  - campaign: n3
    stop: elect
    ask: Can the other half elect a leader of its own?
    say: No. n3 starts an election, and only n4 can vote for it.
  - when: { term: { of: n4, exactly: 2 } }
  - wait: 300ms
  - expect: { role: { of: n3, is: candidate } }
    say: n3 remains a candidate. All four nodes are running and the group is unavailable, but the halves cannot disagree.
  - heal: network
  - when: { role: { of: n1, is: follower } }
  - campaign: n1
  - when: { leader: n1 }
    say: The network has healed, and n1 is elected again.
  - addNode: N
  - members: { add: N }
  - when: { logs: equal }
    say: N has joined the group. A majority of five is still three.
  - partition: [[n1, n2, N], [n3, n4]]
  - set: { key: choice, value: juice, via: n1 }
    stop: five
    ask: n3 and n4 are cut off again, this time from n1, n2 and N. Can n1 commit "juice"?
    say: Yes. Five nodes survive the loss of two.
  - heal: network
  - when: { logs: equal }
    say: The network heals, and n3 and n4 catch up.
  - stop: answer
    ask: So must the number of nodes be odd?
    say: No. An even number is just as safe, but it survives no more failures than a group with one node fewer.

expect:
  - value: { key: choice, is: juice, of: all }
  - logs: equal
  - writes: kept
  - safety: holds
  - history: linearizable
off: { broken: quorum-too-small }
