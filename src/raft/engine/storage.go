package main

import (
	"sort"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

// What the library reads back of a group's log: the term of each entry, as runs, and the few entries that mean something
// to it. A log of a million mails takes as much memory as one of ten.
type storage struct {
	runs        []run  // In order; the first one holds the entry before the log's first.
	before      uint64 // Index of the entry before the log's first.
	last        uint64
	special     map[uint64]pb.Entry // All that are not plain.
	lastSpecial uint64              // None of them lies behind it.
	isStale     bool                // A snapshot was asked for, and the newest is of no use to all members.
	members     pb.ConfState        // Of all that is applied.
	state       pb.HardState
	snapshot    pb.SnapshotMetadata // What a member gets that is too far behind.
}

// Entries of one term, from `first` to the next run.
type run struct{ first, term uint64 }

func newStorage(state pb.HardState, snapshot pb.SnapshotMetadata) storage {
	s := storage{state: state}
	s.restore(snapshot)
	return s
}

func (s *storage) restore(snapshot pb.SnapshotMetadata) {
	s.snapshot, s.members = snapshot, snapshot.ConfState
	s.runs = []run{{snapshot.Index, snapshot.Term}}
	s.before, s.last = snapshot.Index, snapshot.Index
	s.special = map[uint64]pb.Entry{}
}

// What follows replaces entries of the same indexes and all behind them.
func (s *storage) append(entries []pb.Entry) {
	for i := range entries {
		entry := &entries[i]
		if entry.Index <= s.before {
			continue
		}
		if entry.Index <= s.last {
			s.cut(entry.Index)
		}
		if entry.Index != s.last+1 {
			panic("a gap in the log")
		}
		s.last = entry.Index
		if s.runs[len(s.runs)-1].term != entry.Term {
			s.runs = append(s.runs, run{entry.Index, entry.Term})
		}
		if entry.Type != pb.EntryNormal || len(entry.Data) == 0 {
			s.keepSpecial(*entry)
		}
	}
}

func (s *storage) keepSpecial(entry pb.Entry) {
	s.special[entry.Index] = entry
	if entry.Index > s.lastSpecial {
		s.lastSpecial = entry.Index
	}
}

func (s *storage) cut(from uint64) {
	for s.runs[len(s.runs)-1].first >= from {
		s.runs = s.runs[:len(s.runs)-1]
	}
	for index := range s.special {
		if index >= from {
			delete(s.special, index)
		}
	}
	s.last = from - 1
}

// The state at `snapshot` is kept by the program, and the entries up to `upto` are no longer there.
func (s *storage) release(snapshot pb.SnapshotMetadata, upto uint64) {
	if snapshot.Index < s.snapshot.Index || snapshot.Index > s.last || upto > snapshot.Index {
		return
	}
	s.snapshot = snapshot
	if upto <= s.before {
		return
	}
	at := s.runOf(upto)
	s.runs = append([]run(nil), s.runs[at:]...)
	s.runs[0].first = upto
	s.before = upto
	for index := range s.special {
		if index <= upto {
			delete(s.special, index)
		}
	}
}

func (s *storage) runOf(index uint64) int {
	if newest := len(s.runs) - 1; s.runs[newest].first <= index {
		return newest
	}
	return sort.Search(len(s.runs), func(i int) bool { return s.runs[i].first > index }) - 1
}

func (s *storage) InitialState() (pb.HardState, pb.ConfState, error) {
	return s.state, s.snapshot.ConfState, nil
}

func (s *storage) Entries(low, high, sizeMax uint64) ([]pb.Entry, error) {
	if low <= s.before {
		return nil, raft.ErrCompacted
	}
	if high > s.last+1 {
		return nil, raft.ErrUnavailable
	}
	var entries []pb.Entry
	size := uint64(0)
	for index, at := low, s.runOf(low); index < high; index++ {
		for at+1 < len(s.runs) && s.runs[at+1].first <= index {
			at++
		}
		entry := pb.Entry{Index: index, Term: s.runs[at].term, Data: plainData}
		if index <= s.lastSpecial {
			if special, isThere := s.special[index]; isThere {
				entry = special
			}
		}
		size += uint64(entry.Size())
		if size > sizeMax && len(entries) > 0 {
			break
		}
		entries = append(entries, entry)
	}
	return entries, nil
}

func (s *storage) Term(index uint64) (uint64, error) {
	if index < s.before {
		return 0, raft.ErrCompacted
	}
	if index > s.last {
		return 0, raft.ErrUnavailable
	}
	return s.runs[s.runOf(index)].term, nil
}

func (s *storage) LastIndex() (uint64, error)  { return s.last, nil }
func (s *storage) FirstIndex() (uint64, error) { return s.before + 1, nil }

func (s *storage) isJoint() bool { return len(s.members.VotersOutgoing) > 0 }

// Members refuse a snapshot that does not name them, as one that is older than they are. During a joint change there is
// no newer one.
func (s *storage) Snapshot() (pb.Snapshot, error) {
	if !s.isJoint() {
		for _, member := range append(append([]uint64(nil), s.members.Voters...), s.members.Learners...) {
			s.isStale = s.isStale || !contains(s.snapshot.ConfState.Voters, member) && !contains(s.snapshot.ConfState.Learners, member)
		}
	}
	if s.isStale || s.snapshot.Index == 0 {
		return pb.Snapshot{}, raft.ErrSnapshotTemporarilyUnavailable
	}
	return pb.Snapshot{Metadata: s.snapshot}, nil
}

func contains(members []uint64, member uint64) bool {
	for _, one := range members {
		if one == member {
			return true
		}
	}
	return false
}
