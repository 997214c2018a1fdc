package main

import (
	"fmt"

	pb "go.etcd.io/etcd/raft/raftpb"
)

// Orders, as the program numbers them (src/raft/wire.cc). Each names its group.
const (
	orderOpen     = 1
	orderClose    = 2
	orderTick     = 3
	orderStep     = 4
	orderPropose  = 5
	orderWritten  = 6
	orderChange   = 7
	orderRead     = 8
	orderTransfer = 9
	orderCampaign = 10
	orderExpire   = 11
	orderRelease  = 12
	orderPassOver = 13
)

// All groups of one node. One thread at a time.
type node struct {
	electionTicks  int
	heartbeatTicks int
	openEntriesMax uint64
	groups         map[uint64]*group
	touched        []*group // In the order in which this turn met them: a run must replay.
	out            writer
	came           pb.Message // Of the order at hand. It is large, and would else be allocated each time.
}

func newNode(electionTicks, heartbeatTicks int, openEntriesMax uint64) *node {
	return &node{electionTicks: electionTicks, heartbeatTicks: heartbeatTicks, openEntriesMax: openEntriesMax, groups: map[uint64]*group{}}
}

// Returns false if the orders cannot be read: then some of them were carried out, and the node is of no more use.
func (n *node) turn(orders []byte) bool {
	n.out.bytes = n.out.bytes[:0]
	n.touched = n.touched[:0]
	r := &reader{bytes: orders, ok: true}
	for len(r.bytes) > 0 && r.ok {
		n.carryOut(r)
	}
	for _, g := range n.touched {
		g.isTouched = false
		n.guard(g, g.drain)
	}
	return r.ok
}

func (n *node) carryOut(r *reader) {
	order, id := r.u8(), r.number()
	g := n.groups[id]
	if order == orderOpen {
		g = &group{id: id, node: n}
		n.groups[id] = g
	}
	if g == nil {
		// Closed earlier in this turn, or by a panic that the program has yet to hear of.
		g = &group{id: id, node: n, isClosed: true}
	}
	g.carryOut(order, r)
}

func (n *node) touch(g *group) {
	if !g.isTouched {
		g.isTouched = true
		n.touched = append(n.touched, g)
	}
}

// Where a log does not fit the library panics. That ends this group and no other; what it said in this call is dropped.
func (n *node) guard(g *group, run func()) {
	if g.isClosed {
		return
	}
	start := len(n.out.bytes)
	defer func() {
		if reason := recover(); reason != nil {
			n.out.bytes = n.out.bytes[:start]
			n.out.u8(reportClosed)
			n.out.numbers(g.id)
			n.out.text([]byte(fmt.Sprint(reason)))
			g.close()
		}
	}()
	run()
}

// The library tells a lot; only what it panics with is of use, and that is the group's end.
type quiet struct{}

func (quiet) Debug(...interface{})            {}
func (quiet) Debugf(string, ...interface{})   {}
func (quiet) Error(...interface{})            {}
func (quiet) Errorf(string, ...interface{})   {}
func (quiet) Info(...interface{})             {}
func (quiet) Infof(string, ...interface{})    {}
func (quiet) Warning(...interface{})          {}
func (quiet) Warningf(string, ...interface{}) {}
func (quiet) Fatal(v ...interface{})          { panic(fmt.Sprint(v...)) }
func (quiet) Panic(v ...interface{})          { panic(fmt.Sprint(v...)) }
func (quiet) Fatalf(format string, v ...interface{}) {
	panic(fmt.Sprintf(format, v...))
}
func (quiet) Panicf(format string, v ...interface{}) {
	panic(fmt.Sprintf(format, v...))
}
