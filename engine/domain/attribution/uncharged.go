package attribution

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/loop"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// Uncharged says what happened in time that is charged to nobody, so that a page can explain it. It holds only facts,
// and no figure or finding depends on it. Its durations are those of whole events, so they can add up to more than the
// uncharged time.
type Uncharged struct {
	// Repeated is the time spent on doing steps again, and Returns lists the returns that led to it.
	Repeated time.Duration
	Returns  []Return
	// Longest is the step that took most of Repeated, namely OfLongest.
	Longest   *Row
	OfLongest time.Duration

	// Consulted is the time spent waiting for Opinions, until they were due.
	Consulted time.Duration
	Opinions  []Opinion

	// Slow lists the steps that exceeded their limits the first time, although no holder's lateness explains that.
	Slow []SlowStep

	// Waited is the time for which the case's limit ran during Waits. Those are the waits with no limit for any office,
	// as for the applicant.
	Waited time.Duration
	Waits  []*Span

	// Before is the working time that passed before the missed timer started, if its limit is counted from an earlier date
	// or had already run out.
	Before time.Duration

	// The remaining fields are set only if the ones before them do not account for all the uncharged time.
	//
	// Awaited is the time spent waiting for Prescribed, the requests that the procedure itself makes.
	Awaited    time.Duration
	Prescribed []*Request
	// Limit is the working time that the case was allowed, if the steps' limits add up to more. Otherwise it is zero.
	Limit time.Duration
}

// Return is an occasion on which a case was sent back, or on which another office objected.
type Return struct {
	By Participant
	// Entry is the sequence number of the entry that records the return.
	Entry int64
	// Objection is the request that the office objected to, or nil.
	Objection *Request
}

// Opinion is an optional opinion that a case waited for.
type Opinion struct {
	Request *Request
	// Asker is zero if the request was made in a voided case that this one replaces.
	Asker  Participant
	Ending OpinionEnding
}

// OpinionEnding says how the request for an [Opinion] ended.
type OpinionEnding uint8

// The ways in which a request for an opinion can end.
const (
	OpinionOpen       OpinionEnding = iota // the case still wants the answer
	OpinionAnswered                        // the office agreed or objected
	OpinionCancelled                       // the asking office recalled or replaced the request, or voided its case
	OpinionUnanswered                      // the request passed its due date, and then timed out or was no longer needed
	OpinionNotDue                          // the case got its result or ended before the answer was due
)

// endingOf returns how child, a request of the case in h, has ended. child is nil if the request was made in a voided
// case that this one replaces.
func endingOf(h *history.History, child *casefile.Child) OpinionEnding {
	switch {
	case child == nil:
		return OpinionCancelled
	case isAnswered(child):
		return OpinionAnswered
	case child.Standing != casefile.ChildInForce || (!child.IsSilent() && !h.Case.IsCurrent(child)):
		return OpinionCancelled
	case child.Open() && h.Resolved.IsZero():
		return OpinionOpen
	case !child.IsSilent() && child.Due.After(calendar.Earliest(child.EndedAt, h.Resolved)):
		return OpinionNotDue
	}
	return OpinionUnanswered
}

// isAnswered reports whether the asked office has itself agreed or objected.
func isAnswered(child *casefile.Child) bool {
	return !child.IsSilent() && (child.IsAnswer(procedure.Done) || child.IsAnswer(procedure.Refused))
}

// SlowStep is a step that exceeded its limit, with the time in which it changed hands or was left unattended.
type SlowStep struct {
	Row    *Row
	Losses []Part
}

// Uncharged describes the part of a late case's delay that is charged to nobody.
func (a *Breakdown) Uncharged() Uncharged {
	rows := slices.DeleteFunc(slices.Clone(a.Rows), func(row *Row) bool { return !a.CountsTowardsLateness(row) })
	facts, explained := a.unchargedIn(rows)
	a.addWaits(&facts)
	first := &a.Missed[0]
	facts.Before = running(a.history.Calendar, calendar.Earliest(first.From, first.Due), first.Started, nil)
	explained += facts.Waited + facts.Before

	i := slices.IndexFunc(a.Shares, func(share Share) bool { return share.Party.Kind == ProcedureParty })
	isExplained := func() bool { return i < 0 || (explained > 0 && explained >= a.Shares[i].Time) }
	if !isExplained() {
		facts.addPrescribed(rows)
		explained += facts.Awaited
	}
	if !isExplained() {
		facts.Limit = running(a.history.Calendar, first.Started, first.Due, first.Pauses)
	}
	return facts
}

// UnchargedIn describes the part of row's overrun that is charged to nobody.
func (a *Breakdown) UnchargedIn(row *Row) Uncharged {
	facts, _ := a.unchargedIn([]*Row{row})
	return facts
}

// unchargedIn returns the facts about the time in rows, and how much uncharged time they can account for.
func (a *Breakdown) unchargedIn(rows []*Row) (facts Uncharged, explained time.Duration) {
	var lastRepeat time.Time
	for _, row := range rows {
		var repeated, explainedInRow time.Duration
		for _, span := range row.Spans {
			switch {
			case span.isFreeWait():
				facts.Consulted += span.Time
				explainedInRow += span.Time
				a.addOpinions(&facts, span)
			case a.isRepeat(span.Visit):
				repeated += span.Time
				explainedInRow += span.Time - span.Overrun
				lastRepeat = calendar.Later(lastRepeat, span.To)
			}
		}

		facts.Repeated += repeated
		if repeated > facts.OfLongest {
			facts.Longest, facts.OfLongest = row, repeated
		}
		if nobodys := row.Charges.Of(Party{Kind: ProcedureParty}); nobodys > explainedInRow {
			facts.Slow = append(facts.Slow, SlowStep{row, row.lossesOfUnits()})
			explainedInRow = nobodys
		}
		explained += explainedInRow
	}

	if facts.Repeated > 0 {
		facts.Returns = a.returnsBetween(rows[0].Spans[0].From, lastRepeat)
	}
	return facts, explained
}

// isRepeat reports whether visit, which may be nil, does a step that had already been done or sent back.
func (a *Breakdown) isRepeat(visit *StateVisit) bool {
	if visit == nil || !visit.task.splitAt.IsZero() {
		return false
	}
	earlier := a.Visits[:max(slices.Index(a.Visits, visit.task), 0)]
	return slices.ContainsFunc(earlier, func(v *StateVisit) bool { return v.Step == visit.Step && v.round == visit.round })
}

// lossesOfUnits returns the time in r in which the case changed hands or was left unattended. It names no officer.
func (r *Row) lossesOfUnits() (losses []Part) {
	for _, lost := range r.losses {
		if lost.Ground == Unfinished || lost.Ground == Unattended {
			lost.Party = lost.Party.WithoutOfficer()
			losses = append(losses, lost)
		}
	}
	return losses
}

// returnsBetween lists the returns and objections in the period [from, to).
func (a *Breakdown) returnsBetween(from, to time.Time) (returns []Return) {
	h := a.history
	if h.Machine == nil { // the case comes from another system's log
		return nil
	}

	for _, pass := range PassesOf(h, func() *Breakdown { return a }) {
		at := whole(h.Entries[pass.Seq-1].EffectiveAt())
		if pass.Kind != loop.SendBack || at.Before(from) || !at.Before(to) {
			continue
		}
		found := Return{By: pass.By, Entry: pass.Seq}
		for _, request := range a.Requests {
			if pass.objection != nil && pass.objection.ID == request.ID {
				found.Objection = request
			}
		}
		returns = append(returns, found)
	}
	return returns
}

// addOpinions adds to facts the optional opinions that were outstanding during span.
func (a *Breakdown) addOpinions(facts *Uncharged, span *Span) {
	h := a.history
	for _, request := range a.Requests {
		isListed := slices.ContainsFunc(facts.Opinions, func(o Opinion) bool { return o.Request == request })
		if isListed || !slices.ContainsFunc(request.wanted, span.overlaps) {
			continue
		}

		child := h.Case.Child(request.ID)
		opinion := Opinion{Request: request, Ending: endingOf(h, child)}
		if child != nil {
			opinion.Asker.Unit, opinion.Asker.Officer = h.ActorOf(&h.Entries[child.Requested-1])
		}
		facts.Opinions = append(facts.Opinions, opinion)
	}
}

// addWaits sets facts.Waits and facts.Waited.
func (a *Breakdown) addWaits(facts *Uncharged) {
	for i := range a.Spans {
		span := &a.Spans[i]
		isUnlimited := span.Reason == Waiting || (span.Reason == Outside && !span.row.HasBudget)
		if counted := a.countedTime(span); isUnlimited && counted > 0 {
			facts.Waits = append(facts.Waits, span)
			facts.Waited += counted
		}
	}
}

// addPrescribed sets u.Prescribed and u.Awaited from rows. It leaves out the time by which a request was late.
func (u *Uncharged) addPrescribed(rows []*Row) {
	for _, row := range rows {
		before := len(u.Prescribed)
		for _, request := range row.Requests {
			if !request.IsSteps && !request.IsAdvisory() {
				u.Prescribed = append(u.Prescribed, request)
			}
		}
		if len(u.Prescribed) > before {
			u.Awaited += max(row.Used-row.Overrun, 0)
		}
	}
}
