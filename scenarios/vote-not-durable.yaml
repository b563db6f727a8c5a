# yaml-language-server: $schema=scenario.schema.json
name: vote-not-durable
number: 28
title: Two leaders in one term, because a vote was sent before it was on the disk
lesson: |
  A vote is a promise not to vote again in the same term, and that promise has to survive a crash (paper, figure 2, 'updated on stable
  storage before responding'; dissertation, section 3.8). A node that answers first and writes later may forget its promise after a
  restart. Here its disk stalls when it votes for C, it crashes and comes back quickly, and votes for L in the same term. If the node
  followed the rule, C would get no answer while the disk was stalled, and so would not win a majority.
narrated: true
model:
  slowDisk: covered
  crash: covered
  cut: covered
  partition: covered
exact: true
rules: { broken: vote-not-durable }
group:
  nodes: 3
  options: { electionTimeoutMin: 1m, electionTimeoutMax: 2m, heartbeatInterval: 20ms, checkQuorum: false, maxInflightMessages: 65536 }
seed: 1
workload: { clients: 8, keys: 8, think: 1ms, reads: 0, timeout: 500ms }

steps:
  - campaign: { node: n1, forced: true }
    say: Timeouts are so long here that no node starts an election by itself. n1 is told to start one.
  - when: { leader: agreed }
    say: n1 leads term 1, and eight clients write.
    if: [{ role: { of: n1, is: leader } }, { term: { of: n1, exactly: 1 } }]
  - pick: { L: n1, B: n2, C: n3 }
    say: The group has three nodes.
  - mark: usual
  - expect: { acknowledged: { since: usual, atLeast: 100 } }
    say: The group is working normally.
  - disk: { node: B, stall: true }
    stop: disk
    ask: B's disk is about to stall. May B still vote?
    say: B's disk stalls. B keeps running, but all its disk writes have to wait.
    notes: |
      It may decide, but it must not tell anyone before its vote is on the disk. These nodes have a bug and tell at once.
  - mark: stall
  - expect: { acknowledged: { since: stall, atLeast: 1000 } }
    say: L and C form a majority and keep working. Writes pile up for B's disk, and the latest are unlikely to survive a crash.
  - cut: { from: L, to: B }
    say: L and B cannot reach each other any more.
  - wait: 50ms
  - cut: { from: L, to: C }
    say: L and C cannot reach each other either. C has every entry that B has, and more.
  - campaign: { node: C, forced: true }
    stop: vote
    ask: C is about to ask B for its vote, and B's disk is still stalled. What should B do?
    say: C starts an election in term 2.
    if: { term: { of: C, exactly: 2 } }
  - when: { role: { of: C, is: leader } }
    within: 1s
    say: B has granted C its vote, although its disk is stalled. That is the mistake. C leads term 2.
    if: { term: { of: C, exactly: 2 } }
  - crash: B
    stop: crash
    ask: B has sent C its vote, and is about to crash. What will B remember?
    say: B crashes at this very moment. Its vote is not on its disk.
  - isolate: C
    add: false
    say: C is cut off from all the other nodes.
  - disk: { node: B }
    say: B's disk recovers.
  - restart: B
    say: B restarts with no record of term 2.
    if: { term: { of: B, exactly: 1 } }
  - stepDown: L
    say: L has not heard of term 2 either. It steps down in term 1.
    if: { term: { of: L, exactly: 1 } }
  - campaign: { node: L, forced: true }
    say: L starts an election in term 2.
    if: { term: { of: L, exactly: 2 } }
  - expect: { role: { of: L, is: leader } }
    say: B votes once more in term 2, this time for L. L leads term 2.
    if: { term: { of: L, exactly: 2 } }
  - expect: { role: { of: C, is: leader } }
    within: 0s
    say: C still leads term 2, too.
    if: { term: { of: C, exactly: 2 } }

expect:
  - safety: { violated: electionSafety }
    stop: end
    ask: L and C both lead term 2. Which of Raft's guarantees is broken?
    say: Two nodes have been leader in the same term.
