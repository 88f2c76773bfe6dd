package finding

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/internal/history"
)

// Settlement is how an application was settled under a time limit. It is zero for other cases.
type Settlement struct {
	// At is when the case was settled, and IsLate says whether that was after the due date in force.
	// Month is the local month of At, such as "2026-03".
	At     time.Time
	IsLate bool
	Month  string
	// Unit is the one unit for which the result counts. A late result counts where the delay arose,
	// and any other for the unit that worked on the case longest. It is "" if the delay arose with an outside body.
	Unit string
}

// compareSettlements orders by time and unit, and puts a late result after a timely one.
func compareSettlements(a, b Settlement) int {
	if order := cmp.Or(a.At.Compare(b.At), cmp.Compare(a.Unit, b.Unit)); order != 0 {
		return order
	}

	switch {
	case a.IsLate == b.IsLate:
		return 0
	case a.IsLate:
		return 1
	}
	return -1
}

// settlementOf describes the result of a case that was settled under a time limit.
func settlementOf(h *history.History, isLate bool) Settlement {
	result := Settlement{At: h.Settled, IsLate: isLate, Month: h.Calendar.Local(h.Settled).Format("2006-01")}

	s := search{History: h}
	if isLate {
		result.Unit = s.delayingUnit()
	} else {
		result.Unit = s.workingUnit()
	}
	return result
}

// delayingUnit returns the unit that is responsible for a late result, or "" if the time went to an outside body, to
// another district, to a vacant post that was asked or to a backlog. If the journal does not show where it went, it is
// the [search.unitOfVoidedCase], or else the [search.workingUnit].
func (s *search) delayingUnit() string {
	cause, isLate := s.firstDelay()
	switch {
	case !isLate || cause.debt == owedByNobody:
		return cmp.Or(s.unitOfVoidedCase(), s.workingUnit())
	case cause.debt == owedByAskedOffice && cause.isExcused:
		return ""
	}
	return cause.unit
}

// workingUnit returns the unit that owed work for the longest working time before the case was
// settled. Among equals, as when all work was done on a day off, it is the one that owed work for the longest
// elapsed time. A further tie goes to the first holder, or else to the first to have owed work.
func (s *search) workingUnit() string {
	units := []string{s.Entries[0].Holder.Unit} // the result if no unit is found to have worked
	worked := map[string]time.Duration{}
	elapsed := map[string]time.Duration{}

	for i := 1; i < len(s.Entries); i++ {
		e := &s.Entries[i]
		from, to := s.Entries[i-1].EffectiveAt(), e.EffectiveAt()
		if to.After(s.Settled) {
			break
		}
		if !isWorkOwed(e.Before) {
			continue
		}

		unit := e.Before.Holder.Unit
		units = append(units, unit)
		worked[unit] += s.Calendar.Between(from, to)
		elapsed[unit] += to.Sub(from)
	}

	// MaxFunc returns the first among equals.
	return slices.MaxFunc(units, func(a, b string) int {
		return cmp.Or(cmp.Compare(worked[a], worked[b]), cmp.Compare(elapsed[a], elapsed[b]))
	})
}
