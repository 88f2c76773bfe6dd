package attribution

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/journal"
)

// Span is a period with one step, one reason and at most one party. From and To are whole seconds. They are equal only
// if a unit had the case for no time at all in a visit.
type Span struct {
	From, To time.Time
	// Time is the working time from From to To.
	Time time.Duration
	// Entry is the entry that began the period, or that records it in hindsight. For the time of a replaced case it is
	// the opening, and IsReplaced is set.
	Entry      int64
	IsReplaced bool

	// Visit is nil in a gap, when the journal showed nobody as the holder. Correction is then the kind of the entry
	// that has made it one: ReceivedEarlier, Reopened or Voided. It is Moved for all documents that were entered late.
	Visit      *StateVisit
	Correction journal.Kind
	// Assignee is who had the case on record, and Wait what it waited for. Wait is journal.WaitSuspended during a
	// suspension.
	Assignee journal.Assignee
	Wait     string
	// IsVacant reports that nobody could have done the holder's work, whether or not any was owed.
	IsVacant bool
	// IsUnfilled reports that the post was vacant because nobody had the role at all, although the unit above had a head
	// who could appoint somebody. It is false if those in the role were on leave, or had asked for this opinion.
	IsUnfilled bool

	Cause
	// Unruled is the Attribution without any ruling. Ruling is the entry of the ruling that applies, or nil.
	Unruled Cause
	Ruling  *journal.Entry

	// isPassedOn reports that the span lies before the last forward or release in its step.
	isPassedOn bool
}

// Cause says why the time of a span went by, and whose it is.
type Cause struct {
	Reason Reason
	Party  Party
}

// Reason says why the time of a span went by. The first that applies decides.
type Reason string

const (
	// Ruled means that a ruling covers the span. It is excused, or belongs to the unit that the ruling names.
	Ruled Reason = "ruled"
	// Backlog means that the case lay on paper before the district adopted the procedure.
	Backlog Reason = "backlog"
	// Unrecorded means that the case was entered late, had been ended by mistake, or was voided and not yet replaced.
	// The span belongs to the unit that entered it, ended it or asked for the void.
	Unrecorded Reason = "unrecorded"
	// Waiting means that the case was suspended, or waited for the applicant, a date or a program. It is nobody's.
	Waiting Reason = "waiting"
	// Outside means that the case waited for an outside body, or for an office that no request had reached. A step that
	// a head has recalled is no such wait, but the desk's work.
	Outside Reason = "outside"
	// Asked means that the case waited for requests, which have accounts of their own. The span is nobody's.
	Asked Reason = "asked"
	// Vacant means that nobody who may do the work was in post and present. The span belongs to the unit above.
	Vacant Reason = "vacant"
	// Unassigned means that no officer held the case. The span belongs to the unit.
	Unassigned Reason = "unassigned"
	// Leave means that the officer was on leave. The span belongs to the unit.
	Leave Reason = "leave"
	// Held means that an officer held the case. A unit's only officer in the role holds it without a claim.
	Held Reason = "held"
)

// Step returns the latest name of the span's state, or "" in a gap.
func (s *Span) Step() string {
	if s.Visit == nil {
		return ""
	}
	return s.Visit.Step
}

// Periods returns the sorted, disjoint periods within [from, to) of the spans that match.
func (a *Breakdown) Periods(from, to time.Time, matches func(*Span) bool) []calendar.Pause {
	var periods []calendar.Pause
	for i := range a.Spans {
		span := &a.Spans[i]
		period := calendar.Pause{From: calendar.Later(span.From, from), To: calendar.Earliest(span.To, to)}

		// The account ends at a whole second, but the state of its last span lasts to the end of the history.
		if i == len(a.Spans)-1 && a.history.Resolved.IsZero() {
			period.To = to
		}
		if period.From.Before(period.To) && matches(span) {
			periods = append(periods, period)
		}
	}
	return calendar.MergePauses(periods)
}

// SpanBefore returns the span in which the case was just before an instant, or nil.
func (a *Breakdown) SpanBefore(at time.Time) *Span {
	at = whole(at)
	for i := range a.Spans {
		if span := &a.Spans[i]; span.From.Before(at) && !span.To.Before(at) {
			return span
		}
	}
	return nil
}

// addSpans sets Spans and Visits, and starts Requests.
func (a *Breakdown) addSpans() {
	var r recorder
	r.record(a.history)

	end := calendar.Earliest(a.until, a.history.Resolved)
	r.cut(whole(end))

	spans := applyRulings(r.spans, r.rulings)
	a.Spans = joined(withoutEmpty(spans))
	for i := range a.Spans {
		span := &a.Spans[i]
		span.Time = a.history.Calendar.Between(span.From, span.To)
	}

	a.Visits = r.visits
	a.Requests = r.requests
	a.lacksReplaced = r.lacksReplaced
	a.IsIncomplete = r.lacksReplaced
}

// withoutEmpty removes the spans that took no time, except one for a unit whose whole stay in a step of work took none.
// That unit has still done the step, and a loop that took no time is still a loop.
func withoutEmpty(spans []Span) []Span {
	type stay struct {
		visit *StateVisit
		unit  string
	}

	kept := make([]Span, 0, len(spans))
	for len(spans) > 0 {
		// Take the spans for which the case stayed in one visit and one unit.
		first := stay{spans[0].Visit, spans[0].Assignee.Unit}
		n := 1
		for n < len(spans) && first == (stay{spans[n].Visit, spans[n].Assignee.Unit}) {
			n++
		}

		keptBefore := len(kept)
		for _, span := range spans[:n] {
			if span.To.After(span.From) {
				kept = append(kept, span)
			}
		}

		// An empty gap or wait is no step that a unit has done, so nothing of it is kept. The span that stands for an empty
		// stay shows how the stay ended, but names the entry that began it.
		last := spans[n-1]
		if len(kept) == keptBefore && last.Visit != nil && last.Wait == "" {
			last.Entry = spans[0].Entry
			kept = append(kept, last)
		}
		spans = spans[n:]
	}
	return kept
}

// joined joins each span to the one before it if they differ only in their times, as on either side of a note.
func joined(spans []Span) []Span {
	all := spans[:0]
	for _, span := range spans {
		if n := len(all); n > 0 && span.continues(all[n-1]) {
			all[n-1].To = span.To
		} else {
			all = append(all, span)
		}
	}
	return slices.Clip(all)
}

// continues reports whether a span says the same as the one before it. Each gap stays a span of its own.
func (s Span) continues(before Span) bool {
	if s.Visit != nil {
		s.Entry = before.Entry
	}
	s.From = before.From
	s.To = before.To
	return s == before
}
