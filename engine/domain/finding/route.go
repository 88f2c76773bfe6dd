package finding

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/loop"
	"github.com/motcua/motcua/engine/i18n"
)

// IsRoute reports whether f only describes the route of a case that went round a loop or through many units, without
// naming anybody. Such a finding is just a note: it asks for no answer, and never counts as buck-passing.
func (f *Finding) IsRoute() bool { return len(f.Passes) > 0 && len(f.Parties) == 0 }

// Title returns the finding's heading for display. foundBy must be the detection rule that produced f, and the heading
// is normally that rule's title. If f blames nobody (see [Finding.IsRoute]), it gets the neutral title "Loop" or "Long
// route".
func (f *Finding) Title(foundBy *Indicator) i18n.Text {
	switch {
	case !f.IsRoute():
		return foundBy.Title
	case foundBy.Detector == string(loop.PingPong):
		return i18n.T("finding::Loop")
	}
	return i18n.T("finding::Long route")
}

// Severity returns how serious the finding is. foundBy must be the indicator that produced f. The result is the
// indicator's severity, except that a finding that names nobody (see [Finding.IsRoute]) is always a [Note].
func (f *Finding) Severity(foundBy *Indicator) Severity {
	if f.IsRoute() {
		return Note
	}
	return foundBy.Severity
}

// UnitsToDecideBetween returns the units that disagree about which of them should handle the case. A supervisor may act
// on the finding only if they oversee all these units, as well as the finding's parties.
//
// If f blames a party for buck-passing, the units are the senders and receivers of the forwards that f lists. If f
// blames nobody, they are f.DisputingUnits. The result may have duplicates.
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

// disputingUnits returns the units that still disagree about which of them should handle the case. route lists the
// actions by which the case was passed back and forth. The result is sorted. If the dispute is between districts, the
// result includes "", which stands for the case's own district; see [Finding.DisputingUnits].
//
// A dispute is over once the case changes state. A dispute between units is also over once their common superior has
// forwarded or assigned the case.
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
		case p.Seq < stateBegan:
		case p.Kind == loop.Forward:
			units = append(units, p.By.Unit, p.To[0].Unit)
			lastForward = p.Seq
		default: // a pass in an earlier case, whose seq is that of this case's opening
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

// hasCommonHeadDecided reports whether a dispute between the given units, about which of them should handle the case,
// has been settled. It is settled once a head who oversees all of them forwards or assigns the case. firstSeq is the
// sequence number of the first entry to consider.
func (s *search) hasCommonHeadDecided(units []string, firstSeq int64) bool {
	for _, e := range s.Entries[firstSeq-1:] {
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
