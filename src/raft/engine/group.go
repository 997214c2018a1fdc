package main

import (
	"encoding/binary"

	"go.etcd.io/etcd/raft"
	"go.etcd.io/etcd/raft/confchange"
	pb "go.etcd.io/etcd/raft/raftpb"
	"go.etcd.io/etcd/raft/tracker"
)

// Reports, as the program numbers them (src/raft/wire.cc).
const (
	reportWrite     = 1
	reportSend      = 2
	reportCommitted = 3
	reportMembers   = 4
	reportRole      = 5
	reportReadable  = 6
	reportProposed  = 7
	reportIdle      = 8
	reportClosed    = 9
	reportStale     = 10
)

// From one tick to the next.
const busyEntries = 3

// One member of one group: the library's state machine, and the step of it that is being written.
type group struct {
	id        uint64
	member    uint64
	node      *node
	isTouched bool
	isClosed  bool
	isTicked  bool // In this turn.

	raw         raft.RawNode
	isWriting   bool
	isUnsettled bool // A joint change is under way, or this member has no vote.
	told        role
	lastAtTick  uint64 // Of the log.
	log         storage
	ready       raft.Ready
	leaving     leaving
	handOvers   int

	readAsked, readConfirmed uint64 // The contexts of the last ones.

	call      *pb.Message // A leader's call to stand, which came while this member could not.
	callTicks int
}

// The entry with which this leader ends a joint change.
type leaving struct{ term, index uint64 }

type role struct {
	state raft.StateType
	lead  uint64
	term  uint64
}

// Reads an order to its end, whatever becomes of the group, since the next one follows. Then carries it out.
func (g *group) carryOut(order byte, r *reader) {
	var run func()
	switch order {
	case orderOpen:
		run = g.open(r)
	case orderClose:
		run = g.close
	case orderTick:
		mayStand := r.u8() != 0
		run = func() { g.tick(mayStand) }
	case orderStep:
		g.node.came = r.message()
		run = func() { g.step(&g.node.came) }
	case orderPropose:
		count := r.number()
		run = func() { g.propose(count) }
	case orderPassOver:
		count := r.number()
		run = func() { g.append(count, nil) }
	case orderWritten:
		run = g.written
	case orderChange:
		change := r.change()
		run = func() { g.change(change) }
	case orderRead:
		context := r.number()
		run = func() { g.read(context) }
	case orderTransfer:
		to := r.number()
		run = func() { g.raw.TransferLeader(to) }
	case orderCampaign:
		run = g.campaign
	case orderExpire:
		run = g.expire
	case orderRelease:
		upto := r.number()
		snapshot := pb.SnapshotMetadata{Index: r.number(), Term: r.number(), ConfState: r.members()}
		run = func() { g.log.release(snapshot, upto) }
	default:
		r.ok = false
	}
	if r.ok && !g.isClosed {
		g.node.touch(g)
		g.node.guard(g, run)
	}
}

func (g *group) open(r *reader) func() {
	member := r.number()
	state := pb.HardState{Term: r.number(), Vote: r.number(), Commit: r.number()}
	log := newStorage(state, pb.SnapshotMetadata{Index: r.number(), Term: r.number(), ConfState: r.members()})
	last := r.number()
	for count := r.count(); count > 0; count-- {
		log.runs = append(log.runs, run{r.number(), r.number()})
	}
	for count := r.count(); count > 0; count-- {
		log.keepSpecial(r.entry(r.number()))
	}
	log.last = last
	return func() {
		g.member, g.log = member, log
		raw, err := raft.NewRawNode(&raft.Config{
			ID: member, ElectionTick: g.node.electionTicks, HeartbeatTick: g.node.heartbeatTicks, Storage: &g.log,
			// Bytes of entries that are empty: some 300 a message. How much mail goes with them is the program's affair.
			MaxSizePerMsg: 4096, MaxInflightMsgs: 64, MaxUncommittedEntriesSize: g.node.openEntriesMax,
			CheckQuorum: true, PreVote: true, DisableProposalForwarding: true,
		})
		if err != nil {
			panic(err)
		}
		g.raw = *raw
		g.lookAtMembers()
	}
}

func (g *group) close() {
	g.isClosed = true
	delete(g.node.groups, g.id)
}

func (g *group) isLeader() bool { return g.raw.BasicStatus().RaftState == raft.StateLeader }

// A member that is writing does not stand: its messages could not leave. And one that has yet to apply committed changes
// of membership would count the wrong votes; the library looks for changes of an older kind only.
func (g *group) canStand() bool {
	status := g.raw.BasicStatus()
	return !g.isWriting && status.RaftState != raft.StateLeader && status.Commit == status.Applied
}

func (g *group) tick(mayStand bool) {
	if g.callTicks++; g.callTicks > g.node.electionTicks/2 {
		g.call = nil // The leader will soon go on.
	}
	if !g.isLeader() && !(mayStand && g.canStand()) {
		g.raw.TickQuiesced()
		return
	}
	if !g.isHeardAnyway() {
		g.raw.Tick()
	}
	g.isTicked = true
}

// A busy leader needs no heartbeat: all members have taken entries since its last tick, and the next ones will tell them
// what is committed. But only heartbeats ask again for a read whose first ones were lost.
func (g *group) isHeardAnyway() bool {
	isBusy := g.log.last >= g.lastAtTick+busyEntries
	g.lastAtTick = g.log.last
	return isBusy && g.readAsked == g.readConfirmed && g.isIdle()
}

func (g *group) read(context uint64) {
	g.readAsked = context
	g.raw.ReadIndex(binary.LittleEndian.AppendUint64(nil, context))
}

// A leader whose members all have all, committed, and answered since the last check.
func (g *group) isIdle() bool {
	if g.isWriting || g.log.isJoint() {
		return false
	}
	status := g.raw.BasicStatus()
	if status.RaftState != raft.StateLeader || status.LeadTransferee != 0 || status.Commit != status.Applied {
		return false
	}
	idle := true
	g.raw.WithProgress(func(id uint64, _ raft.ProgressType, progress tracker.Progress) {
		idle = idle && progress.Match == status.Commit && (progress.RecentActive || id == status.ID)
	})
	return idle
}

// The library refuses messages of strangers and old terms with an error that helps nobody.
func (g *group) step(m *pb.Message) {
	if m.Type == pb.MsgTimeoutNow && !g.canStand() {
		// It often comes right behind the last entries, which are then being written.
		call := *m
		g.call, g.callTicks = &call, 0
		return
	}
	_ = g.raw.Step(*m)
}

// True: the member stands, as it was called to.
func (g *group) followCall() bool {
	if g.call == nil || !g.canStand() {
		return false
	}
	call := *g.call
	g.call = nil
	_ = g.raw.Step(call)
	return g.raw.HasReady()
}

func (g *group) campaign() {
	if g.canStand() {
		_ = g.raw.Campaign()
	}
}

// The leader is known to be gone: votes are free at once, and the time-out left is only its random part.
func (g *group) expire() {
	for i := 0; i < g.node.electionTicks && !g.isLeader(); i++ {
		g.raw.TickQuiesced()
	}
}

func (g *group) propose(count uint64) { g.tellProposed(count, g.append(count, plainData)) }

// Returns the index of the last one; 0: none of them was taken.
func (g *group) append(count uint64, data []byte) uint64 {
	if count == 0 || !g.isLeader() {
		return 0
	}
	entries := make([]pb.Entry, count)
	for i := range entries {
		entries[i].Data = data
	}
	if g.raw.Step(pb.Message{Type: pb.MsgProp, From: g.member, Entries: entries}) != nil {
		return 0
	}
	return entries[count-1].Index // The library numbers them where they lie.
}

func (g *group) change(change pb.ConfChangeV2) {
	last := uint64(0)
	if g.isLeader() && len(change.Changes) > 0 && g.isPossible(change) && g.raw.ProposeConfChange(change) == nil {
		last = g.last()
	}
	g.tellProposed(1, last)
}

// `last` is 0 if they were refused.
func (g *group) tellProposed(count, last uint64) {
	if last == 0 {
		count = 0
	}
	g.node.out.u8(reportProposed)
	g.node.out.numbers(g.id, count, last, g.raw.BasicStatus().Term)
}

// A leader's newest entry, which may not be written yet.
func (g *group) last() uint64 { return g.raw.Status().Progress[g.member].Match }

// A change that cannot be applied would end the group on every member, so it is tried on a copy first. Nor may a leader
// take itself out of the voters: it hands over before.
func (g *group) isPossible(change pb.ConfChangeV2) bool {
	status := g.raw.Status()
	if len(status.Config.Voters[1]) > 0 {
		return false
	}
	progress := tracker.ProgressMap{}
	for id := range status.Progress {
		member := status.Progress[id]
		progress[id] = &member
	}
	changer := confchange.Changer{
		Tracker:   tracker.ProgressTracker{Config: status.Config, Progress: progress, MaxInflight: 1},
		LastIndex: status.Commit,
	}
	var after tracker.Config
	var err error
	if _, isJoint := change.EnterJoint(); isJoint {
		after, _, err = changer.EnterJoint(false, change.Changes...)
	} else {
		after, _, err = changer.Simple(change.Changes...)
	}
	if err != nil {
		return false
	}
	// Who never had the log could not take a snapshot during the joint change, and might be needed for its end.
	for id := range after.Voters[0] {
		if member, isKnown := status.Progress[id]; !isKnown || member.IsLearner && member.State != tracker.StateReplicate {
			return false
		}
	}
	_, stays := after.Voters[0][status.ID]
	return stays
}

func (g *group) lookAtMembers() {
	g.isUnsettled = g.log.isJoint() || !contains(g.log.members.Voters, g.member)
}

// A leader ends a joint change as soon as that is committed. The library could do it by itself, but version 3.4 writes the
// end anew with each entry that is committed meanwhile, and panics at the second one. Who was elected while the change
// that removes it was under way hands over: the library would have it lead on as a stranger.
func (g *group) settleMembers() {
	if !g.isUnsettled {
		return
	}
	status := g.raw.BasicStatus()
	if status.RaftState != raft.StateLeader || status.LeadTransferee != 0 {
		return
	}
	if voters := g.log.members.Voters; !contains(voters, status.ID) {
		g.raw.TransferLeader(voters[g.handOvers%len(voters)]) // Another one each time: the first may be unable to lead.
		g.handOvers++
		return
	}
	isPending := g.leaving.term == status.Term && g.leaving.index > status.Applied
	if !g.log.isJoint() || isPending {
		return
	}
	// The library takes no change before the first entry of the term is applied.
	if term, err := g.log.Term(status.Applied); err != nil || term != status.Term {
		return
	}
	if g.raw.ProposeConfChange(pb.ConfChangeV2{}) == nil {
		g.leaving = leaving{status.Term, g.last()}
	}
}

// Hands out the next steps, up to the first one that must be written: one at a time, since the library counts this
// member's copy before it is on the disk.
func (g *group) drain() {
	for !g.isWriting && (g.raw.HasReady() || g.followCall()) {
		g.ready = g.raw.Ready()
		isInstall := !raft.IsEmptySnap(g.ready.Snapshot)
		g.tellRole()
		if g.ready.MustSync || isInstall || changesMembers(g.ready.CommittedEntries) {
			g.isWriting = true
			g.tellWrite(isInstall)
		}
		g.tellMessages()
		for _, read := range g.ready.ReadStates {
			context := binary.LittleEndian.Uint64(read.RequestCtx)
			if context > g.readConfirmed {
				g.readConfirmed = context
			}
			g.node.out.u8(reportReadable)
			g.node.out.numbers(g.id, context, read.Index)
		}
		if !g.isWriting {
			g.finish()
		}
	}
	if g.log.isStale {
		g.log.isStale = false
		g.node.out.u8(reportStale)
		g.node.out.numbers(g.id)
	}
	// Behind this tick's heartbeats, which would wake the others again.
	if g.isTicked && g.isIdle() {
		g.node.out.u8(reportIdle)
		g.node.out.numbers(g.id)
	}
	g.isTicked = false
}

// That such a change is committed is written before it takes effect. Else a member that restarts would count votes by the
// members before it, who may be gone for good.
func changesMembers(committed []pb.Entry) bool {
	for i := range committed {
		if committed[i].Type == pb.EntryConfChangeV2 {
			return true
		}
	}
	return false
}

func (g *group) tellRole() {
	status := g.raw.BasicStatus()
	now := role{status.RaftState, status.Lead, status.Term}
	if now == g.told {
		return
	}
	g.told = now
	g.readAsked = g.readConfirmed // The library has dropped it.
	g.node.out.u8(reportRole)
	g.node.out.numbers(g.id, uint64(now.state), now.lead, now.term)
}

func (g *group) tellWrite(isInstall bool) {
	out := &g.node.out
	status := g.raw.BasicStatus()
	out.u8(reportWrite)
	out.numbers(g.id, status.Term, status.Vote, status.Commit)
	first := uint64(0)
	if len(g.ready.Entries) > 0 {
		first = g.ready.Entries[0].Index
	}
	out.numbers(first)
	out.entries(g.ready.Entries)
	out.flag(isInstall)
	if isInstall {
		snapshot := &g.ready.Snapshot.Metadata
		out.numbers(snapshot.Index, snapshot.Term)
		out.members(snapshot.ConfState)
	}
}

func (g *group) tellMessages() {
	for i := range g.ready.Messages {
		m := &g.ready.Messages[i]
		if messageNumbers[m.Type] == 0 {
			continue
		}
		g.node.out.u8(reportSend)
		g.node.out.numbers(g.id)
		g.node.out.message(m)
		if m.Type == pb.MsgSnap {
			// A member that is fetching does not have to tell: it refuses the next probe, and is offered the snapshot again.
			g.raw.ReportSnapshot(m.To, raft.SnapshotFinish)
		}
	}
}

func (g *group) written() {
	if g.isWriting {
		g.isWriting = false
		g.finish()
	}
}

// What the step says is durable here, so its committed entries count.
func (g *group) finish() {
	if !raft.IsEmptySnap(g.ready.Snapshot) {
		g.log.restore(g.ready.Snapshot.Metadata)
		g.tellMembers(g.ready.Snapshot.Metadata.Index, g.ready.Snapshot.Metadata.ConfState)
	}
	g.log.append(g.ready.Entries)
	for i := range g.ready.CommittedEntries {
		entry := &g.ready.CommittedEntries[i]
		if entry.Type == pb.EntryConfChangeV2 {
			g.tellMembers(entry.Index, *g.raw.ApplyConfChange(changeOf(entry)))
		}
	}
	if count := len(g.ready.CommittedEntries); count > 0 {
		last := &g.ready.CommittedEntries[count-1]
		g.node.out.u8(reportCommitted)
		g.node.out.numbers(g.id, last.Index, last.Term)
	}
	g.raw.Advance(g.ready)
	g.ready = raft.Ready{}
	g.settleMembers()
	g.readAgainIfAlone()
}

// The library confirms a pending read only when a heartbeat is answered, and after the removal of all other members
// none is. It confirms a new read of the only voter at once.
func (g *group) readAgainIfAlone() {
	if g.readAsked > g.readConfirmed && len(g.log.members.Voters) == 1 && !g.log.isJoint() && g.isLeader() {
		g.read(g.readAsked)
	}
}

func (g *group) tellMembers(index uint64, members pb.ConfState) {
	g.log.members = members
	g.lookAtMembers()
	g.node.out.u8(reportMembers)
	g.node.out.numbers(g.id, index)
	g.node.out.members(members)
}
