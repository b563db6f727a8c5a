# yaml-language-server: $schema=scenario.schema.json
name: split-leader-in-minority
number: 2
title: The network splits 3/2, with the leader on the smaller side
lesson: |
  Every decision needs a majority, and only one side of a split can have one. The leader on the smaller side still takes commands and
  appends them to its log, but it can commit nothing, so it acknowledges nothing. The larger side elects a leader in a higher term and
  continues. When the network is healed the old leader sees the higher term, becomes a follower, and the entries that only the smaller
  side had are replaced (paper, section 5.3). No acknowledged write is lost.
narrated: true
model:
  partition: covered
group:
  nodes: 5
seed: 1
workload: { clients: 3, keys: 4, think: 10ms, reads: 0.3, via: any, timeout: 500ms }

steps:
  - when: { leader: agreed }
    say: Five nodes have elected a leader, and three clients read and write.
  - set: { key: choice, value: juice }
    say: On a healthy network, a write is acknowledged at once.
  - pick: { L: leader, F: follower, majority: others }
    say: L is the leader. F will be on its side of the network, and the other three on the other side.
  - partition: [[L, F], majority]
    stop: split
    ask: The network is about to split, with L and F on one side. Which side can continue?
    say: The network splits. L does not know it yet, and still accepts commands.
    if: { role: { of: L, is: leader } }
    notes: |
      Count: two of five here, three of five there. Only one side can be a majority.
  - wait: 100ms
  - mark: split
    say: The messages that were in flight when the network split have arrived by now, or never will.
  - set: { key: choice, value: tea, via: L, timeout: 50ms, outcome: [unknown, dropped, notLeader] }
    stop: tea
    ask: A client asks L to write "tea". What answer will it get?
    say: L cannot reach a majority, so it cannot tell the client that "tea" is written.
  - expect: { log: { of: L, since: split, atLeast: 1 } }
    say: The "tea" entry is in L's log all the same. Being in a log does not mean being committed.
    if: { role: { of: L, is: leader } }
  - expect: { leader: { not: L } }
    stop: election
    ask: Three nodes no longer hear from a leader. Can they elect one without L?
    say: Yes. Three of five are a majority, and elect a leader in a higher term.
    notes: |
      For a while two nodes believe that they lead, in different terms. Only one of them can commit anything.
  - set: { key: choice, value: milk }
    say: A client on the larger side writes "milk", and gets its answer.
  - expect: { acknowledged: { since: split, atLeast: 30 } }
    say: Clients that reach the majority keep writing.
  - expect: { commit: { of: [L, F], since: split, exactly: 0 } }
    say: The smaller side has committed nothing since the split.
  - heal: network
    stop: heal
    ask: The network is about to heal. L was asked for "tea", and the majority has "milk". Which write survives?
    say: The network is healed. The higher term wins, and with it the log of its leader.
    notes: |
      No client was told that tea is written, so Raft may replace it.
  - when: { leader: agreed }
    say: All five follow one leader again.
  - wait: 300ms

expect:
  - leader: agreed
  - logs: equal
    say: All logs are equal. The entries that only L and F had are replaced.
  - value: { key: choice, is: milk, of: all }
    say: The "milk" entry was acknowledged and is on every node. The "tea" entry was never acknowledged and is gone.
  - writes: kept
  - safety: holds
  - history: linearizable
off: { broken: quorum-too-small }
