# yaml-language-server: $schema=scenario.schema.json
name: entry-on-two-of-five
number: 45
title: 'An entry is on two of five nodes when its leader crashes: two possible endings'
lesson: |
  The next election decides whether such an entry survives. A leader never removes entries from its own log, so a winner that holds the
  entry copies it to the others and commits it. But the three nodes without the entry are a majority and can elect one of themselves,
  which overwrites it (paper, sections 5.3 and 5.4.1). Both endings are correct, because the entry was not committed and the client got
  no answer. For a client, a timeout therefore means "unknown", never "not written".
narrated: true
model:
  partition: covered
  crash: covered
group:
  nodes: 5
  # Plain Raft. The timeouts are so long that only the steps start elections.
  options:
    electionTimeoutMin: 30m
    electionTimeoutMax: 1h
    preVote: false
    checkQuorum: false
    leaderStickiness: false
    leases: false

steps:
  - campaign: n1
  - when: { commit: { atLeast: 1 } }
  - when: { logs: equal }
  - when: { leader: agreed }
    say: n1 leads term 1. The same failure will happen twice, with different endings.
    if: [{ role: { of: n1, is: leader } }, { term: { of: n1, exactly: 1 } }]
  - partition: [[n1, n2], [n3, n4, n5]]
  - set: { key: choice, value: tea, via: n1, timeout: 1s, outcome: unknown }
    stop: tea
    ask: n1 is cut off from n3, n4 and n5, and reaches only n2. A client writes "tea". What will the client be told?
    say: Nothing. n1 sends "tea" to n2, but two of five nodes are not a majority.
  - expect: { copies: { entry: "2", term: 1, exactly: 2 } }
  - crash: n1
  - heal: network
    say: n1 crashes and the network heals. Of the running nodes, only n2 holds "tea".
  - campaign: n2
    stop: kept
    ask: Suppose that n2 is the first to start an election. What happens to "tea"?
    say: n2 has the most up-to-date log, so it can win. A leader keeps all its entries and copies them to the others.
  - when: { leader: n2 }
  - restart: n1
  - when: { logs: equal }
  - expect: { value: { key: choice, is: tea, of: all } }
    say: 'First ending: "tea" is committed and applied everywhere, although its client never got an answer.'
  - partition: [[n1, n2], [n3, n4, n5]]
  - set: { key: choice, value: milk, via: n2, timeout: 1s, outcome: unknown }
    say: This time, n2 is cut off from n3, n4 and n5, and sends "milk" to n1 only.
  - expect: { copies: { entry: "4", term: 2, exactly: 2 } }
  - crash: n2
  - heal: network
    say: n2 crashes and the network heals. Of the running nodes, only n1 holds "milk".
  - campaign: n5
    stop: lost
    ask: This time n5 times out first, and n5 lacks "milk". Can it win?
    say: Yes. n1 must refuse to vote for n5, but n3, n4 and n5 are a majority without it.
  - when: { leader: n5 }
  - restart: n2
  - when: { logs: equal }
  - expect: { copies: { entry: "4", term: 2, exactly: 0 } }
    say: 'Second ending: n5 has overwritten "milk" with an entry of its own, on n1 and on the restarted n2.'
  - stop: answer
    ask: So does a half-replicated entry survive its leader?
    say: Only if a node that holds it is elected and commits it. Neither write was acknowledged, so both endings are correct.

expect:
  - acknowledged: { exactly: 0 }
  - value: { key: choice, is: tea, of: all }
  - logs: equal
  - writes: kept
  - safety: holds
  - history: linearizable
off: { broken: quorum-too-small }
