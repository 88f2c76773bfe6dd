package journal

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// Correction is what the entries of one correction share: the request, and the entry that carries
// it out or declines it. The new values and documents are in Entry.Data and Entry.Documents.
type Correction struct {
	// Event is EventCorrect, EventVoid, EventReopen or EventReceivedEarlier.
	Event string
	// Request is the sequence number of the request, or 0 if none was needed.
	Request int64
	// By and For identify the requester, as in Entry.Actor and Entry.For. For a correction that a
	// relative passed on or caused, Entry.Child names that case.
	By, For string
	// Alone means that a head had to confirm, but the requester has no head above them.
	Alone bool
	// Stated is a past time that the requester attests, or zero.
	Stated time.Time
	// Supply is the entry that ended a wait for the applicant, if a ReceivedEarlier entry corrects when they came. It is
	// 0 for the receipt of the application.
	Supply int64
	// DuplicateOf is the number of the case that a voided case duplicates, or "".
	DuplicateOf string
	// RulesHash and TextsHash name the version to which the case migrates, or would if the request were
	// confirmed at once, because of its time of receipt. They are empty if it keeps its version.
	RulesHash, TextsHash string
	// Extensions are those that an EventCorrect replaces or removes. The list is never modified.
	Extensions []CorrectedExtension
}

// IsBy reports whether an officer asked for the correction, or it was asked for in their name.
func (c *Correction) IsBy(officer string) bool {
	return officer != "" && (officer == c.By || officer == c.For)
}

// CorrectedExtension is the part of a correction that replaces the latest extension of one timer.
type CorrectedExtension struct {
	// Timer is a declared timer's name, or sla.Step.
	Timer string
	// Entry is the sequence number of the move that granted the extension, or of the opening that inherited it.
	Entry int64
	// Old is the amount that is replaced, and New the one that replaces it. New is zero if the extension is removed.
	Old, New calendar.Limit
}

// WithoutTakenBack returns a journal without its TakenBack entries, the moves they undo and the entries in between,
// and without the moves and expiries that a reopening cancelled. The result has gaps in its sequence numbers.
func WithoutTakenBack(entries []Entry) []Entry {
	var kept []Entry
	for _, e := range entries {
		switch e.Kind {
		case TakenBack:
			for len(kept) > 0 && kept[len(kept)-1].Seq >= e.TakesBack {
				kept = kept[:len(kept)-1]
			}
		case Reopened:
			kept = slices.DeleteFunc(kept, func(earlier Entry) bool {
				isCancellable := earlier.IsTransition() || earlier.Kind == Transferred || earlier.Kind == Expired
				return earlier.Seq >= e.TakesBack && isCancellable
			})
			kept = append(kept, e)
		default:
			kept = append(kept, e)
		}
	}
	return kept
}
