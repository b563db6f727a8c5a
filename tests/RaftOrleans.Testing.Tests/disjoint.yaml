# A run of the search with seed 1, shrunk until no step can go.
# It holds with standard Raft. It fails with the variant 'disjoint-quorums':
#   CommittedOnQuorum is violated, because n2 treats entry 1 of term 1 as committed, but it is on 1 of 2 disks, and n1 can elect without it
title: A test of CommittedOnQuorum
byHand: true
group:
  nodes: 2
  preset: paper
  variant: disjoint-quorums
steps:
  - fire: n2  # n2 starts an election for term 1
  - sync: n2  # n2 becomes leader of term 1 and appends entry 1
  - sync: n2  # n2 commits entry 1
expect:
  - safety: holds
