# yaml-language-server: $schema=scenario.schema.json
name: leadership-transfer
number: 34
title: A leader hands over leadership
lesson: |
  A leader that is about to be stopped need not leave the group waiting for a timeout. It takes no new work, waits until its successor
  holds its whole log, and tells it to start an election at once (dissertation, section 3.10). The successor skips both the election
  timeout and PreVote, and the others consider its request even though they still have a leader. Clients therefore wait for only one
  round of votes. If the successor does not answer, the leader resumes work after an election timeout, so a transfer is always safe to
  try.
narrated: true
model:
  crash: covered
group:
  nodes: 5
  options: { electionTimeoutMin: 1s, electionTimeoutMax: 2s, heartbeatInterval: 100ms }
seed: 1
workload: { clients: 3, keys: 4, think: 10ms, reads: 0.3 }

steps:
  - when: { leader: agreed }
    say: Five nodes have elected a leader. Their election timeouts are long, so that an election after a timeout would be noticed.
  - wait: 500ms
  - pick: { L: leader, F: follower, G: follower }
    say: L leads, and F will be its successor.
  - mark: before
  - transfer: F
    stop: transfer
    ask: L will be stopped soon. How can F take over before a timer runs out?
    say: L brings F up to date, and tells it to start an election at once.
    notes: |
      F skips PreVote, and the others vote for it although they hear a leader.
  - expect: { leader: F }
    say: F is the leader.
  - expect: { elections: { since: before, exactly: 1 } }
    say: It took one election.
    if: { term: { since: before, exactly: 1 } }
  - expect: { term: { since: before, exactly: 1 } }
    say: The term has increased by one.
  - wait: 500ms
  - expect: { gap: { since: before, atMost: 900ms } }
    stop: pause
    ask: How long did clients have to wait?
    say: Clients waited for less than the shortest election timeout, which is one second here.
  - crash: G
    say: G, a follower, crashes.
  - mark: again
  - transfer: { node: G, timeout: 10s, outcome: refused }
    stop: gone
    ask: F is asked to hand over to G, which is down. Will the group lose its leader?
    say: F waits for G for an election timeout. Then it gives up, and keeps leading.
  - expect: { leader: F }
    say: F still leads.
  - wait: 500ms
  - expect: { elections: { since: again, exactly: 0 } }
    say: There was no election. Trying a transfer is never dangerous.
  - expect: { acknowledged: { since: again, atLeast: 10 } }
    say: Clients can write again.
  - restart: G
    say: The follower comes back.

expect:
  - leader: agreed
  - logs: equal
  - writes: kept
  - safety: holds
  - history: linearizable
