package city

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// Label is the ground truth of a simulation: a misconduct that an indicator should find, or a control that it should
// not. The scripts write most labels as they act. Overdue, and easy-first that nobody planned, are also worked out
// at the end, from what happened to the cases. No label depends on a finding.
type Label struct {
	District  string `json:"district"`
	Case      string `json:"case"`
	Indicator string `json:"indicator"`
	// Alternative is a second indicator that may report the misconduct instead, or "". One of the two must, unless the
	// label is ambiguous.
	Alternative string `json:"alternative,omitempty"`
	// Units are the responsible units. There are none if nobody is at fault.
	Units []string  `json:"units,omitempty"`
	From  time.Time `json:"from"`
	To    time.Time `json:"to"`
	// Control marks lawful behaviour that the indicator must not find.
	Control bool `json:"honest,omitempty"`
	// Correction is the event of the last correction that was made in the case before the label, if any.
	Correction string `json:"correction,omitempty"`
	// Ambiguous is the reason why the behaviour may or may not be misconduct. Such a label counts neither for a
	// detector nor against it.
	Ambiguous string `json:"ambiguous,omitempty"`

	run time.Time // when the timer that was running had started
}

// Common values of Label.Ambiguous.
const (
	nearThreshold = "close to the limit"
	noOpportunity = "there was no full occasion"
)

// A value within these margins of a threshold is ambiguous: margin in working minutes, percentMargin in percentage
// points of a timer's time or of the shares in a case's lateness.
const (
	margin        = 60
	percentMargin = 2
)

// Labels returns the labels, with one for each episode of delay. Those of overdue and easy-first are complete only when
// [City.Run] has reached the end of the simulation.
func (c *City) Labels() []Label { return mergeDelays(c.labels) }

// labelSince labels misconduct of the units from an instant until now.
func (p *process) labelSince(indicator string, since time.Time, units ...string) {
	p.label(Label{Indicator: indicator, From: since, Units: units})
}

// labelAmbiguous labels behaviour that may or may not be misconduct, and says why.
func (p *process) labelAmbiguous(indicator string, since time.Time, ambiguous string) {
	p.label(Label{Indicator: indicator, From: since, Ambiguous: ambiguous})
}

// label completes and records a label. Continued misconduct updates its earlier label.
func (p *process) label(label Label) {
	c := p.city
	if c.indicatorSet.Indicator(label.Indicator) == nil {
		return // the framework in force does not look for this, so no finding could match the label
	}

	label.District = p.district.name
	label.Case = p.id
	label.To = c.now
	label.run = p.currentRun()
	label.Correction = p.correction

	// A script that waits in several stretches labels the same misconduct after each, with the same start.
	for i := len(c.labels) - 1; i >= 0; i-- {
		earlier := &c.labels[i]
		isSameSubject := earlier.Case == label.Case && earlier.Indicator == label.Indicator
		if isSameSubject && earlier.From.Equal(label.From) && slices.Equal(earlier.Units, label.Units) {
			*earlier = label
			return
		}
	}
	c.labels = append(c.labels, label)
}

// The functions below label side effects, which count whatever the script intended.

// labelIdlePeriod labels the limits and thresholds that passed while a case was idle.
func (p *process) labelIdlePeriod(idle *idlePeriod, until time.Time) {
	for i := range idle.Timers {
		timer := &idle.Timers[i]
		// A timer that had already expired did not run out in this period, and one that is stopped cannot run out.
		if timer.Active && !timer.Expired && passes(timer.Due, idle.from, until) {
			p.labelMissingApology(idle, timer.Due)
		}
	}
	if !idle.isWorkDue() {
		return // no unit owed any work, so none was idle
	}

	// The indicator idle has two thresholds. "urgent" applies to supplied papers that nobody has looked at, and to a
	// reminder. "after" applies to supplied papers that somebody has looked at, and to a step that is overdue. Where
	// labelInactivity gets the zero time for the step's due instant, the threshold applies whatever time the step has
	// left.
	unit := idle.Assignee.Unit
	hasSupplement := p.hasSupplement(&idle.observation)
	if hasSupplement && idle.touchedAt.Equal(idle.activeSince) { // nobody has touched the case since the papers came
		p.labelInactivity("urgent", idle.activeSince, time.Time{}, until, unit)
		return // the stricter threshold has been applied from the earliest instant, so the others add nothing
	}
	isStepOverdue := !idle.Due.IsZero() && idle.Due.Before(until) // Due is zero if the step has no limit
	if hasSupplement || isStepOverdue {
		p.labelInactivity("after", idle.touchedAt, idle.Due, until, unit)
	}

	if remindedAt, ok := p.firstReminder(idle, until); ok {
		p.labelInactivity("urgent", remindedAt, idle.Due, until, unit)
	}
}

// isWorkDue reports whether an office had to work on the case.
func (r *idlePeriod) isWorkDue() bool { return r.WaitsFor == "" && !r.Suspended }

// passes reports whether due is in [from, to).
func passes(due, from, to time.Time) bool { return !due.Before(from) && due.Before(to) }

// labelMissingApology labels a delay that was not announced although the holder could have apologised.
func (p *process) labelMissingApology(r *idlePeriod, due time.Time) {
	switch {
	case !p.owesApology(p.State(r.State)):
	case p.workingMinutes(r.activeSince, due) > 2*workingDay:
		p.labelSince("missing-apology", r.activeSince, r.Assignee.Unit)
	default:
		p.labelAmbiguous("missing-apology", r.activeSince, "there was hardly time for an apology")
	}
}

// owesApology reports whether nobody has apologised yet, although a state lets them.
func (p *process) owesApology(s *procedure.State) bool {
	return !p.apologised && slices.ContainsFunc(s.Transitions, func(trans *procedure.Transition) bool {
		return !trans.Automatic() && slices.Contains(trans.Issues, procedure.Apology)
	})
}

// labelInactivity labels inactivity that lasted past both a threshold of idle and the step's limit.
func (p *process) labelInactivity(threshold string, since, due, until time.Time, unit string) {
	limitEnd, ok := p.limitEnd("idle", threshold, since, p.vacancies[unit]...)
	limitEnd = calendar.Later(limitEnd, p.dueAfterVacancy(unit, since, due))
	if !ok || p.workingMinutes(until, limitEnd) >= margin {
		return
	}

	label := Label{Indicator: "idle", From: since, Units: []string{unit}}
	if p.workingMinutes(limitEnd, until) <= margin {
		label.Ambiguous = nearThreshold
	}
	p.label(label)
}

// firstReminder returns the first reminder since the case was last touched, if the case has been idle for a working
// day.
func (p *process) firstReminder(idle *idlePeriod, until time.Time) (at time.Time, ok bool) {
	if p.workingMinutes(idle.touchedAt, until) < workingDay {
		return time.Time{}, false
	}

	for _, remindedAt := range p.reminders {
		if passes(remindedAt, idle.touchedAt, until) {
			return remindedAt, true
		}
	}
	return time.Time{}, false
}

// isShelved reports whether the holder has overrun the step's limit without any work. The holder must have received
// about a quarter of a timer or more, and have used up about four fifths of that.
func (p *process) isShelved() bool {
	isStepOverdue := p.isWorkDue() && p.latest.Due.Before(p.city.now)
	if !isStepOverdue || p.hasWorked || p.isVacant(p.latest.Assignee.Unit, p.latest.Due) {
		return false
	}

	return slices.ContainsFunc(p.latest.Timers, func(timer sla.Timer) bool {
		if !timer.Active || !timer.Due.After(p.heldSince) {
			return false
		}

		run := p.runs[timer.Name]
		minutesReceived := max(1, p.timerMinutes(run, p.heldSince, timer.Due))
		percentUsed := 100 * p.timerMinutes(run, p.heldSince, p.city.now) / minutesReceived
		percentReceived := 100 * minutesReceived / max(1, p.timerMinutes(run, run.started, timer.Due))
		return percentUsed >= 80-percentMargin && percentReceived >= 25-percentMargin
	})
}

// labelStoppedTimer labels a request for papers that paused a nearly expired timer. v is the case before the entry.
func (p *process) labelStoppedTimer(v *observation, e *journal.Entry) {
	// A request that ends the case gains it no time.
	if !slices.Contains(e.Issued, procedure.SupplementRequest) || e.Outcome != "" {
		return
	}

	const indicator = "improper-supplement"
	since := v.Opened // as in noteSupplementRequest, so that a request which is also late gets one label
	least := p.city.intParameter(indicator, "left", 10)
	for i := range v.Timers {
		k := &v.Timers[i]
		// A timer without a due instant, such as one that was paused already, was not about to expire. p.runs already
		// reflects the entry, so a timer that is still running was not paused by it.
		if !k.Active || k.Due.IsZero() || p.runs[k.Name].isRunning() {
			continue
		}
		switch left := p.percentLeft(k, p.city.now); {
		case left < least-percentMargin:
			p.labelSince(indicator, since, p.actorUnit)
		case left < least+percentMargin:
			p.labelAmbiguous(indicator, since, nearThreshold)
		}
	}
}

// noteSupplementRequest records a request for papers, and labels the first one if it is late.
func (p *process) noteSupplementRequest() {
	limitEnd, ok := p.limitEnd("improper-supplement", "within", p.latest.Received)
	if ok && !p.askedForDocuments && p.city.now.After(limitEnd) {
		p.labelSince("improper-supplement", p.latest.Opened, p.actorUnit)
	}
	p.askedForDocuments = true
}
