// A complete Raft node for the laboratory: go build raft.go && raft fuzz --node ./raft
//
// It has the rules of raft.py. Numbers such as (5.2) are sections of the Raft paper, (D 6.4) is one of Ongaro's dissertation.
// Go iterates over a map in a random order, so nothing here does: a run would not repeat.
package main

import (
	"encoding/json"
	"math/rand"
	"os"
	"reflect"
	"sort"
)

const (
	minElectionTimeout = 150 // milliseconds, as all times
	maxElectionTimeout = 300
	heartbeat          = 50
	gather             = 1 // a write waits this long for others, so that a burst needs few messages
	mostEntries        = 8 // in one message; a follower that lacks more gets them in parts
)

// Input is what reaches the node. The event says which fields it has.
type Input struct {
	Event, Op, Key string
	Now            float64
	ID, From       any // a node's name, or a client's number; a sender's name, or the value that cas expects
	Nodes          []string
	Seed           int64
	Disk           *Disk
	Body           Message
	Value          any
}

type Disk struct {
	Term int64   `json:"term"`
	Vote *string `json:"vote"`
	Log  []Entry `json:"log"`
}

type Entry struct {
	Term    int64  `json:"term"`
	Command object `json:"command,omitempty"`
}

type object = map[string]any

// Message has the fields of all four messages between nodes.
type Message struct {
	Type         string  `json:"type"`
	Term         int64   `json:"term"`
	LastTerm     int64   `json:"lastTerm,omitempty"`
	LastIndex    int     `json:"lastIndex,omitempty"`
	Granted      bool    `json:"granted,omitempty"`
	Success      bool    `json:"success,omitempty"`
	Previous     int     `json:"previous,omitempty"`
	PreviousTerm int64   `json:"previousTerm,omitempty"`
	Entries      []Entry `json:"entries,omitempty"`
	Commit       int     `json:"commit,omitempty"`
	Round        int     `json:"round,omitempty"`
	Match        int     `json:"match,omitempty"`
	Next         int     `json:"next,omitempty"`
}

// waiting is a client's request: a write with the term of its entry, or a read with the round that must confirm it.
type waiting struct {
	term  int64
	round int
	id    any
	key   string
}

type Raft struct {
	id            string
	nodes, others []string
	majority      int
	random        *rand.Rand

	// What a crash leaves (figure 2). Entry 0 stands before the first one, so that indexes begin with 1.
	term int64
	vote *string
	log  []Entry

	// What a crash takes.
	role            string
	leader          *string
	votes           map[string]bool
	commit, applied int
	keys            map[string]any  // the state machine
	writes          map[int]waiting // by the index of their entries
	reads           []waiting
	round           int // goes up with each read; messages carry it, and answers return it

	// What a leader knows of each node: the next entry to send, the last one that it holds, the last round that it confirmed.
	next, match, confirmed map[string]int

	// The input that is handled, and what follows from it.
	now, wake     float64
	sent, replies []object
	isChanged     bool
	changedFrom   int
}

func newRaft(start Input) *Raft {
	r := &Raft{id: start.ID.(string), nodes: start.Nodes, majority: len(start.Nodes)/2 + 1, random: rand.New(rand.NewSource(start.Seed)),
		log: []Entry{{}}, role: "follower", keys: map[string]any{}, writes: map[int]waiting{}, now: start.Now}
	if start.Disk != nil {
		r.term, r.vote, r.log = start.Disk.Term, start.Disk.Vote, append(r.log, start.Disk.Log...)
	}
	for _, node := range r.nodes {
		if node != r.id {
			r.others = append(r.others, node)
		}
	}
	r.setElectionTimer()
	return r
}

// handle returns all that follows from an input. Nothing of it leaves before the disk has what is to persist, so no rule needs to wait for it.
func (r *Raft) handle(in Input) object {
	r.now, r.sent, r.replies, r.isChanged, r.changedFrom = in.Now, []object{}, []object{}, false, len(r.log)
	switch in.Event {
	case "start":
		r.changedFrom = 1
	case "timer":
		if r.role == "leader" {
			r.replicate()
		} else {
			r.standForElection()
		}
	case "message":
		r.receive(in.From.(string), in.Body)
	case "request":
		r.serve(in)
	}
	r.advanceCommit()
	r.apply()
	r.answerReads()

	entries := r.log[r.changedFrom:]
	out := object{"send": r.sent, "reply": r.replies, "wake": r.wake, "role": r.role, "term": r.term, "vote": r.vote,
		"leader": r.leader, "commit": r.commit, "log": object{"from": r.changedFrom, "entries": entries}}
	if r.isChanged {
		out["persist"] = Disk{r.term, r.vote, entries}
		out["keep"] = r.changedFrom - 1 // the entries before stay on the disk
	}
	if in.Event == "start" {
		out["knows"] = []string{"cas", "delete", "append"}
	}
	return out
}

// Elections (5.2)

func (r *Raft) setElectionTimer() {
	r.wake = r.now + minElectionTimeout + r.random.Float64()*(maxElectionTimeout-minElectionTimeout)
}

func (r *Raft) standForElection() {
	r.role, r.leader, r.votes = "candidate", nil, map[string]bool{}
	r.term, r.vote, r.isChanged = r.term+1, &r.id, true
	r.setElectionTimer()
	last := len(r.log) - 1
	for _, node := range r.others {
		r.send(node, Message{Type: "RequestVote", LastTerm: r.log[last].Term, LastIndex: last})
	}
	r.countVote(r.id)
}

func (r *Raft) onRequestVote(candidate string, m Message) {
	last := len(r.log) - 1
	isUpToDate := m.LastTerm > r.log[last].Term || m.LastTerm == r.log[last].Term && m.LastIndex >= last // (5.4.1)
	granted := m.Term == r.term && (r.vote == nil || *r.vote == candidate) && isUpToDate
	if granted {
		r.vote, r.isChanged = &candidate, true
		r.setElectionTimer()
	}
	r.send(candidate, Message{Type: "RequestVoteReply", Granted: granted})
}

func (r *Raft) countVote(voter string) {
	r.votes[voter] = true
	if len(r.votes) >= r.majority {
		r.lead()
	}
}

func (r *Raft) lead() {
	r.role, r.leader = "leader", &r.id
	r.next, r.match, r.confirmed = map[string]int{}, map[string]int{}, map[string]int{}
	for _, node := range r.nodes {
		r.next[node] = len(r.log)
	}
	r.append(len(r.log), []Entry{{Term: r.term}}) // an entry without a command, which commits all before it (8)
	r.replicate()
}

func (r *Raft) follow(term int64, leader *string) {
	if term > r.term {
		r.term, r.vote, r.isChanged = term, nil, true
	}
	if r.role == "leader" {
		r.setElectionTimer()
	}
	r.role, r.leader = "follower", leader
}

// The log (5.3)

// append puts entries into the log from an index on. What was there is gone.
func (r *Raft) append(index int, entries []Entry) {
	r.log = append(r.log[:index], entries...)
	r.changedFrom, r.isChanged = index, true
}

func (r *Raft) replicate() {
	r.wake = r.now + heartbeat
	for _, node := range r.others {
		r.sendEntries(node)
	}
}

func (r *Raft) sendEntries(node string) {
	first := r.next[node]
	entries := r.log[first:]
	if len(entries) > mostEntries {
		entries = entries[:mostEntries]
	}
	r.next[node] += len(entries) // they will arrive; if not, the follower refuses what comes after them
	r.send(node, Message{Type: "AppendEntries", Previous: first - 1, PreviousTerm: r.log[first-1].Term, Entries: entries,
		Commit: r.commit, Round: r.round})
}

func (r *Raft) onAppendEntries(leader string, m Message) {
	if m.Term < r.term {
		r.send(leader, Message{Type: "AppendEntriesReply"}) // says nothing but the later term
		return
	}
	r.follow(m.Term, &leader)
	r.setElectionTimer()
	if m.Previous >= len(r.log) || r.log[m.Previous].Term != m.PreviousTerm {
		// The leader goes back by a term at a time, not by an entry.
		first := least(m.Previous, len(r.log))
		for first > 1 && first < len(r.log) && r.log[first-1].Term == r.log[m.Previous].Term {
			first--
		}
		r.send(leader, Message{Type: "AppendEntriesReply", Next: first, Round: m.Round})
		return
	}
	for i, entry := range m.Entries {
		index := m.Previous + 1 + i
		if index >= len(r.log) || r.log[index].Term != entry.Term {
			r.append(index, m.Entries[i:])
			break
		}
	}
	verified := m.Previous + len(m.Entries) // what follows in the log may not be the leader's
	r.commit = most(r.commit, least(m.Commit, verified))
	r.send(leader, Message{Type: "AppendEntriesReply", Success: true, Match: verified, Round: m.Round})
}

func (r *Raft) onAppendEntriesReply(follower string, m Message) {
	r.confirmed[follower] = most(r.confirmed[follower], m.Round)
	r.match[follower] = most(r.match[follower], m.Match)
	if !m.Success {
		r.next[follower] = m.Next // what it has refused comes again, from there on
	}
	r.next[follower] = most(r.next[follower], r.match[follower]+1)
	if r.next[follower] < len(r.log) {
		r.sendEntries(follower)
	}
}

func (r *Raft) advanceCommit() {
	if r.role == "leader" {
		r.match[r.id] = len(r.log) - 1
		held := r.reachedByMajority(r.match)
		if held > r.commit && r.log[held].Term == r.term { // earlier terms are not counted (5.4.2)
			r.commit = held
		}
	}
}

func (r *Raft) reachedByMajority(progress map[string]int) int {
	values := []int{}
	for _, node := range r.nodes {
		values = append(values, progress[node])
	}
	sort.Sort(sort.Reverse(sort.IntSlice(values)))
	return values[r.majority-1]
}

// Clients (8)

func (r *Raft) serve(request Input) {
	switch {
	case r.role != "leader":
		r.reply(request.ID, "fail", nil)
	case request.Op == "read":
		r.round++
		r.reads = append(r.reads, waiting{round: r.round, id: request.ID, key: request.Key})
		r.replicate()
	default:
		r.writes[len(r.log)] = waiting{term: r.term, id: request.ID}
		r.append(len(r.log), []Entry{{r.term, object{"op": request.Op, "key": request.Key, "value": request.Value, "from": request.From}}})
		if r.wake > r.now+gather {
			r.wake = r.now + gather
		}
	}
}

func (r *Raft) apply() {
	for r.applied < r.commit {
		r.applied++
		entry := r.log[r.applied]
		result := entry.Command != nil && r.execute(entry.Command)
		if asked, ok := r.writes[r.applied]; ok {
			delete(r.writes, r.applied)
			if asked.term == entry.Term {
				r.reply(asked.id, "ok", result)
			} else { // another entry has taken its place
				r.reply(asked.id, "fail", nil)
			}
		}
	}
}

func (r *Raft) execute(command object) bool {
	key, value := command["key"].(string), command["value"]
	list, isList := r.keys[key].([]any)
	switch {
	case command["op"] == "cas" && !reflect.DeepEqual(r.keys[key], command["from"]):
		return false
	case command["op"] == "append" && !isList && r.keys[key] != nil:
		return false
	case command["op"] == "delete":
		delete(r.keys, key)
	case command["op"] == "append":
		r.keys[key] = append(list[:len(list):len(list)], value)
	default:
		r.keys[key] = value
	}
	return true
}

// answerReads answers a read when a majority has confirmed, since it came, that this node leads (D 6.4).
func (r *Raft) answerReads() {
	if r.role != "leader" {
		for _, asked := range r.reads {
			r.reply(asked.id, "fail", nil)
		}
		r.reads = nil
	} else if r.log[r.commit].Term == r.term { // only then does it know all that is committed
		r.confirmed[r.id] = r.round
		for len(r.reads) > 0 && r.reads[0].round <= r.reachedByMajority(r.confirmed) {
			r.reply(r.reads[0].id, "ok", r.keys[r.reads[0].key])
			r.reads = r.reads[1:]
		}
	}
}

// Messages and answers

func (r *Raft) receive(sender string, m Message) {
	if m.Term > r.term {
		r.follow(m.Term, nil) // (5.1)
	}
	switch {
	case m.Type == "RequestVote":
		r.onRequestVote(sender, m)
	case m.Type == "AppendEntries":
		r.onAppendEntries(sender, m)
	case m.Term < r.term: // an answer to an earlier term counts no more
	case m.Type == "RequestVoteReply" && r.role == "candidate" && m.Granted:
		r.countVote(sender)
	case m.Type == "AppendEntriesReply" && r.role == "leader":
		r.onAppendEntriesReply(sender, m)
	}
}

func (r *Raft) send(to string, m Message) {
	m.Term = r.term
	r.sent = append(r.sent, object{"to": to, "body": m})
}

func (r *Raft) reply(id any, outcome string, value any) {
	r.replies = append(r.replies, object{"id": id, "outcome": outcome, "value": value, "leader": r.leader})
}

func least(a, b int) int {
	if a < b {
		return a
	}
	return b
}

func most(a, b int) int {
	if a > b {
		return a
	}
	return b
}

func main() {
	input, output := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	input.UseNumber()
	var node *Raft
	for {
		var in Input
		if input.Decode(&in) != nil {
			return
		}
		if in.Event == "start" {
			node = newRaft(in) // a process serves all lives of its node, one after the other
		}
		output.Encode(node.handle(in))
	}
}
