package finding

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/history"
)

// Corrections counts the corrections that took effect on cases that a unit held, or held last.
type Corrections struct {
	District        string `json:"district"`         // the unit's district at the time
	Unit            string `json:"unit"`             // the id of the unit
	Corrected       int    `json:"corrected"`        // how often values or documents were replaced
	Voided          int    `json:"voided"`           // how many cases were voided
	Reopened        int    `json:"reopened"`         // how often a case was reopened
	ReceivedEarlier int    `json:"received_earlier"` // how often an earlier receipt was recorded
	Alone           int    `json:"alone"`            // how many of all these the most senior head made without confirmation
}

// countCorrections adds the corrections of a case that fall in the period.
func (s *Sum) countCorrections(h *history.History) {
	unit := ""
	for i := range h.Entries {
		e := &h.Entries[i]
		unit = cmp.Or(e.Holder.Unit, unit)
		if e.Correction != nil {
			s.countCorrection(e.Entry, unitKey{districtAt(h, e.At), unit})
		}
	}
}

// countCorrection counts an entry for a unit, if it carries out its correction in the period. One
// that a relative passed on is counted there.
func (s *Sum) countCorrection(e *casefile.Entry, unit unitKey) {
	if e.Kind.IsAnnotation() || e.Child.ID != "" || e.At.Before(s.From) {
		return
	}
	key := Corrections{District: unit.district, Unit: unit.unit}
	at, known := slices.BinarySearchFunc(s.Corrections, key, func(a, b Corrections) int {
		return cmp.Or(strings.Compare(a.Unit, b.Unit), strings.Compare(a.District, b.District))
	})
	if !known {
		s.Corrections = slices.Insert(s.Corrections, at, key)
	}
	x := &s.Corrections[at]
	switch e.Kind {
	case casefile.Corrected:
		x.Corrected++
	case casefile.Voided:
		x.Voided++
	case casefile.Reopened:
		x.Reopened++
	case casefile.ReceivedEarlier:
		x.ReceivedEarlier++
	}
	if e.Correction.Alone {
		x.Alone++
	}
}

// Replaced returns the findings that remain of a voided case once another case counts from its
// receipt. It reuses the slice.
func Replaced(found []Finding) []Finding {
	return slices.DeleteFunc(found, func(f Finding) bool { return f.UntilReplaced })
}

// waivedStep finds each step that a migration took from a case: the new version removes it, bypasses it, or gives it to
// somebody else. The administrator who accepted that is answerable, and no officer of the case. It cannot know whether
// the step was a mistake of the old version.
type waivedStep struct{}

func (waivedStep) find(s *search) {
	for e := range s.reportable() {
		if e.Migration == nil || len(e.Migration.Waived) == 0 {
			continue
		}
		f := Finding{From: e.At, Count: len(e.Migration.Waived), OtherActor: outsider(e.Migration.By)}
		if f.OtherActor.IsZero() { // otherwise nobody of this district can be asked
			f.Parties = []Party{{Part: Held, Officer: e.Migration.By}}
		}
		var titles []i18n.Text
		for _, name := range e.Migration.Waived {
			if step := e.Machine.State(name); step != nil {
				titles = append(titles, step.Title)
			}
		}
		f.Steps = i18n.Join(titles, "», «")
		s.report(e, f)
	}
}
