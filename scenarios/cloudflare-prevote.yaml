# yaml-language-server: $schema=scenario.schema.json
name: cloudflare-prevote
number: 12
title: One follower is cut off from the leader only (Cloudflare 2020, PreVote and CheckQuorum)
lesson: |
  This scenario cuts the same link as cloudflare-plain, but turns on PreVote and CheckQuorum. The node that does not hear the leader
  asks whether it could win. The node in between still hears from the leader and ignores the request, so neither the term nor the leader
  changes. CheckQuorum is the other half of the solution. It makes a leader step down when it loses its majority, so ignoring candidates
  cannot keep a useless leader in place. The price is that the disconnected node lags behind until the link is restored, but clients do
  not notice.
narrated: true
model:
  cut: covered
group:
  nodes: 3
  options: { electionTimeoutMin: 600ms, electionTimeoutMax: 1200ms, preVote: true, checkQuorum: true, leaderStickiness: true }
seed: 1
workload: { clients: 3, keys: 4, think: 10ms, reads: 0.3, timeout: 500ms }

steps:
  - when: { leader: agreed }
    say: Three nodes have elected a leader, and three clients read and write.
  - pick: { L: leader, F: follower, M: others }
    say: L is the leader. F will lose its link to L, but M will still reach both.
  - wait: 1s
  - cut: { from: L, to: F }
    stop: cut
    ask: The link between L and F is about to fail, as in cloudflare-plain. Now PreVote is on. Will L lose its leadership?
    say: The link between L and F is cut. Both still reach M.
  - wait: 100ms
  - mark: cut
  - wait: 6s
    say: F asks M again and again whether it could win an election. M still hears from L, so it ignores F.
    if: [{ role: { of: F, is: preCandidate } }, { leader: L }]
  - expect: { leader: L }
    within: 0s
    stop: leader
    ask: Six seconds have passed. Who leads, and in which term?
    say: L has been the leader the whole time.
    if: { elections: { since: cut, exactly: 0 } }
  - expect: { term: { since: cut, exactly: 0 } }
    say: No node has entered a new term, not even F.
  - expect: { elections: { since: cut, exactly: 0 } }
    say: There was no election.
  - expect: { acknowledged: { since: cut, atLeast: 100 } }
    say: Writes continue through M.
  - expect: { commit: { of: F, since: cut, exactly: 0 } }
    say: F gets no entries, and falls behind.
  - mark: healing
  - heal: network
    stop: heal
    ask: The link is about to be restored. What will F do when it comes back?
    say: The link is restored, so heartbeats can reach F again.
  - wait: 1s
  - expect: { leader: L }
    within: 0s
    say: L is still the leader.
  - expect: { term: { since: cut, exactly: 0 } }
    say: F rejoins as a follower, without an election.
    if: { role: { of: F, is: follower } }

expect:
  - leader: agreed
  - logs: equal
    say: F has caught up.
  - writes: kept
  - safety: holds
  - history: linearizable
off: { options: { preVote: false } }
