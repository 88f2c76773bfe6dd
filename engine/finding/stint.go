package finding

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/procedure"
)

// debt says who owed work on a case during a stint.
type debt uint8

const (
	owedByNobody debt = iota // the case was suspended, or waited for the applicant, a program or a date
	owedByHolder
	owedInGap // the case had been ended by mistake, or what the applicant brought was not entered yet
	owedByAskedOffice
	owedByOutsideBody
	owedInBacklog // before the district kept the case here, so the journal does not say by whom
)

// stint is a period within one visit in which the same party owed work.
type stint struct {
	debt debt
	// The party is empty for an outside body, and for an asked office of another district.
	unit, role, officer string
	askers              []string // who cannot do the work, as in casefile.Case
	state               string   // under its latest name; no real state in a gap
	visit               int
	seq                 int64 // the entry that began the stint, or that records the gap
	from, to            time.Time
	limit               allowance
	gap                 casefile.Kind // as in casefile.Stint
}

// allowance is the time that one visit or request may take. due is zero if there is no limit.
type allowance struct {
	started, due time.Time
	pauses       []calendar.Pause
}

// stints divides the time of the case until s.Until, in order.
func (s *search) stints() []stint {
	var all []stint
	var now time.Time
	for i := range s.Entries {
		e := &s.Entries[i]
		at := e.EffectiveAt()
		all = appendStint(all, s.stintOf(e.Machine, e.Before, e.Seq-1, now, at))
		now = calendar.Later(now, at)
		if e.Kind.ChangesState() || e.Kind == casefile.Supplied { // these may take effect before earlier entries
			all = cutStints(all, at)
			now = at
		}
		all = withGap(all, e)
		if e.Migration != nil {
			for j := range all {
				all[j].state = e.Migration.States.Rename(all[j].state)
			}
		}
	}
	return appendStint(all, s.stintOf(s.Machine, s.Case, int64(len(s.Entries)), now, s.Until))
}

// stintOf describes a period in which the case stood as c, after the entry seq.
func (s *search) stintOf(m *procedure.Machine, c *casefile.Case, seq int64, from, to time.Time) stint {
	if !c.Started() || c.Ended() || c.Suspended() {
		return stint{}
	}
	x := stint{state: c.State, visit: c.Visits, seq: seq, from: from, to: to}
	x.limit = s.visitAllowance(m, c)
	switch {
	case !history.AgencyOf(m, c).IsZero():
		x.debt = owedByOutsideBody
	case c.Wait == procedure.WaitsForChild:
		x.debt = owedByAskedOffice
		s.chargeToRequest(m, &x)
	case c.Wait == "":
		x.debt = owedByHolder
		x.unit = c.Holder.Unit
		x.role = c.Holder.Role
		x.officer = c.Holder.Officer
		x.askers = c.Askers
	}
	return x
}

// visitAllowance returns the time that the current visit of a case may take.
func (s *search) visitAllowance(m *procedure.Machine, c *casefile.Case) allowance {
	return allowance{c.Visit.Started, calendar.Later(s.answerableFrom(m, c), s.DueOf(&c.Visit)), c.Visit.Pauses}
}

// chargeToRequest gives a wait for children the office and the limit of the request that was answered last.
func (s *search) chargeToRequest(m *procedure.Machine, x *stint) {
	var awaited *casefile.ChildRequest
	var asked *history.Entry
	lastEnd := x.seq
	for i := range s.Entries[:x.seq] {
		e := &s.Entries[i]
		for j := range e.ChildRequests {
			request := &e.ChildRequests[j]
			child := s.Case.Child(request.ID)
			if child == nil {
				continue
			}
			end := cmp.Or(child.EndedSeq, s.Case.Seq+1)
			isAskedAgain := awaited != nil && awaited.Name == request.Name
			if end > lastEnd || isAskedAgain {
				awaited, asked, lastEnd = request, e, end
			}
		}
	}
	if awaited != nil {
		s.chargeToOffice(m, x, asked, awaited)
	}
}

// chargeToOffice gives a stint the office of a request, and the request's own limit if it has one.
func (s *search) chargeToOffice(m *procedure.Machine, x *stint, asked *history.Entry, awaited *casefile.ChildRequest) {
	if !awaited.InOtherDistrict {
		x.unit = awaited.Unit
		x.askers = awaited.Askers
	}
	state := m.State(asked.To)
	if state == nil {
		return
	}
	for _, child := range state.Opens {
		if child.Name != awaited.Name {
			continue
		}
		x.role = child.At
		if child.Within.N == 0 {
			return
		}
		due, _, err := s.Calendar.Due(child.Within.Limit, asked.At, nil)
		if err == nil {
			x.limit = allowance{started: asked.At, due: due}
		}
	}
}

// appendStint appends x, or prolongs the last stint if x continues it. It drops a period in which no work was owed.
func appendStint(all []stint, x stint) []stint {
	if x.debt == owedByNobody || !x.to.After(x.from) {
		return all
	}
	if len(all) == 0 {
		return append(all, x)
	}
	last := &all[len(all)-1]
	isSameParty := last.debt == x.debt && last.gap == x.gap && last.unit == x.unit && last.officer == x.officer
	if !isSameParty || last.visit != x.visit || !last.to.Equal(x.from) {
		return append(all, x)
	}
	last.to = x.to
	last.limit = x.limit
	return all
}

// cutStints removes the time after an instant.
func cutStints(all []stint, at time.Time) []stint {
	for len(all) > 0 {
		last := &all[len(all)-1]
		if last.from.Before(at) {
			last.to = calendar.Sooner(last.to, at)
			break
		}
		all = all[:len(all)-1]
	}
	return all
}

// withGap charges the gap of an entry, if it has one, in place of whoever seemed to owe work then.
// No time is allowed for a gap.
func withGap(all []stint, e *history.Entry) []stint {
	g := &e.Gap
	if g.Holder.IsZero() && !e.HasGapAtOtherDesk() {
		return all
	}
	x := stint{
		debt: owedInGap, gap: e.Kind, unit: g.Holder.Unit, officer: g.Holder.Officer, seq: e.Seq,
		from: g.From, to: g.To, limit: allowance{started: g.From, due: g.From},
	}
	if e.Kind == casefile.ReceivedEarlier {
		return slices.Insert(all, 0, x)
	}
	if e.HasGapAtOtherDesk() {
		x.debt = owedByOutsideBody
	}
	if g.Wait != "" {
		x.debt = owedByNobody
	}
	return appendStint(cutStints(all, g.From), x)
}

// answerableFrom returns the due after which the holder of a case answers for its current step, or zero if there is
// none. It is later than the step's due if a faulty table has cut the step short; see [casefile.PublishedTime].
func (s *search) answerableFrom(m *procedure.Machine, c *casefile.Case) time.Time {
	if m == nil || c.Visit.Due.IsZero() {
		return c.Visit.Due
	}
	if published, isExcused := casefile.PublishedTime(m, c); isExcused {
		if due, _, err := s.Calendar.Due(published, c.Visit.Started, c.Visit.Pauses); err == nil {
			return calendar.Later(due, c.Visit.Due)
		}
	}
	return c.Visit.Due
}
