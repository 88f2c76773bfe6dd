package auditview

import (
	"time"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// ReplayedEntry describes one entry in the replay of a case's journal. State, Unit, Officer and Due describe the
// replayed case just after the entry, and are omitted for an entry that failed. People and units appear under their
// ids, so that a copy without personal data gives the same replay.
type ReplayedEntry struct {
	Seq int64 `json:"seq"` // the entry's sequence number
	// IsSame reports whether deciding the entry again gave exactly the stored entry. Only the last of a replay's
	// entries can fail.
	IsSame bool `json:"same"`

	At    time.Time    `json:"at,omitzero"`     // when it was recorded; omitted if the entry is missing or unreadable
	Actor string       `json:"actor,omitempty"` // who acted; omitted if the engine acted by itself
	Kind  journal.Kind `json:"kind,omitempty"`  // what the entry records
	Event string       `json:"event,omitempty"` // the name of the transition or of the built-in command
	Timer string       `json:"timer,omitempty"` // the timer that expired or warned; "visit" is that of the step

	State   string `json:"state,omitempty"`   // the name of the case's state
	Unit    string `json:"unit,omitempty"`    // the unit that holds the case; omitted once the case has ended
	Officer string `json:"officer,omitempty"` // the officer who holds it; omitted while it is in the unit's queue
	// the legal due date of the result or, if the case has none, the due date of the step; omitted if there is neither
	Due time.Time `json:"due,omitzero"`
}

// LeftOut says what an audit did not check, because it was limited to one district or to an earlier time.
type LeftOut struct {
	Districts int `json:"districts,omitempty"` // the number of other districts in the database
	// After is the time after which nothing was replayed. It is omitted if the audit covered the present.
	After time.Time `json:"after,omitzero"`
	// Entries is the number of journal entries after that time, in the audited districts or case.
	Entries int64 `json:"entries,omitempty"`
}

// Limits returns the sentences of the verdict that say what the auditor chose not to check, or the zero Text.
func (v Audit) Limits() i18n.Text {
	var limits []i18n.Text
	if n := v.LeftOut.Districts; n > 0 {
		limits = append(limits, i18n.T("Left out: %d other {district|districts}.", n))
	}
	if after := v.LeftOut.After; !after.IsZero() {
		limits = append(limits, i18n.T("Left out: %d {entry|entries} after %s, and the stored states, lists and personal values, which describe the present.",
			v.LeftOut.Entries, view.FormatTime(after, v.Zone)))
	}
	if !v.Cutoff.IsZero() {
		limits = append(limits, v.Cutoff)
	}
	return i18n.Join(limits, "\n")
}
