package finding

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/loop"
)

// IsRoute reports whether the finding lists passes but names nobody. Such a finding describes a loop or a long route.
// It is only a note: it asks for no answer, and never counts as buck-passing.
func (f *Finding) IsRoute() bool { return len(f.Passes) > 0 && len(f.Parties) == 0 }

// Title returns the name under which the finding is shown, given the indicator that found it. A route has a neutral
// title of its own. Any other finding has the indicator's title.
func (f *Finding) Title(foundBy *Indicator) i18n.Text {
	switch {
	case !f.IsRoute():
		return foundBy.Title
	case foundBy.Detector == string(loop.PingPong):
		return i18n.T("finding::Loop")
	}
	return i18n.T("finding::Long route")
}

// Severity returns how serious the finding is, given the indicator that found it. A route is always a [Note].
func (f *Finding) Severity(foundBy *Indicator) Severity {
	if f.IsRoute() {
		return Note
	}
	return foundBy.Severity
}

// UnitsToDecideBetween returns the units, other than its parties, that a head must oversee in order to act on the
// finding. For a passer these are the senders and receivers of the forwards, and for a route its DisputingUnits. The
// result may have duplicates.
func (f *Finding) UnitsToDecideBetween() (units []string) {
	if f.IsRoute() {
		return slices.Clone(f.DisputingUnits)
	}
	for _, p := range f.Passes {
		if p.Kind == loop.Forward {
			units = append(units, p.By.Unit, p.To[0].Unit)
		}
	}
	return units
}

// disputingUnits returns [Finding.DisputingUnits] for the passes of a loop. A dispute is over once the case changes
// state. A dispute between units is also over once a head over all of them forwards or assigns the case.
func (s *search) disputingUnits(route []loop.Evidence) []string {
	if s.Case.Ended() {
		return nil
	}

	var units []string
	var lastForward int64
	isBetweenDistricts := false
	stateBegan := s.lastChangeOfState()
	for _, evidence := range route {
		p := &s.passes()[evidence.Index]
		switch {
		case p.seq < stateBegan:
		case p.Kind == loop.Forward:
			units = append(units, p.By.Unit, p.To[0].Unit)
			lastForward = p.seq
		default: // the passes of earlier cases have the sequence number of the opening
			isBetweenDistricts = true
		}
	}

	if len(units) > 0 && s.hasCommonHeadDecided(units, lastForward) {
		units = nil
	}
	if isBetweenDistricts {
		units = append(units, "")
	}
	slices.Sort(units)
	return slices.Compact(units)
}

// lastChangeOfState returns the sequence number of the entry that brought the case into its current state.
func (s *search) lastChangeOfState() int64 {
	for i := len(s.Entries) - 1; i > 0; i-- {
		if e := &s.Entries[i]; e.Before.State != s.Case.State {
			return e.Seq
		}
	}
	return openingSeq
}

// hasCommonHeadDecided reports whether a head who oversees all the units has forwarded or assigned the case, with entry
// from or a later one.
func (s *search) hasCommonHeadDecided(units []string, from int64) bool {
	for _, e := range s.Entries[from-1:] {
		if e.Kind != journal.Forwarded && e.Kind != journal.Assigned {
			continue
		}

		staff := s.ConfigLog.Organisation().At(e.At)
		isOutOfReach := func(unit string) bool { return !staff.Oversees(cmp.Or(e.For, e.Actor), unit) }
		if !slices.ContainsFunc(units, isOutOfReach) {
			return true
		}
	}
	return false
}
