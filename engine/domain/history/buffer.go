package history

import (
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// Buffer holds the memory of one [History], for a caller that builds many histories and needs only one at a time. A
// history has a copy of its case for each entry, and allocating those copies costs more than filling them.
//
// The zero value is ready for use. Neither a Buffer nor its history is safe for concurrent use.
type Buffer struct {
	history   History
	file      casefile.Buffer
	snapshots []*casefile.Case
	used      int // the number of snapshots that history refers to
	decision  *decider.Decision
}

// Of is like the function [Of], but overwrites the history that b returned last. Nothing that points into that history,
// such as its case or its time breakdown, may be used afterwards.
func (b *Buffer) Of(
	configLog ConfigLog, machine *procedure.Machine, entries []journal.Entry, until time.Time,
	former ...*procedure.Machine,
) (*History, error) {
	b.used = 0

	h := &b.history
	*h = History{
		ConfigLog: configLog, Machine: machine, Versions: append(h.Versions[:0], machine),
		Case: b.file.Clone(&casefile.Case{}), Entries: h.Entries[:0], buffer: b,
	}
	return h.replay(entries, until, former)
}

// nextSnapshot returns a case for [History.snapshot] to overwrite. If b is nil, the case is new.
func (b *Buffer) nextSnapshot() *casefile.Case {
	if b == nil {
		return new(casefile.Case)
	}

	if b.used == len(b.snapshots) {
		b.snapshots = append(b.snapshots, new(casefile.Case))
	}
	b.used++
	return b.snapshots[b.used-1]
}

// nextDecision returns a decision to overwrite. If b is nil, the decision is new.
func (b *Buffer) nextDecision() *decider.Decision {
	if b == nil {
		return new(decider.Decision)
	}

	// A decision that has entries cannot be reused, because the history may point to them.
	if b.decision == nil || len(b.decision.Entries) > 0 {
		b.decision = new(decider.Decision)
	}
	return b.decision
}
