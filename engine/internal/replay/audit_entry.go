package replay

import (
	"cmp"
	"errors"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/auditview"
)

// listEntry adds the entry that has just passed its checks to ca.replayed, if the audit lists entries.
func (ca *caseAudit) listEntry() {
	if !ca.listsEntries {
		return
	}

	listed := describeEntry(&ca.entries[len(ca.entries)-1])
	listed.IsSame = true
	listed.State = ca.c.State
	if !ca.c.Ended() {
		listed.Unit = ca.c.Assignee.Unit
		listed.Officer = ca.c.Assignee.Officer
		listed.Due = cmp.Or(ca.c.Due().Legal, ca.c.StepTimer.Due)
	}
	ca.replayed = append(ca.replayed, listed)
}

// listFailure adds the entry at which the replay failed with err to ca.replayed, if the audit lists entries. rec is the
// stored entry that was being read, or nil if the journal ends too early.
func (ca *caseAudit) listFailure(rec *store.Record, err error) {
	if _, isDiscrepancy := errors.AsType[*auditview.Discrepancy](err); !isDiscrepancy || !ca.listsEntries {
		return
	}

	var failed auditview.ReplayedEntry
	seq := int64(len(ca.replayed)) + 1
	if rec != nil && rec.Seq == seq { // otherwise entry seq is missing
		if _, entry, err := journal.DecodeEntry(rec.Bytes); err == nil {
			failed = describeEntry(&entry)
		}
	}
	failed.Seq = seq
	ca.replayed = append(ca.replayed, failed)
}

func describeEntry(e *journal.Entry) auditview.ReplayedEntry {
	return auditview.ReplayedEntry{
		Seq: e.Seq, At: e.At, Actor: e.Actor, Kind: e.Kind, Event: e.Event, Timer: e.Deadline.Timer,
	}
}
