# A run of the search with seed 33, shrunk until no step can go.
# It holds as it is. It violates CommittedOnQuorum if a follower commits up to the end of its log instead of the last verified entry.
# The comments tell the run with that bug. To plant it in a test, remove the '#' of the next line.
# rules: { broken: follower-commits-unverified }
title: A test of CommittedOnQuorum
byHand: true
group:
  nodes: 3
  preset: paper
off: { broken: follower-commits-unverified }
steps:
  - fire: n2  # n2 starts an election for term 1
  - deliver: { from: n2, to: n1, kind: RequestVote }  # n1 votes for n2 in term 1
  - deliver: { from: n1, to: n2, kind: RequestVoteReply }  # n2 becomes leader of term 1 and appends entry 1 of term 1
  - deliver: { from: n2, to: n1, kind: Entries }  # n1 appends entry 1 of term 1
  - deliver: { from: n2, to: n3, kind: Entries }  # n3 enters term 1 and appends entry 1 of term 1
  - set: { key: x, value: 8, via: n2, background: true }  # n2 appends entry 2 of term 1
  - fire: n3  # n3 starts an election for term 2
  - deliver: { from: n3, to: n1, kind: RequestVote }  # n1 votes for n3 in term 2
  - deliver: { from: n1, to: n3, kind: RequestVoteReply }  # n3 becomes leader of term 2 and appends entry 2 of term 2
  - deliver: { from: n3, to: n1, kind: Entries }  # n1 appends entry 2 of term 2
  - deliver: { from: n1, to: n3, kind: AppendEntriesReply }
  - get: { key: x, via: n3, background: true }
  - deliver: { from: n3, to: n2, kind: Heartbeat }  # n3 commits entries 1 to 2 of terms 1 and 2; n2 steps down in term 2 and commits entries 1 to 2 of term 1; n2 treats entry 2 of term 1 as committed, although the message of n3 confirms its log only up to entry 1
expect:
  - safety: holds
