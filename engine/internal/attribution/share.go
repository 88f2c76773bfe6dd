package attribution

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/sla"
)

// Share is a party's part of the lateness of a case. The shares add up to at least the lateness, and to more if other
// steps were quick.
type Share struct {
	Charge
	// Fraction is its part of all shares together, in millionths; see [Whole]. The fractions add up to one exactly.
	Fraction int64
}

// addShares sets Missed, Lateness and Shares.
func (a *Breakdown) addShares() {
	for _, timer := range a.caseTimers() {
		a.addMissed(timer)
	}
	if !a.IsLate() {
		return
	}
	slices.SortStableFunc(a.Missed, func(x, y sla.Miss) int { return x.Due.Compare(y.Due) })

	var charges Charges
	for _, row := range a.Rows {
		if !a.CountsTowardsLateness(row) {
			continue
		}
		for _, charge := range row.Charges {
			charges.Add(charges.partyOfShare(charge.Party), charge.Time)
		}
	}
	// Lateness that no excess explains is the procedure's, as when the limits of its steps do not fit into the total.
	charges.Add(Party{Kind: ProcedureParty}, max(a.Lateness-charges.Total(), 0))

	total := charges.Total()
	// The case is late by no working time, and no excess counts towards that, so there is nothing to divide.
	if total == 0 {
		a.Shares = []Share{{Charge: Charge{Party: a.nextToBeCharged()}, Fraction: Whole}}
		return
	}

	// Rounding the running sum, and not each part, makes the fractions add up.
	var before time.Duration
	for _, charge := range charges {
		fraction := millionths(before+charge.Time, total) - millionths(before, total)
		a.Shares = append(a.Shares, Share{Charge: charge, Fraction: fraction})
		before += charge.Time
	}
	slices.SortStableFunc(a.Shares, func(x, y Share) int { return cmp.Compare(y.Time, x.Time) })
}

// partyOfShare returns the party under which a charge joins the shares so far. A party that was charged through several
// requests has one share for them all, which names the first. Its time in the case itself stays a share apart, because
// only that is answered for here; see [Account.IsOwn].
func (c Charges) partyOfShare(p Party) Party {
	for _, earlier := range c {
		same := p
		same.Request = earlier.Party.Request
		if p.Request != "" && same.Request != "" && same == earlier.Party {
			return same
		}
	}
	return p
}

// caseTimers returns the timers that limit the whole case.
func (a *Breakdown) caseTimers() []sla.Timer {
	c := a.history.Case
	if c.IsStepTimer(sla.StepTimer) {
		return c.Timers
	}

	// The limit of a wait is the time that somebody else has. The past limits are only those of work.
	visit := c.StepTimer
	if last := a.lastVisit(); last != nil && last.State != nil && !last.State.Works() {
		visit.Due = time.Time{}
	}
	return []sla.Timer{visit}
}

func (a *Breakdown) lastVisit() *StateVisit {
	if len(a.Visits) == 0 {
		return nil
	}
	return a.Visits[len(a.Visits)-1]
}

// addMissed adds the limits of a timer that ran out, and their lateness.
func (a *Breakdown) addMissed(timer sla.Timer) {
	// An extension replaces the limit of a run with one that has the same start. If both were missed, the time for
	// which both were late counts once.
	var countedUntil time.Time
	for _, limit := range timer.Missed(a.until) {
		a.Missed = append(a.Missed, limit)
		a.Lateness += running(a.history.Calendar, calendar.Later(limit.Due, countedUntil), limit.Stopped, limit.Pauses)
		countedUntil = limit.Stopped
	}
}

// CountsTowardsLateness reports whether a missed limit was running during a row, so that its charges are in the shares.
func (a *Breakdown) CountsTowardsLateness(row *Row) bool {
	for _, limit := range a.Missed {
		for _, span := range row.Spans {
			from := calendar.Later(span.From, limit.Started)
			to := calendar.Earliest(span.To, limit.Stopped)
			if running(a.history.Calendar, from, to, limit.Pauses) > 0 {
				return true
			}
		}
	}
	return false
}

// nextToBeCharged returns whom a second of lateness would have been charged to. A case can be late by no working time:
// on the evening of its due date, or if a timeout ended it then. It is still somebody's lateness.
func (a *Breakdown) nextToBeCharged() Party {
	span := a.SpanBefore(a.Missed[0].Due)
	// Only a party to a step can be at its limit. If the due date fell outside the spans, in a gap or in nobody's time,
	// the procedure gets the share, as it does for any lateness that no excess explains.
	if span == nil || span.Visit == nil || span.Party == (Party{}) {
		return Party{Kind: ProcedureParty}
	}

	// The same holds if the step has no limit or still had time left, because another second would have been no excess.
	row := a.RowOf(span)
	if !row.HasBudget || row.Used < row.Allowed {
		return Party{Kind: ProcedureParty}
	}

	// The order is that of Row.charge.
	unusable, passed, _ := row.Weights()
	_, held := row.TimeOf(span.Party)
	switch {
	case len(unusable) > 0:
		return unusable[0].Party
	case len(passed) > 0:
		return slices.MaxFunc(passed, func(x, y Charge) int { return cmp.Compare(x.Time, y.Time) }).Party
	case held >= row.Allowed:
		return span.Party
	}
	return span.Party.WithoutOfficer()
}
