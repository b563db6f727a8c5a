"""A complete Raft node for the laboratory: raft fuzz --node "python3 raft.py"

Each line of standard input is an input of the node, each line of standard output is all that follows from it.
Numbers such as (5.2) are sections of the Raft paper, (D 6.4) is one of Ongaro's dissertation.
"""

import json
import random
import sys

ELECTION_TIMEOUT = 150, 300  # milliseconds
HEARTBEAT = 50
GATHER = 1  # a write waits this long for others, so that a burst needs few messages
MOST_ENTRIES = 8  # in one message; a follower that lacks more gets them in parts


class Raft:
    def __init__(self, start):
        self.id, self.nodes = start["id"], start["nodes"]
        self.others = [node for node in self.nodes if node != self.id]
        self.majority = len(self.nodes) // 2 + 1
        self.random = random.Random(start["seed"])

        # What a crash leaves (figure 2). Entry 0 stands before the first one, so that indexes begin with 1.
        disk = start["disk"] or {"term": 0, "vote": None, "log": []}
        self.term, self.vote, self.log = disk["term"], disk["vote"], [{"term": 0}] + disk["log"]

        # What a crash takes.
        self.role, self.leader, self.votes = "follower", None, set()
        self.commit = self.applied = 0
        self.keys = {}  # the state machine
        self.writes = {}  # index of an entry: its term, and the number of the client's request
        self.reads = []  # the round that must confirm each, and the client's request
        self.round = 0  # goes up with each read; messages carry it, and answers return it

        # What a leader knows of each node: the next entry to send, the last one that it holds, the last round that it confirmed.
        self.next, self.match, self.confirmed = {}, {}, {}

        self.now = start["now"]
        self.set_election_timer()

    def handle(self, event):
        """Handles an input. Nothing leaves before the disk has what is to persist, so no rule needs to wait for it."""
        self.now = event["now"]
        self.sent, self.replies, self.is_changed, self.changed_from = [], [], False, len(self.log)
        if event["event"] == "timer":
            self.replicate() if self.role == "leader" else self.stand_for_election()
        elif event["event"] == "message":
            self.receive(event["from"], event["body"])
        elif event["event"] == "request":
            self.serve(event)

        self.advance_commit()
        self.apply()
        self.answer_reads()
        entries = self.log[self.changed_from:]
        output = {"send": self.sent, "reply": self.replies, "wake": self.wake, "role": self.role, "term": self.term,
                  "vote": self.vote, "leader": self.leader, "commit": self.commit, "log": {"from": self.changed_from, "entries": entries}}
        if self.is_changed:
            output["persist"] = {"term": self.term, "vote": self.vote, "log": entries}
            output["keep"] = self.changed_from - 1  # the entries before stay on the disk
        if event["event"] == "start":
            output["log"] = {"from": 1, "entries": self.log[1:]}
            output["knows"] = ["cas", "delete", "append"]
        return output

    # Elections (5.2)

    def set_election_timer(self):
        self.wake = self.now + self.random.uniform(*ELECTION_TIMEOUT)

    def stand_for_election(self):
        self.role, self.leader, self.votes = "candidate", None, set()
        self.term, self.vote, self.is_changed = self.term + 1, self.id, True
        self.set_election_timer()
        for node in self.others:
            self.send(node, "RequestVote", last_term=self.log[-1]["term"], last_index=len(self.log) - 1)
        self.count_vote(self.id)

    def on_request_vote(self, candidate, message):
        is_up_to_date = (message["last_term"], message["last_index"]) >= (self.log[-1]["term"], len(self.log) - 1)  # (5.4.1)
        granted = message["term"] == self.term and self.vote in (None, candidate) and is_up_to_date
        if granted:
            self.vote, self.is_changed = candidate, True
            self.set_election_timer()
        self.send(candidate, "RequestVoteReply", granted=granted)

    def on_request_vote_reply(self, voter, message):
        if message["granted"] and self.role == "candidate":
            self.count_vote(voter)

    def count_vote(self, voter):
        self.votes.add(voter)
        if len(self.votes) >= self.majority:
            self.lead()

    def lead(self):
        self.role, self.leader = "leader", self.id
        self.next = {node: len(self.log) for node in self.nodes}
        self.match = {node: 0 for node in self.nodes}
        self.confirmed = {node: 0 for node in self.nodes}
        self.append(len(self.log), [{"term": self.term}])  # an entry without a command, which commits all before it (8)
        self.replicate()

    def follow(self, term, leader):
        if term > self.term:
            self.term, self.vote, self.is_changed = term, None, True
        if self.role == "leader":
            self.set_election_timer()
        self.role, self.leader = "follower", leader

    # The log (5.3)

    def append(self, index, entries):
        """Puts entries into the log from an index on. What was there is gone."""
        self.log[index:] = entries
        self.changed_from, self.is_changed = index, True

    def replicate(self):
        self.wake = self.now + HEARTBEAT
        for node in self.others:
            self.send_entries(node)

    def send_entries(self, node):
        first = self.next[node]
        entries = self.log[first:first + MOST_ENTRIES]
        self.next[node] += len(entries)  # they will arrive; if not, the follower refuses what comes after them
        self.send(node, "AppendEntries", previous=first - 1, previous_term=self.log[first - 1]["term"], entries=entries,
                  commit=self.commit, round=self.round)

    def on_append_entries(self, leader, message):
        if message["term"] < self.term:
            self.send(leader, "AppendEntriesReply", success=False, match=0, next=0, round=0)  # says nothing but the later term
            return
        self.follow(message["term"], leader)
        self.set_election_timer()
        previous, entries = message["previous"], message["entries"]
        if previous >= len(self.log) or self.log[previous]["term"] != message["previous_term"]:
            # The leader goes back by a term at a time, not by an entry.
            first = min(previous, len(self.log))
            while 1 < first < len(self.log) and self.log[first - 1]["term"] == self.log[previous]["term"]:
                first -= 1
            self.send(leader, "AppendEntriesReply", success=False, match=0, next=first, round=message["round"])
            return
        for index, entry in enumerate(entries, previous + 1):
            if index >= len(self.log) or self.log[index]["term"] != entry["term"]:
                self.append(index, entries[index - previous - 1:])
                break
        verified = previous + len(entries)  # what follows in the log may not be the leader's
        self.commit = max(self.commit, min(message["commit"], verified))
        self.send(leader, "AppendEntriesReply", success=True, match=verified, round=message["round"])

    def on_append_entries_reply(self, follower, message):
        if self.role != "leader":
            return
        self.confirmed[follower] = max(self.confirmed[follower], message["round"])
        self.match[follower] = max(self.match[follower], message["match"])
        if not message["success"]:
            self.next[follower] = message["next"]  # what it has refused comes again, from there on
        self.next[follower] = max(self.next[follower], self.match[follower] + 1)
        if self.next[follower] < len(self.log):
            self.send_entries(follower)

    def advance_commit(self):
        if self.role == "leader":
            self.match[self.id] = len(self.log) - 1
            held = self.reached_by_majority(self.match)
            if held > self.commit and self.log[held]["term"] == self.term:  # earlier terms are not counted (5.4.2)
                self.commit = held

    def reached_by_majority(self, progress):
        return sorted(progress.values(), reverse=True)[self.majority - 1]

    # Clients (8)

    def serve(self, request):
        if self.role != "leader":
            self.reply(request["id"], "fail")
        elif request["op"] == "read":
            self.round += 1
            self.reads.append((self.round, request))
            self.replicate()
        else:
            command = {name: request[name] for name in ("op", "key", "value", "from")}
            self.writes[len(self.log)] = self.term, request["id"]
            self.append(len(self.log), [{"term": self.term, "command": command}])
            self.wake = min(self.wake, self.now + GATHER)

    def apply(self):
        while self.applied < self.commit:
            self.applied += 1
            entry = self.log[self.applied]
            result = self.execute(entry["command"]) if "command" in entry else None
            term, request = self.writes.pop(self.applied, (None, None))
            if request:  # an entry of another term has taken the place of the client's
                self.reply(request, "ok" if term == entry["term"] else "fail", result)

    def execute(self, command):
        key, value = command["key"], command["value"]
        if command["op"] == "cas" and self.keys.get(key) != command["from"]:
            return False
        if command["op"] == "append" and not isinstance(self.keys.get(key, []), list):
            return False
        if command["op"] == "delete":
            self.keys.pop(key, None)
        elif command["op"] == "append":
            self.keys[key] = self.keys.get(key, []) + [value]
        else:
            self.keys[key] = value
        return True

    def answer_reads(self):
        """A read is answered when a majority has confirmed, since it came, that this node leads (D 6.4)."""
        if self.role != "leader":
            for _, request in self.reads:
                self.reply(request["id"], "fail")
            self.reads = []
        elif self.log[self.commit]["term"] == self.term:  # only then does it know all that is committed
            self.confirmed[self.id] = self.round
            while self.reads and self.reads[0][0] <= self.reached_by_majority(self.confirmed):
                _, request = self.reads.pop(0)
                self.reply(request["id"], "ok", self.keys.get(request["key"]))

    # Messages and answers

    def receive(self, sender, message):
        if message["term"] > self.term:
            self.follow(message["term"], None)  # (5.1)
        if message["type"] == "RequestVote":
            self.on_request_vote(sender, message)
        elif message["type"] == "AppendEntries":
            self.on_append_entries(sender, message)
        elif message["term"] == self.term:  # an answer to an earlier term counts no more
            if message["type"] == "RequestVoteReply":
                self.on_request_vote_reply(sender, message)
            else:
                self.on_append_entries_reply(sender, message)

    def send(self, to, type, **body):
        self.sent.append({"to": to, "body": {"type": type, "term": self.term, **body}})

    def reply(self, request, outcome, value=None):
        self.replies.append({"id": request, "outcome": outcome, "value": value, "leader": self.leader})


node = None
for line in sys.stdin:
    event = json.loads(line)
    if event["event"] == "start":
        node = Raft(event)  # a process serves all lives of its node, one after the other
    print(json.dumps(node.handle(event), separators=(",", ":")), flush=True)
