# yaml-language-server: $schema=scenario.schema.json
name: wiped-node-keeps-its-name
number: 29
title: A node loses its disk, comes back as the same member, and an acknowledged write is lost
lesson: |
  Raft's model does not allow for disks that forget. A node that comes back empty under its old name is still assumed to have the
  entries it once held. Here Y and X are the majority that holds a write, Y forgets it, and Y and Z are a majority that knows nothing of
  it. Two of three nodes never failed, yet the write is gone, even though the client was told that it was safe. In wiped-node-rejoins
  the node comes back as a new member, which has promised nothing, and the write is safe. Jepsen found the mistake in RethinkDB 2.2.3.
narrated: true
model:
  partition: covered
  diskLoss: beyond
exact: true
rules: { broken: wiped-node-keeps-its-name }
group:
  nodes: 3
  options: { electionTimeoutMin: 1m, electionTimeoutMax: 2m, heartbeatInterval: 20ms, checkQuorum: false }
seed: 1

steps:
  - campaign: { node: n1, forced: true }
    say: Timeouts are so long here that no node starts an election by itself. n1 is told to start one.
  - when: { leader: agreed }
    say: n1 leads term 1.
    if: [{ role: { of: n1, is: leader } }, { term: { of: n1, exactly: 1 } }]
  - pick: { X: n1, Y: n2, Z: n3 }
    say: The group has three nodes.
  - isolate: Z
    say: Z is cut off.
  - set: { key: choice, value: juice }
    say: X and Y hold the write, and the client is told that it is safe.
  - wipe: Y
    say: Y crashes, and its disk is lost.
  - restart: Y
    say: Y comes back with an empty disk under its old name.
  - partition: [[X], [Y, Z]]
    say: X is cut off, and Z is back.
  - campaign: { node: Z, forced: true }
    say: Z starts an election. Its log does not hold the write.
  - when: { role: { of: Z, is: leader } }
    say: Y would have refused, but it has lost its log and votes for Z.
  - expect: { value: { key: choice, absent: true } }
    say: A linearizable read says that there is no such key.
  - heal: network
    say: X comes back, in a lower term than Z.
  - expect: { role: { of: X, is: follower } }
    say: X follows Z. It knows that its entry is committed and does not remove it, so the two can never agree again.

expect:
  - value: { key: choice, absent: true, of: [Y, Z] }
    say: The acknowledged write is gone from a majority.
  - safety: { violated: leaderCompleteness }
