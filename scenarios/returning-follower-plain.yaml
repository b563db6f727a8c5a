# yaml-language-server: $schema=scenario.schema.json
name: returning-follower-plain
number: 10
title: A follower comes back from a partition with a high term (without PreVote)
lesson: |
  A node that does not hear from a leader keeps starting elections, each in a new term. While it is cut off, it cannot win, but its term
  climbs. When it comes back, its term is the highest of all, and Raft's first rule about terms does the rest: a node that sees a higher
  term becomes a follower (paper, section 5.1). So a node that cannot win deposes a healthy leader. Nothing is lost, but the clients
  wait for a needless election. Compare this with returning-follower-prevote, which turns PreVote on.
narrated: true
model:
  partition: covered
group:
  nodes: 5
  options: { electionTimeoutMin: 300ms, electionTimeoutMax: 600ms, preVote: false, checkQuorum: false, leaderStickiness: false }
seed: 1
workload: { clients: 2, keys: 3, think: 10ms, reads: 0.3 }

steps:
  - when: { leader: agreed }
    say: Five nodes have elected a leader, and two clients read and write.
  - wait: 500ms
  - mark: before
  - isolate: follower
    as: F
    stop: cut
    ask: A follower is about to be cut off from all the other nodes. What will it do?
    say: F is cut off, and receives no heartbeats.
  - expect: { term: { of: F, since: before, atLeast: 4 } }
    stop: term
    ask: F cannot win, because no vote reaches it. What happens to its term?
    say: Its term climbs with every attempt. The others are unaware of this.
  - expect: { elections: { since: before, exactly: 0 } }
    say: So far nothing has changed for the others; they still follow their leader.
  - mark: return
  - heal: network
    say: F comes back, with a higher term than any other node.
  - expect: { elections: { since: return, atLeast: 1 } }
    stop: return
    ask: The leader has worked well all along. What will it do when it sees F's term?
    say: The leader sees the higher term and steps down. There has to be an election, although nothing was wrong with the leader.
  - expect: { leader: agreed }
    say: A node whose log is complete wins; F, whose log is behind, cannot.
    if: { leader: { not: F } }
  - expect: { acknowledged: { since: return, atLeast: 30 } }
    say: Writes continue.

expect:
  - leader: agreed
    stop: answer
    ask: So how does a node return with a huge term?
    say: Every election that it starts alone raises its term by one. With PreVote it would ask first, and keep its term.
  - logs: equal
  - writes: kept
  - safety: holds
  - history: linearizable
off: { options: { preVote: true } }
