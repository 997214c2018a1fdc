package main

import (
	"encoding/binary"

	pb "go.etcd.io/etcd/raft/raftpb"
)

// What an entry is, by the first byte that travels. The library knows two types; a leader's first entry, and a change
// that came at a wrong time, are plain ones without data.
const (
	entryPlain  = 0
	entryEmpty  = 1
	entryChange = 2
)

// The data of every plain entry: what it says lies in the log of the program. One byte, so that the library's limit of
// bytes that are not committed counts entries.
var plainData = []byte{0}

// The place of a type in this list is its number on the wire; docs/format/raft.md has it too. 0 is none.
var messageTypes = []pb.MessageType{
	1: pb.MsgApp, 2: pb.MsgAppResp, 3: pb.MsgVote, 4: pb.MsgVoteResp, 5: pb.MsgPreVote, 6: pb.MsgPreVoteResp,
	7: pb.MsgHeartbeat, 8: pb.MsgHeartbeatResp, 9: pb.MsgSnap, 10: pb.MsgTimeoutNow,
}

var messageNumbers = make([]byte, len(pb.MessageType_name))

func init() {
	for number, kind := range messageTypes {
		if number > 0 {
			messageNumbers[kind] = byte(number)
		}
	}
}

// Reads what the program wrote. After a read past the end ok is false and all values are zero.
type reader struct {
	bytes []byte
	ok    bool
}

func (r *reader) u8() byte {
	if len(r.bytes) == 0 {
		r.ok = false
		return 0
	}
	value := r.bytes[0]
	r.bytes = r.bytes[1:]
	return value
}

func (r *reader) number() uint64 {
	value, size := binary.Uvarint(r.bytes)
	if size <= 0 {
		r.bytes, r.ok = nil, false
		return 0
	}
	r.bytes = r.bytes[size:]
	return value
}

// How many things follow, each of which takes a byte at least.
func (r *reader) count() int {
	count := r.number()
	if count > uint64(len(r.bytes)) {
		r.bytes, r.ok = nil, false
		return 0
	}
	return int(count)
}

// A copy: the buffer is the program's, and the library keeps what it gets.
func (r *reader) text() []byte {
	size := r.count()
	if size == 0 {
		return nil
	}
	text := append([]byte(nil), r.bytes[:size]...)
	r.bytes = r.bytes[size:]
	return text
}

func (r *reader) ids() []uint64 {
	var ids []uint64
	for count := r.count(); count > 0; count-- {
		ids = append(ids, r.number())
	}
	return ids
}

func (r *reader) members() pb.ConfState {
	return pb.ConfState{Voters: r.ids(), Learners: r.ids(), VotersOutgoing: r.ids(), LearnersNext: r.ids()}
}

func (r *reader) change() pb.ConfChangeV2 {
	var change pb.ConfChangeV2
	for count := r.count(); count > 0; count-- {
		kind := pb.ConfChangeType(r.u8())
		change.Changes = append(change.Changes, pb.ConfChangeSingle{Type: kind, NodeID: r.number()})
	}
	if len(change.Changes) > 1 {
		change.Transition = pb.ConfChangeTransitionJointExplicit // Ended by group.settleMembers.
	}
	return change
}

func (r *reader) entry(index uint64) pb.Entry {
	kind := r.u8()
	entry := pb.Entry{Index: index, Term: r.number()}
	switch kind {
	case entryPlain:
		entry.Data = plainData
	case entryChange:
		change := r.change()
		data, err := change.Marshal()
		if err != nil {
			panic(err)
		}
		entry.Type, entry.Data = pb.EntryConfChangeV2, data
	}
	return entry
}

func (r *reader) message() pb.Message {
	var m pb.Message
	kind := int(r.u8())
	if kind == 0 || kind >= len(messageTypes) {
		r.ok = false
		return m
	}
	m.Type = messageTypes[kind]
	m.Reject = r.u8() != 0
	m.From, m.To, m.Term, m.LogTerm = r.number(), r.number(), r.number(), r.number()
	m.Index, m.Commit, m.RejectHint = r.number(), r.number(), r.number()
	m.Context = r.text()
	for index, count := m.Index+1, r.count(); count > 0; count-- {
		m.Entries = append(m.Entries, r.entry(index))
		index++
	}
	if m.Type == pb.MsgSnap {
		m.Snapshot.Metadata = pb.SnapshotMetadata{Index: r.number(), Term: r.number(), ConfState: r.members()}
	}
	return m
}

type writer struct {
	bytes []byte
}

func (w *writer) u8(value byte) { w.bytes = append(w.bytes, value) }

func (w *writer) flag(value bool) {
	if value {
		w.u8(1)
	} else {
		w.u8(0)
	}
}

func (w *writer) numbers(values ...uint64) {
	for _, value := range values {
		for ; value >= 0x80; value >>= 7 {
			w.bytes = append(w.bytes, byte(value)|0x80)
		}
		w.bytes = append(w.bytes, byte(value))
	}
}

func (w *writer) text(text []byte) {
	w.numbers(uint64(len(text)))
	w.bytes = append(w.bytes, text...)
}

func (w *writer) ids(ids []uint64) {
	w.numbers(uint64(len(ids)))
	w.numbers(ids...)
}

func (w *writer) members(members pb.ConfState) {
	w.ids(members.Voters)
	w.ids(members.Learners)
	w.ids(members.VotersOutgoing)
	w.ids(members.LearnersNext)
}

func (w *writer) entry(entry *pb.Entry) {
	switch {
	case entry.Type == pb.EntryConfChangeV2:
		w.u8(entryChange)
		w.numbers(entry.Term)
		change := changeOf(entry)
		w.numbers(uint64(len(change.Changes)))
		for _, single := range change.Changes {
			w.u8(byte(single.Type))
			w.numbers(single.NodeID)
		}
	case len(entry.Data) == 0:
		w.u8(entryEmpty)
		w.numbers(entry.Term)
	default:
		w.u8(entryPlain)
		w.numbers(entry.Term)
	}
}

func (w *writer) entries(entries []pb.Entry) {
	w.numbers(uint64(len(entries)))
	for i := range entries {
		w.entry(&entries[i])
	}
}

func (w *writer) message(m *pb.Message) {
	w.u8(messageNumbers[m.Type])
	w.flag(m.Reject)
	w.numbers(m.From, m.To, m.Term, m.LogTerm, m.Index, m.Commit, m.RejectHint)
	w.text(m.Context)
	w.entries(m.Entries)
	if m.Type == pb.MsgSnap {
		snapshot := &m.Snapshot.Metadata
		w.numbers(snapshot.Index, snapshot.Term)
		w.members(snapshot.ConfState)
	}
}

func changeOf(entry *pb.Entry) pb.ConfChangeV2 {
	var change pb.ConfChangeV2
	if err := change.Unmarshal(entry.Data); err != nil {
		panic(err)
	}
	return change
}
