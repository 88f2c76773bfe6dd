package attribution

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// staffedSpan is a span during which the staff of the holding unit did not change.
type staffedSpan struct {
	Span
	// sample is an instant that stands for the whole span.
	sample time.Time
	// officer holds the case, by a claim or as the only one in the role. It is "" if nobody does.
	officer   string
	isOnLeave bool
}

// byStaff splits a span wherever the organisation changes, or a vacancy or leave begins or ends. Unless the case is
// suspended, it splits a wait only where a request reached its office, which may turn a wait for an outside body into
// one for requests. c is the case as it stood then.
func (r *recorder) byStaff(span Span, c *casefile.Case) (parts []staffedSpan) {
	// The staff do not matter while the holder waits for others. They do during a suspension, which the holder may end.
	if c.Awaited() != "" && !c.Suspended() {
		for _, part := range split(span, r.arrivals()) {
			parts = append(parts, staffedSpan{Span: part, sample: sampleOf(&part)})
		}
		return parts
	}

	org := r.history.ConfigLog.Organisation()
	var changes []time.Time
	for at := org.NextChange(span.From); !at.IsZero() && at.Before(span.To); {
		changes = append(changes, at)
		at = org.NextChange(at.Add(calendar.Tick))
	}

	for _, period := range split(span, changes) {
		parts = append(parts, r.byPresence(period, c)...)
	}
	return parts
}

// byPresence is [recorder.byStaff] for a span in which the organisation does not change.
func (r *recorder) byPresence(span Span, c *casefile.Case) (parts []staffedSpan) {
	org := r.history.ConfigLog.Organisation()
	from := sampleOf(&span)
	to := calendar.Later(span.To, from.Add(calendar.Tick)) // an empty span has its staff too

	officer := c.Assignee.Officer
	if officer == "" {
		if eligible := c.EligibleOfficers(org.At(from)); len(eligible) == 1 {
			officer = eligible[0]
		}
	}

	vacancies := org.Vacancies(c.Assignee.Unit, c.Assignee.Role, from, to, c.Askers...)
	absences := org.Absences(officer, from, to)
	var bounds []time.Time
	for _, period := range slices.Concat(vacancies, absences) {
		bounds = append(bounds, period.From, period.To)
	}

	for _, part := range split(span, bounds) {
		sample := sampleOf(&part)
		part.IsVacant = contains(vacancies, sample)
		part.IsUnfilled = part.IsVacant && isUnfilled(org.At(sample), c.Assignee)
		isOnLeave := contains(absences, sample)
		parts = append(parts, staffedSpan{Span: part, sample: sample, officer: officer, isOnLeave: isOnLeave})
	}
	return parts
}

// isUnfilled reports whether nobody has the role of a vacant post, although the unit above it has a head.
func isUnfilled(view *organisation.View, post journal.Assignee) bool {
	hasOfficers := len(view.OfficersInRole(post.Unit, post.Role)) > 0
	return !hasOfficers && unitAbove(view, post.Unit).Head != ""
}

// unitAbove returns the unit that fills a vacant post or names a substitute: the parent, or the top unit itself. The
// vacant unit is in the view, because one that does not exist has no vacancy.
func unitAbove(view *organisation.View, vacant string) *organisation.Unit {
	return view.Unit(cmp.Or(view.Unit(vacant).Parent, vacant))
}

// sampleOf returns the instant by which a span is judged. That is the end of its first second, because whatever
// happened during that second counts from its start.
func sampleOf(span *Span) time.Time {
	return calendar.Earliest(span.From.Add(time.Second-calendar.Tick), span.To)
}

// split divides a span at those of some instants that lie inside it. It reorders the instants.
func split(span Span, instants []time.Time) (parts []Span) {
	slices.SortFunc(instants, time.Time.Compare)
	for _, at := range instants {
		at = whole(at)
		if at.After(span.From) && at.Before(span.To) {
			first := span
			first.To = at
			parts = append(parts, first)
			span.From = at
		}
	}
	return append(parts, span)
}

func contains(periods []calendar.Pause, at time.Time) bool {
	return slices.ContainsFunc(periods, func(p calendar.Pause) bool { return !at.Before(p.From) && at.Before(p.To) })
}

// unnamedAgency stands for an outside body that the procedure does not name.
var unnamedAgency = i18n.T("another agency")

// attribute returns the reason and the party of a span in which the case stood as c.
func (r *recorder) attribute(span *staffedSpan, m *procedure.Machine, c *casefile.Case) Cause {
	// A suspension is nobody's time, whoever holds the case and whatever it was waiting for.
	if c.Suspended() {
		return Cause{Reason: Waiting}
	}

	unit := r.unit(c.Assignee.Unit, span.sample)
	switch awaited := c.Awaited(); {
	case awaited == procedure.WaitsForAgency:
		// The body may have been sent a request, which attributeWait looks for. If none is open, the time is the
		// body's.
		return r.attributeWait(&span.Span, Cause{Reason: Outside, Party: AwaitedBody(m, c)})
	case awaited == procedure.WaitsForChild:
		if r.isProlonged(&span.Span) { // the unit chose that date, so it answers unless another request is awaited
			return r.attributeWait(&span.Span, Cause{Reason: Unassigned, Party: unit})
		}
		return r.attributeWait(&span.Span, Cause{Reason: Asked})
	case awaited != "": // no office answers for a wait for the applicant, a date or a program
		return Cause{Reason: Waiting}
	case span.IsVacant: // nobody in the unit could do the work, and it was for the unit above to arrange cover
		unit.Unit = unitAbove(r.history.ConfigLog.Organisation().At(span.sample), unit.Unit).ID
		return Cause{Reason: Vacant, Party: unit}
	case span.officer == "": // no one officer had the case, so the unit answers for it
		return Cause{Reason: Unassigned, Party: unit}
	case span.isOnLeave: // the officer could not work, and the unit left the case with them
		return Cause{Reason: Leave, Party: unit}
	}

	officer := Party{Kind: OfficerParty, District: unit.District, Unit: unit.Unit, Officer: span.officer}
	return Cause{Reason: Held, Party: officer}
}

// AwaitedBody returns the party of a case that waits for an outside body.
func AwaitedBody(m *procedure.Machine, c *casefile.Case) Party {
	return Party{Kind: OutsideParty, Agency: cmp.Or(history.AgencyOf(m, c), unnamedAgency)}
}
