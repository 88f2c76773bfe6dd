package finding

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/account"
	"github.com/motcua/motcua/engine/internal/history"
)

// Corrections counts the corrections that took effect on cases that a unit held, or held last. A void counts instead
// for the unit that asked for it. A reopening or a time of receipt counts for the unit that is charged with the time
// in between or, if none is, for the one that asked.
type Corrections struct {
	District        string `json:"district"`         // the unit's district at the time
	Unit            string `json:"unit"`             // the id of the unit
	Corrected       int    `json:"corrected"`        // how often values or documents were replaced
	Voided          int    `json:"voided"`           // how many cases were voided
	Reopened        int    `json:"reopened"`         // how often a case was reopened
	ReceivedEarlier int    `json:"received_earlier"` // how often a time of receipt was corrected
	Alone           int    `json:"alone"`            // how many of all these the most senior head made without confirmation
}

// countCorrections adds the corrections of a case that fall in the period.
func (s *Sum) countCorrections(h *history.History) {
	lastUnit := "" // an ended case has no holder
	for i := range h.Entries {
		e := &h.Entries[i]
		lastUnit = cmp.Or(e.Holder.Unit, lastUnit)
		if e.Correction != nil && !e.UndoesTransfer() {
			s.countCorrection(e.Entry, unitKey{h.DistrictAt(e.At), unitOfCorrection(h, e.Entry, lastUnit)})
		}
	}
}

// unitOfCorrection returns the unit for which a correction counts, so that the table of corrections names the same
// unit as the account. holder is the unit that holds the case, or held it last.
func unitOfCorrection(h *history.History, e *casefile.Entry, holder string) string {
	asker := cmp.Or(h.UnitOfOfficer(e.Correction.By, e.At, holder), holder)
	switch e.Kind {
	case casefile.Voided:
		return asker
	case casefile.Reopened, casefile.ReceivedEarlier:
		return cmp.Or(unitChargedBy(h, e), asker)
	}
	return holder
}

// unitChargedBy returns the unit that is charged with the time which a correction accounts for in hindsight, or "".
func unitChargedBy(h *history.History, correction *casefile.Entry) string {
	kind := correction.Kind
	seq := correction.Seq
	// The account puts a supplement's corrected time with the entry that ended the wait.
	if supply := correction.Correction.Supply; supply != 0 {
		kind = casefile.Moved
		seq = supply
	}

	for _, span := range account.Of(h).Spans {
		if span.Correction == kind && span.Entry == seq {
			return span.Unruled.Party.Unit
		}
	}
	return ""
}

// countCorrection counts an entry for a unit, if it carries out its correction in the period. A correction
// that a parent or child passed on or caused is left to that case, so that one mistake is not counted twice.
func (s *Sum) countCorrection(e *casefile.Entry, unit unitKey) {
	// A request for a correction, and its refusal, are annotations. Child.ID is set if it comes from a relative. The
	// end of the period needs no test, because the history stops there.
	if e.Kind.IsAnnotation() || e.Child.ID != "" || e.At.Before(s.From) {
		return
	}

	counts := s.correctionsOf(unit)
	switch e.Kind {
	case casefile.Corrected:
		counts.Corrected++
	case casefile.Voided:
		counts.Voided++
	case casefile.Reopened:
		counts.Reopened++
	case casefile.ReceivedEarlier:
		counts.ReceivedEarlier++
	}

	if e.Correction.Alone {
		counts.Alone++
	}
}

// correctionsOf returns the counts of a unit, adding them if needed. The pointer is valid until the next call.
func (s *Sum) correctionsOf(unit unitKey) *Corrections {
	key := Corrections{District: unit.district, Unit: unit.unit}
	i, known := slices.BinarySearchFunc(s.Corrections, key, func(a, b Corrections) int {
		return cmp.Or(strings.Compare(a.Unit, b.Unit), strings.Compare(a.District, b.District))
	})
	if !known {
		s.Corrections = slices.Insert(s.Corrections, i, key)
	}
	return &s.Corrections[i]
}

// Replaced returns the findings that remain of a voided case once another case counts from its
// receipt. It reuses the slice.
func Replaced(found []Finding) []Finding {
	return slices.DeleteFunc(found, func(f Finding) bool { return f.UntilReplaced })
}
