# yaml-language-server: $schema=scenario.schema.json
name: cloudflare-plain
number: 12
title: One follower is cut off from the leader only (Cloudflare 2020, plain Raft)
lesson: |
  In November 2020 a switch at Cloudflare partially failed. Two etcd nodes could not reach each other, but a third could reach both.
  Raft's model covers a lost link, so the group stays safe, but plain Raft does not stabilize. The node that does not hear the leader
  starts an election, in a higher term each time. The node in between adopts the term, the leader learns of it and steps down although
  nothing is wrong with it, and writes stall until a new leader is elected. If the winner is again at one end of the missing link, the
  cycle repeats; it ends only if the node in the middle happens to win. Compare this with cloudflare-prevote, which cuts the same link
  but uses PreVote and CheckQuorum.
narrated: true
model:
  cut: covered
group:
  nodes: 3
  options: { electionTimeoutMin: 300ms, electionTimeoutMax: 600ms, preVote: false, checkQuorum: false, leaderStickiness: false }
seed: 52
workload: { clients: 3, keys: 4, think: 10ms, reads: 0.3, timeout: 500ms }

steps:
  - when: { leader: agreed }
    say: Three nodes have elected a leader, and three clients read and write.
  - mark: start
  - pick: { L: leader, F: follower, M: others }
    say: L is the leader. F will lose its link to L, but M will still reach both.
  - expect: { acknowledged: { since: start, atLeast: 50 } }
    say: On a healthy network, writes are acknowledged steadily.
  - mark: cut
  - cut: { from: L, to: F }
    stop: cut
    ask: The link between L and F is about to fail. M still reaches both. Does the group need another leader?
    say: The link between L and F is cut. L and M are still a majority.
  - expect: { term: { since: cut, atLeast: 2 } }
    stop: term
    ask: F no longer hears from a leader. What will it do, and what does that mean for L?
    say: The term has risen. A node without a leader starts elections, and a leader that sees their higher term must step down.
    notes: |
      A higher term always wins. That is what keeps Raft safe, and here it costs a good leader.
  - expect: { elections: { since: cut, atLeast: 1 } }
    say: So there has to be an election, although L and M never lost contact.
  - wait: 4s
    stop: again
    ask: There will be a new leader, and the link is still cut. Is that the end of it?
    say: It depends on the winner. If M wins, it can reach both L and F. If L or F wins, the other is cut off from the leader again.
  - expect: { gap: { since: cut, atLeast: 200ms } }
    say: For at least 200 ms, no write was acknowledged.
  - mark: healing
  - heal: network
    stop: heal
    ask: The link is about to be restored. What does it take to stabilize the group?
    say: The link is restored.
  - expect: { leader: agreed }
    say: All it takes is one leader that every other node can hear.
  - expect: { acknowledged: { since: healing, atLeast: 50 } }
    say: Writes continue.

expect:
  - leader: agreed
  - logs: equal
  - writes: kept
    say: No acknowledged write is lost.
  - safety: holds
  - history: linearizable
off: { options: { preVote: true } }
