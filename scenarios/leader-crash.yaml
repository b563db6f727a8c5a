# yaml-language-server: $schema=scenario.schema.json
name: leader-crash
number: 1
title: The leader of five nodes crashes
lesson: |
  Raft is designed to survive crashes. The followers notice a crash only because the leader goes silent. After an election timeout
  without a heartbeat, one of them starts an election in a new term and wins with the votes of a majority. An entry that was committed
  is on a majority, and the winner needs votes from a majority, so at least one voter holds it and refuses a candidate that lacks it
  (paper, section 5.4.1). Clients see a pause of about one election timeout and lose nothing that was acknowledged.
narrated: true
model:
  crash: covered
group:
  nodes: 5
seed: 1
workload: { clients: 3, keys: 4, think: 10ms, reads: 0.3 }

steps:
  - when: { leader: agreed }
    say: Five nodes have elected a leader, and three clients read and write.
  - wait: 500ms
  - mark: before
  - crash: leader
    as: L
    stop: crash
    ask: The leader is about to crash. How will the followers notice?
    say: The leader's process crashes. The followers are not notified, and notice only that it is silent.
    notes: |
      There is no other sign of a crash in Raft.
      Point at the arcs around the nodes: each is the time that a follower still waits.
  - expect: { leader: { not: L } }
    stop: election
    ask: The heartbeats have stopped. Which follower will start an election first?
    say: The follower whose timer runs out first starts an election. It needs the votes of three nodes.
    notes: |
      Let people guess from the arcs around the nodes.
      The candidate votes for itself, so it needs two more votes.
  - pick: { N: leader }
    say: N has won an election. Its term is higher, so no node can mistake it for the old leader.
    if: { term: { of: N, since: before, atLeast: 1 } }
  - expect: { elections: { since: before, exactly: 1 } }
    say: One election was enough. Random timeouts make it unlikely that two nodes time out at the same time.
    if: { term: { since: before, exactly: 1 } }
  - expect: { term: { since: before, atLeast: 1 } }
  - expect: { acknowledged: { since: before, atLeast: 50 } }
    stop: writes
    ask: One of five nodes is down. Can clients write again?
    say: Yes. Four of five nodes are a majority, and clients keep writing.
  - expect: { gap: { since: before, atMost: 5s } }
    say: Clients had to wait for about one election timeout.
    if: { gap: { since: before, atLeast: 100ms, atMost: 400ms } }
  - restart: L
    stop: return
    ask: The old leader restarts. Will it lead or follow?
    say: It starts as a follower, as every node does. Any message from the leader tells it the new term.
    notes: |
      A node never starts as a leader. It remembers its term, its vote and its log, and nothing else.

expect:
  - leader: agreed
    say: All five follow the new leader.
    if: { leader: N }
  - logs: equal
    say: The old leader has caught up, and all five logs are equal.
  - writes: kept
    stop: end
    ask: Was any acknowledged write lost?
    say: No. Every write that was acknowledged is in every log.
  - safety: holds
  - history: linearizable
