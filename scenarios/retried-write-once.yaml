# yaml-language-server: $schema=scenario.schema.json
name: retried-write-once
number: 35
title: The answer is lost with the leader, and the client sends its write again
lesson: |
  A client that gets no answer cannot know whether its command was applied: the leader may have crashed before it did anything, or just
  before it answered. If the client gives up, the write may be there all the same; if it sends it again, the write may be there twice. A
  session solves this problem (dissertation, section 6.3). The command carries the session and a sequence number, and every replica
  stores the answers along with its state. When a command is repeated, the current leader returns the original answer instead of
  applying it again. An idle session expires based on the timestamps that leaders write into the log. Its later commands are rejected,
  and it does not reopen automatically, because no node remembers which of its commands were applied.
narrated: true
model:
  crash: covered
  delay: covered
group:
  nodes: 3
seed: 1
workload: { clients: 2, keys: 3, think: 20ms, reads: 0.3, sessions: true }

steps:
  - when: { leader: agreed }
    say: Three nodes have elected a leader. Two clients read and write in sessions of their own.
  - openSession: S
    say: A third client opens a session. This creates a log entry, whose index becomes the session's number.
  - openSession: { name: short, lifetime: 1ms }
    say: A fourth client opens a session that expires after just a millisecond.
  - pick: { L: leader }
    say: L is the leader.
  - link: { from: all, to: all, delay: 40ms }
    say: Every message takes 40 ms, so committing takes 80 ms, which is still within an election timeout.
  - append: { key: plain, value: 1, via: L, timeout: 20ms, outcome: unknown }
    stop: late
    ask: An answer takes 80 ms now, and a client waits for 20 ms. Can it know whether its write was applied?
    say: A client without a session appends 1 to the list 'plain', and gives up after 20 ms.
  - append: { key: safe, value: 1, via: L, timeout: 20ms, outcome: unknown, session: S, sequence: 1 }
    say: A client with a session appends 1 to the list 'safe', as its first command. It gives up, too.
  - expect: { value: { key: safe, is: [1], of: L } }
    say: L applies both writes, and answers too late.
  - crash: L
    stop: crash
    ask: L has applied both writes, and is about to crash. Are the writes lost?
    say: L crashes. Both writes were committed, so a majority holds them.
  - heal: network
    say: The network is fast again.
  - when: { leader: { not: L } }
    say: Another node leads, and has both writes in its log.
  - append: { key: plain, value: 1 }
    stop: retry
    ask: Both clients send their writes again. How many times will each write be applied?
    say: The client without a session appends 1 again. No node can know that it is the same write.
  - append: { key: safe, value: 1, session: S, sequence: 1 }
    say: The client with the session sends command 1 again. It gets the original answer, and the list stays as it is.
  - append: { key: safe, value: 1, session: S, sequence: 1 }
    say: Command 1 arrives a third time, and the list still stays as it is.
  - append: { key: safe, value: 2, session: S, sequence: 2 }
    say: Command 2 is a new command, so it is applied.
  - append: { key: safe, value: 3, session: short, sequence: 1, outcome: sessionExpired }
    stop: expired
    ask: The client whose session lasted only a millisecond sends a command. What should the leader do?
    say: The session has expired on all nodes at the same entry, so its command is refused.
    notes: |
      If it applied the command, it could apply it twice: no node remembers the session any more.
  - restart: L
    say: L restarts from its disk and replays the log, which restores the sessions and their stored results.

expect:
  - value: { key: plain, is: [1, 1], of: all }
    stop: end
    ask: What do the two lists hold now?
    say: Without a session the write was applied twice.
  - value: { key: safe, is: [1, 2], of: all }
    say: With a session, the first command was applied once, although it was sent three times.
  - logs: equal
  - writes: kept
    stop: answer
    ask: So who answers the client after the leader dies?
    say: No node does until the client asks again. Then the new leader answers, using the stored result if the client has a session.
  - safety: holds
  - history: linearizable
    say: No command sent in a session was applied twice. The checker treats a retried command as one operation.
off: { broken: no-duplicate-suppression }
