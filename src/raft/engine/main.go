// The shared object that src/raft/core.cc opens: etcd's Raft library behind one call a turn for all groups of a node.
// Bytes in, bytes out; docs/decisions/0035-raft-engine.md says why, src/raft/wire.h has the layout's other end.
package main

// #include <stdint.h>
import "C"

import (
	"math/rand"
	"runtime/debug"
	"sync"
	"unsafe"

	"go.etcd.io/etcd/raft"
)

// Raised with every change of the layout. The program refuses an object of another layout.
const layout = 2

var (
	nodesLock  sync.Mutex
	nodes      = map[C.uint32_t]*node{}
	lastNumber C.uint32_t
)

func main() {}

// Little stays alive here and much passes through, so by default the collector would run after each 4 MB.
func init() { debug.SetGCPercent(400) }

//export posthorn_raft_layout
func posthorn_raft_layout() C.uint32_t { return layout }

// Makes an empty node and returns its number. Calls for one node must not overlap.
//
//export posthorn_raft_new
func posthorn_raft_new(electionTicks, heartbeatTicks, openEntriesMax C.uint32_t) C.uint32_t {
	raft.SetLogger(quiet{})
	nodesLock.Lock()
	defer nodesLock.Unlock()
	lastNumber++
	nodes[lastNumber] = newNode(int(electionTicks), int(heartbeatTicks), uint64(openEntriesMax))
	return lastNumber
}

//export posthorn_raft_free
func posthorn_raft_free(number C.uint32_t) {
	nodesLock.Lock()
	defer nodesLock.Unlock()
	delete(nodes, number)
}

// Carries out the orders in `in` and returns how many bytes the answer has, or -1 if the orders cannot be read.
// An answer that needs more than `room` is kept for posthorn_raft_answer.
//
//export posthorn_raft_turn
func posthorn_raft_turn(number C.uint32_t, in unsafe.Pointer, size C.uint64_t, out unsafe.Pointer, room C.uint64_t) C.int64_t {
	n := find(number)
	if n == nil || !n.turn(unsafe.Slice((*byte)(in), int(size))) {
		return -1
	}
	return posthorn_raft_answer(number, out, room)
}

//export posthorn_raft_answer
func posthorn_raft_answer(number C.uint32_t, out unsafe.Pointer, room C.uint64_t) C.int64_t {
	answer := find(number).out.bytes
	if len(answer) <= int(room) {
		copy(unsafe.Slice((*byte)(out), int(room)), answer)
	}
	return C.int64_t(len(answer))
}

func find(number C.uint32_t) *node {
	nodesLock.Lock()
	defer nodesLock.Unlock()
	return nodes[number]
}

// The library draws its election time-outs from a generator of its own. Simulations seed it, so that a run replays.
type lockedRand struct {
	mu   sync.Mutex
	rand *rand.Rand
}

//go:linkname globalRand go.etcd.io/etcd/raft.globalRand
var globalRand *lockedRand

//export posthorn_raft_seed
func posthorn_raft_seed(seed C.uint64_t) {
	globalRand.mu.Lock()
	defer globalRand.mu.Unlock()
	globalRand.rand = rand.New(rand.NewSource(int64(seed)))
}
