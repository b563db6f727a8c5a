"""A small Raft node for Maelstrom's workload lin-kv. It keeps term, vote and log in the directory RAFT_NODE_DIRECTORY.

An argument plants a bug:
  stale-reads  every node answers reads from its own state
  early-acks   the leader answers before a majority has the entry
  no-disk      the node forgets everything when it crashes
"""
import json
import os
import random
import select
import sys
import time

HEARTBEAT = 0.05
ELECTION = 0.3
BUG = sys.argv[1] if len(sys.argv) > 1 else ""


class Node:
    def __init__(self):
        self.name, self.peers, self.output = None, [], []
        self.role, self.term, self.vote = "follower", 0, None
        self.log, self.commit, self.applied, self.state = [[0, None]], 0, 0, {}
        self.votes, self.next, self.match, self.sent, self.waits, self.clients = set(), {}, {}, {}, set(), {}
        self.wait_for_election()
        self.disk = self.open_disk() if BUG != "no-disk" else None

    # The disk: a line for each change of term and vote, and for each change of the log.

    def open_disk(self):
        path = os.path.join(os.environ["RAFT_NODE_DIRECTORY"], "raft")
        if os.path.exists(path):
            with open(path, encoding="utf-8") as old:
                lines = old.read().split("\n")
            for line in lines[:-1]:  # A line without its end was not written completely.
                kind, first, rest = json.loads(line)
                if kind == "term":
                    self.term, self.vote = first, rest
                else:
                    self.log[first:] = rest
            with open(path, "w", encoding="utf-8") as clean:
                clean.write("".join(line + "\n" for line in lines[:-1]))
        return open(path, "a", encoding="utf-8")

    def store(self, kind, first, rest):
        if self.disk:
            self.disk.write(json.dumps([kind, first, rest]) + "\n")

    def flush(self):
        """Sends messages only after what they promise is stored."""
        if self.disk:
            self.disk.flush()
        if self.output:
            sys.stdout.write("".join(self.output))
            sys.stdout.flush()
            self.output.clear()

    def send(self, dest, body):
        self.output.append(json.dumps({"src": self.name, "dest": dest, "body": body}) + "\n")

    def reply(self, request, **body):
        self.send(request["src"], {**body, "in_reply_to": request["body"]["msg_id"]})

    # Elections.

    def wait_for_election(self):
        self.deadline = time.monotonic() + ELECTION * (1 + random.random())

    def set_term(self, term, vote):
        self.term, self.vote = term, vote
        self.store("term", term, vote)

    def step_down(self, term):
        if term > self.term:
            self.set_term(term, None)
        self.role = "follower"

    def campaign(self):
        self.role = "candidate"
        self.set_term(self.term + 1, self.name)
        self.votes = {self.name}
        self.wait_for_election()
        for peer in self.peers:
            self.send(peer, {"type": "vote", "term": self.term, "last": self.last()})
        self.count_votes()

    def last(self):
        return [self.log[-1][0], len(self.log) - 1]

    def on_vote(self, src, body):
        granted = body["term"] == self.term and self.vote in (None, src) and body["last"] >= self.last()
        if granted:
            self.set_term(self.term, src)
            self.wait_for_election()
        self.send(src, {"type": "vote_answer", "term": self.term, "granted": granted})

    def on_vote_answer(self, src, body):
        if self.role == "candidate" and body["term"] == self.term and body["granted"]:
            self.votes.add(src)
            self.count_votes()

    def count_votes(self):
        if 2 * len(self.votes) > len(self.peers) + 1:
            print(f"leads term {self.term}", file=sys.stderr, flush=True)
            self.role = "leader"
            self.next = {peer: len(self.log) for peer in self.peers}
            self.match = {peer: 0 for peer in self.peers}
            self.sent = {peer: 0 for peer in self.peers}
            self.waits = set()
            self.append([[self.term, None]], len(self.log))

    # Replication.

    def append(self, entries, at):
        self.log[at:] = entries
        self.store("log", at, entries)
        if self.role == "leader":
            self.advance()

    def replicate(self):
        """Sends new entries to followers that have answered, and repeats what was not answered with the next heartbeat."""
        now = time.monotonic()
        for peer in self.peers:
            is_behind = self.next[peer] < len(self.log) and peer not in self.waits
            if is_behind or now - self.sent[peer] >= HEARTBEAT:
                before = self.next[peer] - 1
                self.sent[peer] = now
                self.waits.add(peer)
                self.send(peer, {"type": "append", "term": self.term, "before": [self.log[before][0], before],
                                 "entries": self.log[before + 1:before + 200], "commit": self.commit})

    def on_append(self, src, body):
        if body["term"] < self.term:
            self.send(src, {"type": "append_answer", "term": self.term, "match": None, "length": 0})
            return
        self.role = "follower"
        self.wait_for_election()
        term, before = body["before"]
        if before >= len(self.log) or self.log[before][0] != term:
            self.send(src, {"type": "append_answer", "term": self.term, "match": None, "length": min(before, len(self.log))})
            return
        match = before + len(body["entries"])
        for place, entry in enumerate(body["entries"], before + 1):
            if place >= len(self.log) or self.log[place][0] != entry[0]:
                self.append(body["entries"][place - before - 1:], place)
                break
        self.commit = max(self.commit, min(body["commit"], match))
        self.apply()
        self.send(src, {"type": "append_answer", "term": self.term, "match": match, "length": 0})

    def on_append_answer(self, src, body):
        if self.role != "leader" or body["term"] != self.term:
            return
        self.waits.discard(src)
        if body["match"] is None:
            self.next[src] = max(self.match[src] + 1, min(self.next[src] - 1, body["length"]))
        else:
            self.match[src] = max(self.match[src], body["match"])
            self.next[src] = self.match[src] + 1
            self.advance()

    def advance(self):
        """A majority has every entry up to the median, and only an entry of the leader's own term may be counted."""
        stored = sorted([*self.match.values(), len(self.log) - 1], reverse=True)
        median = stored[len(stored) // 2]
        if median > self.commit and self.log[median][0] == self.term:
            self.commit = median
            self.apply()

    def apply(self):
        while self.applied < self.commit:
            self.applied += 1
            term, body = self.log[self.applied]
            answer = self.execute(body) if body else None
            proposed, request = self.clients.pop(self.applied, (None, None))
            if request and proposed == term:
                self.reply(request, **answer)
            elif request:
                self.reply(request, type="error", code=13, text="another leader has used the place in the log")

    # Clients.

    def execute(self, body):
        key, kind = json.dumps(body["key"]), body["type"]
        if kind == "write":
            self.state[key] = body["value"]
        elif key not in self.state:
            return {"type": "error", "code": 20, "text": "no such key"}
        elif kind == "read":
            return {"type": "read_ok", "value": self.state[key]}
        elif self.state[key] != body["from"]:
            return {"type": "error", "code": 22, "text": f"the key holds {self.state[key]}"}
        else:
            self.state[key] = body["to"]
        return {"type": kind + "_ok"}

    def on_client(self, request):
        body = request["body"]
        if BUG == "stale-reads" and body["type"] == "read":
            self.reply(request, **self.execute(body))
        elif self.role != "leader":
            self.reply(request, type="error", code=11, text="this node does not lead")
        else:
            if BUG == "early-acks" and body["type"] == "write":
                self.reply(request, type="write_ok")
            else:
                self.clients[len(self.log)] = (self.term, request)
            self.append([[self.term, body]], len(self.log))

    # The loop.

    def receive(self, message):
        src, body = message["src"], message["body"]
        if body["type"] == "init":
            self.name = body["node_id"]
            self.peers = [node for node in body["node_ids"] if node != self.name]
            self.reply(message, type="init_ok")
        elif src not in self.peers:
            self.on_client(message)
        else:
            if body["term"] > self.term:
                self.step_down(body["term"])
            getattr(self, "on_" + body["type"])(src, body)

    def run(self):
        rest = b""
        while True:
            if self.name and self.role == "leader":
                self.replicate()
            elif self.name and time.monotonic() >= self.deadline:
                self.campaign()
            self.flush()
            wait = HEARTBEAT if self.role == "leader" else max(0, self.deadline - time.monotonic())
            if select.select([0], [], [], wait)[0]:
                read = os.read(0, 1 << 16)
                if not read:
                    return
                *lines, rest = (rest + read).split(b"\n")
                for line in lines:
                    self.receive(json.loads(line))


Node().run()
