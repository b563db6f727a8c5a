// A starting point for a Raft node. It answers every input correctly, but it elects nobody.
//
// Begin with the elections, until this test passes:
//
//	go build node.go
//	raft course mit-6.5840 --only TestInitialElection3A --node ./node
//
// Then search for violations:
//
//	raft fuzz --node ./node
//
// Each line of standard input is an input, and gets one line of standard output. Write notes to standard error.
// Take time and random numbers only from the inputs, as here. Use no goroutines, and do not iterate over maps: their order is random.
// Then every run repeats.
package main

import (
	"encoding/json"
	"math/rand"
	"os"
)

const (
	minElectionTimeout = 150 // milliseconds, as all times
	maxElectionTimeout = 300
)

type object = map[string]any

// Input has the fields of all inputs. Event says which it is.
type Input struct {
	Event string
	Now   float64
	ID    any             // start: the node's own name, such as "n1"; request: its number
	Nodes []string        // start: the names of all nodes
	Seed  int64           // start
	Disk  *Disk           // start: what was stored last, or nil
	From  any             // message: the name of its sender
	Body  json.RawMessage // message: what the sender gave to tell
	Op    string          // request: "read" or "write"
	Key   string          // request
	Value any             // request: what to write
}

// Disk is what the node must not forget in a crash.
type Disk struct {
	Term int64   `json:"term"`
	Vote *string `json:"vote"`
	Log  []Entry `json:"log"`
}

type Entry struct {
	Term    int64  `json:"term"`
	Command object `json:"command"` // the request with "op", "key" and "value"
}

type Node struct {
	id        string
	nodes     []string
	random    *rand.Rand
	disk      Disk
	role      string
	leader    *string
	commit    int
	now, wake float64
	output    object
	sent      []object
	answers   []object
}

// start begins a life of the node, the first one or one after a crash. It may know nothing but this.
func start(in Input) *Node {
	n := &Node{id: in.ID.(string), nodes: in.Nodes, random: rand.New(rand.NewSource(in.Seed)), role: "follower", now: in.Now}
	n.disk.Log = []Entry{}
	if in.Disk != nil {
		n.disk = *in.Disk
	}
	n.setTimer()
	return n
}

func (n *Node) onTimer() {
	// No leader was heard of for a while. Become a candidate here: a new term, a vote for yourself, and tell for each other node.
	// A leader sends its entries here, or a heartbeat.
	n.setTimer()
}

func (n *Node) onMessage(sender string, body json.RawMessage) {
	// Another node has sent this body with tell. Answer requests for votes and entries here, and count the answers to yours.
}

func (n *Node) onRequest(request Input) {
	// A client wants to "read" or "write" a key. A leader puts writes into its log here, and answers "ok" when they are committed.
	// The answer to a read also has the value, or nil for a key that does not exist.
	n.answer(request.ID, "fail", nil) // this was not done, and never will be
}

func (n *Node) setTimer() {
	n.wake = n.now + minElectionTimeout + n.random.Float64()*(maxElectionTimeout-minElectionTimeout)
}

// store must be called whenever the disk has changed. Nothing that follows from this input leaves before the disk has it.
func (n *Node) store() {
	n.output["persist"] = n.disk
}

// tell sends any JSON to another node. Its "type" names the message in pictures.
func (n *Node) tell(node string, body any) {
	n.sent = append(n.sent, object{"to": node, "body": body})
}

// answer answers a client. The outcome is "ok"; "fail" if it was not done and never will be; "unknown" otherwise.
func (n *Node) answer(request any, outcome string, value any) {
	n.answers = append(n.answers, object{"id": request, "outcome": outcome, "value": value, "leader": n.leader})
}

func (n *Node) handle(in Input) object {
	n.now, n.output, n.sent, n.answers = in.Now, object{}, []object{}, []object{}
	switch in.Event {
	case "timer":
		n.onTimer()
	case "message":
		n.onMessage(in.From.(string), in.Body)
	case "request":
		n.onRequest(in)
	}
	n.output["send"], n.output["reply"], n.output["wake"] = n.sent, n.answers, n.wake

	// What it tells of itself is checked after every event.
	n.output["role"], n.output["term"], n.output["vote"], n.output["leader"] = n.role, n.disk.Term, n.disk.Vote, n.leader
	n.output["log"], n.output["commit"] = object{"from": 1, "entries": n.disk.Log}, n.commit
	return n.output
}

func main() {
	input, output := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	input.UseNumber()
	var node *Node
	for {
		var in Input
		if input.Decode(&in) != nil {
			return
		}
		if in.Event == "start" {
			node = start(in)
		}
		output.Encode(node.handle(in))
	}
}
