package finding

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/attribution"
)

// UnitWork is what one unit did in a period.
type UnitWork struct {
	// District is the unit's district at the time. After a merger it differs from the log's.
	District, Unit string
	// Steps counts the steps to which the unit was party. Over adds up its fractions of their excess, in millionths.
	Steps, Over int64
	// Overrun is all the time that is charged to the unit and its officers.
	Overrun time.Duration
	// Items counts the documents that the unit requested in free text, which the procedure does not list.
	Items int
}

// AgencyWait is the time for which cases waited for one outside body. The desk that recorded the answers is not
// charged with it.
type AgencyWait struct {
	Title i18n.Text
	// Asked counts the waits, and Late those in which the body is charged with an excess.
	Asked, Late int
	// Waited is the working time of those waits that no ruling has taken from the body.
	Waited time.Duration
}

// addBreakdownOf adds the account of a case, if the day on which it counts is one of the period's.
func (s *Sum) addBreakdownOf(c countedCase) {
	a := attribution.Of(c.History)
	day := a.CountsOn()
	isBeforePeriod := !s.From.IsZero() && day < c.Calendar.DateOf(s.From) // a zero From sets no lower bound
	// The day is 0 for a case that is neither late nor settled, and so counts in no period yet.
	if day == 0 || isBeforePeriod || day > c.Calendar.DateOf(s.To) {
		return
	}

	// The figures of the whole case, of a step, and of parties such as an outside body name no unit.
	for _, figure := range a.Figures() {
		if party := figure.Party; party.Unit != "" {
			work := s.unit(unitKey{party.District, party.Unit})
			work.Steps += figure.Count
			work.Over += figure.Over
			work.Overrun += figure.Overrun
		}
	}
	// A survey of one unit also gets the cases that the unit had not held by the end of the period, because it may be
	// charged in them all the same. Their waits are not counted.
	if !c.isSelected {
		return
	}

	if a.IsInRate() {
		s.Filed.addToRate(a.IsLate())
		s.procedureTally(c.History).Filed.addToRate(a.IsLate())
	}

	// A wait for an outside body stays one whatever a ruling says about its time.
	for _, row := range a.ReportedRows() {
		if first := row.Spans[0]; first.Unruled.Reason == attribution.Outside {
			s.addWait(first.Unruled.Party, row)
		}
	}
}

// addWait adds the row of a wait for an outside body.
func (s *Sum) addWait(body attribution.Party, row *attribution.Row) {
	wait := s.agency(body.Agency)
	wait.Asked++
	if slices.ContainsFunc(row.Charges, func(c attribution.Charge) bool { return c.Party == body }) {
		wait.Late++
	}

	for _, span := range row.Spans {
		if span.Party == body {
			wait.Waited += span.Time
		}
	}
}

// unitKey identifies a unit across districts.
type unitKey struct{ district, unit string }

// unit returns the record of a unit, adding it if needed. The pointer is valid until the next call.
func (s *Sum) unit(key unitKey) *UnitWork {
	i, known := slices.BinarySearchFunc(s.Units, key, func(work UnitWork, key unitKey) int {
		return cmp.Or(strings.Compare(work.Unit, key.unit), strings.Compare(work.District, key.district))
	})
	if !known {
		s.Units = slices.Insert(s.Units, i, UnitWork{District: key.district, Unit: key.unit})
	}
	return &s.Units[i]
}

// agency returns the record of an outside body, adding it if needed. The pointer is valid until the next call.
func (s *Sum) agency(title i18n.Text) *AgencyWait {
	i, known := slices.BinarySearchFunc(s.Agencies, title, func(a AgencyWait, title i18n.Text) int {
		return strings.Compare(a.Title.VI, title.VI)
	})
	if !known {
		s.Agencies = slices.Insert(s.Agencies, i, AgencyWait{Title: title})
	}
	return &s.Agencies[i]
}
