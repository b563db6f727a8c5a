# yaml-language-server: $schema=scenario.schema.json
name: removed-node-disrupts
number: 19
title: A node that is unaware of its removal deposes the leader despite PreVote
lesson: |
  A leader that removes a node stops sending to it as soon as the new membership is in its own log, and the node is never told. It stops
  hearing from the leader and starts an election. You might expect PreVote to help, since nodes do not vote for a candidate whose log is
  behind. But until the new membership reaches the others, their logs are no newer than its own (dissertation, section 4.2.3, which
  explains why section 9.6 is not enough). Here the entry is delayed, so the removed node is elected even though the leader is healthy
  and every node can hear it. The fix is for nodes to ignore candidates while they hear from a leader, as removed-node-sticky shows.
narrated: true
model:
  delay: covered
group:
  nodes: 4
  options: { electionTimeoutMin: 1s, electionTimeoutMax: 2s, preVote: true, leaderStickiness: false, checkQuorum: false }
seed: 1

steps:
  - when: { leader: agreed }
    say: Four nodes have elected a leader.
  - set: { key: choice, value: juice }
    say: The group is working normally.
  - pick: { L: leader, R: follower, rest: others }
    say: R will be removed.
  - link: { from: L, to: rest, delay: 600ms, oneWay: true }
    say: Messages from L to the other two take 600 ms now.
  - wait: 700ms
  - link: { from: L, to: rest, delay: 1200ms, oneWay: true }
    say: Messages from L to the other two take 1200 ms now.
  - wait: 1300ms
  - link: { from: L, to: rest, delay: 1800ms, oneWay: true }
    say: Messages from L to the other two take 1800 ms now.
  - wait: 1900ms
  - link: { from: L, to: rest, delay: 2400ms, oneWay: true }
    say: Messages from L to the other two take 2400 ms now.
  - wait: 2500ms
  - when: { logs: equal }
    say: All four nodes are in contact with L and have the same log.
  - mark: before
  - members: { remove: R, via: L, timeout: 8s, outcome: [unknown, dropped, notLeader] }
    stop: remove
    ask: L is about to remove R. R will not be told. What will R do?
    say: L appends a membership entry without R, and sends R nothing from now on. The entry is still in flight to the other two.
    notes: |
      R hears no leader any more, and its timer runs out like that of any follower.
  - expect: { leader: R }
    within: 0s
    stop: elected
    ask: PreVote is on, and L has not failed. Can R be elected?
    say: Yes, R leads now. The others did not have the new entry yet, so R's log was as good as theirs.
  - expect: { elections: { since: before, atLeast: 1 } }
    within: 0s
    say: It was a needless election.
  - expect: { voters: [n1, n2, n3, n4] }
    stop: members
    ask: L had removed R, and R leads now. Is R a member?
    say: R is a member again. The entry that removed R was on L only, and R replaces it.
    notes: |
      What helps is that nodes which hear a leader ignore candidates. The lesson removed-node-sticky shows it.
  - heal: network
    say: The network is fast again.

expect:
  - leader: agreed
  - logs: equal
  - value: { key: choice, is: juice, of: all }
  - writes: kept
  - safety: holds
  - history: linearizable
off: { options: { leaderStickiness: true } }
