package city

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// Label is an expectation about the engine's findings. It records simulated behaviour that an indicator should or
// should not report. The findings are scored against the labels, so no label may depend on a finding.
//
// Most labels are recorded as the behaviour happens. Those that depend on whole journals, such as the blame for a late
// case, are added when the simulation ends.
type Label struct {
	District  string `json:"district"`
	Case      string `json:"case"`
	Indicator string `json:"indicator"`
	// Alternative is a second indicator that may report the misconduct instead of Indicator, or "". One of the two must
	// report it, unless the label is ambiguous.
	Alternative string `json:"alternative,omitempty"`
	// Units lists the IDs of the units to blame. It is empty if no particular unit is to blame.
	Units []string  `json:"units,omitempty"`
	From  time.Time `json:"from"`
	To    time.Time `json:"to"`
	// Control marks lawful behaviour that resembles misconduct. The indicator must not report it.
	Control bool `json:"honest,omitempty"`
	// Correction is the event name of the case's last correction before the label was recorded, or "".
	Correction string `json:"correction,omitempty"`
	// Ambiguous, if not empty, explains why it is unclear whether the behaviour is misconduct. Such a label counts
	// neither for nor against the indicator.
	Ambiguous string `json:"ambiguous,omitempty"`

	run time.Time // start of the case's running timer; see mergeDelays
}

// Common values of Label.Ambiguous.
const (
	nearThreshold = "close to the limit"
	noOpportunity = "there was no full occasion"
)

// A simulated value that is very close to a detection rule's threshold is borderline, and the engine is free to report
// it or not. These constants say how close:
//
//   - margin is for durations, in working minutes.
//   - percentMargin is for percentages, in percentage points.
const (
	margin        = 60
	percentMargin = 2
)

// Labels returns the ground truth of the simulation: the misconduct that the engine should report, and the similar
// lawful behaviour that it should not. Several labels for the same delay are merged into one. The labels for "overdue"
// and "easy-first" are complete only after [City.Run] has finished.
func (c *City) Labels() []Label { return mergeDelays(c.labels) }

// labelSince records a finding that is expected for this simulated case. The named indicator should report misconduct
// from the given time until now, and should blame the given units.
func (p *process) labelSince(indicator string, since time.Time, units ...string) {
	p.label(Label{Indicator: indicator, From: since, Units: units})
}

// labelAmbiguous records that the named indicator is free to flag this case or not, for the period from the given time
// until now. reason explains why neither outcome is wrong.
func (p *process) labelAmbiguous(indicator string, since time.Time, reason string) {
	p.label(Label{Indicator: indicator, From: since, Ambiguous: reason})
}

// label adds a label for the process's case to the simulation's ground truth. It fills in the district, the case and
// the end time, which is now.
//
// The label replaces an earlier label with the same case, indicator, start time and units. Continued misconduct is
// therefore recorded only once.
func (p *process) label(label Label) {
	c := p.city
	if c.indicatorSet.Indicator(label.Indicator) == nil {
		return // the indicator set lacks this indicator, so no finding could match the label
	}

	label.District = p.district.name
	label.Case = p.id
	label.To = c.now
	label.run = p.latestTimerStart()
	label.Correction = p.correction

	// A script that waits several times labels the same misconduct after each wait, with the same start time.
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

// The functions below label misconduct that happens as a side effect of waiting or of a transition, whatever the script
// intended.

// labelIdlePeriod records the findings that the engine should report for a period in which nobody touched the case. The
// period lasts until end.
//
// It records "missing-apology" if a timer expired without an apology to the applicant. It records "idle" if the
// assignee was inactive for too long.
func (p *process) labelIdlePeriod(idle *idlePeriod, end time.Time) {
	for i := range idle.Timers {
		timer := &idle.Timers[i]
		// Only a timer that was active and had not yet expired can have expired in this period.
		hasExpired := timer.Active && !timer.Expired && isInPeriod(timer.Due, idle.from, end)
		if hasExpired && !p.file.IsInternalDue(timer.Name, timer.Due) { // the applicant is not given an internal date
			p.labelMissingApology(idle, timer.Due)
		}
	}
	if !idle.isWorkDue() {
		return // no unit owed any work, so none was idle
	}

	// The engine has two thresholds for how long a case may lie untouched:
	//
	//   - "urgent" (shorter) applies after a reminder, or if the applicant has supplied requested documents and nobody
	//     has looked at them.
	//   - "after" (longer) applies once somebody has looked at such documents, or if the step is overdue.
	//
	// Passing a zero due time applies the threshold even if the step still has time left.
	unit := idle.Assignee.Unit
	hasSupplement := p.hasSupplement(&idle.observation)
	if hasSupplement && idle.touchedAt.Equal(idle.activeSince) { // nobody has touched the case since the documents came
		p.labelInactivity("urgent", idle.activeSince, time.Time{}, end, unit)
		return // this is the stricter threshold from the earliest time, so the checks below add nothing
	}
	isStepOverdue := !idle.Due.IsZero() && idle.Due.Before(end) // Due is zero if the step has no limit
	due := p.dueAfterVacancy(unit, idle.TurnBegan, idle.Due)
	if hasSupplement || isStepOverdue {
		p.labelInactivity("after", idle.touchedAt, due, end, unit)
	}

	// Before the first timer starts, "urgent" also applies from the step's due time, whatever happened since.
	if isStepOverdue && len(idle.Timers) == 0 && len(p.Deadlines()) > 0 {
		p.labelInactivity("urgent", idle.Due, time.Time{}, end, unit)
	}

	if remindedAt, ok := p.firstReminder(idle, end); ok {
		p.labelInactivity("urgent", remindedAt, due, end, unit)
	}
}

// isWorkDue reports whether an office had to work on the case during the period, because the case was neither waiting
// nor suspended.
func (r *idlePeriod) isWorkDue() bool { return r.WaitsFor == "" && !r.Suspended }

// isInPeriod reports whether the due time is in the half-open interval [from, to).
func isInPeriod(due, from, to time.Time) bool { return !due.Before(from) && due.Before(to) }

// labelMissingApology is called when a case has missed a due date while lying untouched. If the office could have
// apologised to the applicant but did not, it records that the engine should report "missing-apology".
//
// The report is optional if the assignee got the case at most two working days before the due date, which left little
// time to apologise.
func (p *process) labelMissingApology(r *idlePeriod, due time.Time) {
	switch {
	case !p.owesApology(p.State(r.State)):
	case p.workingMinutes(r.activeSince, due) > 2*workingDay:
		p.labelSince("missing-apology", r.activeSince, r.Assignee.Unit)
	default:
		p.labelAmbiguous("missing-apology", r.activeSince, "there was hardly time for an apology")
	}
}

// owesApology reports whether nobody has yet apologised to the applicant for a delay, although the given state has a
// transition for doing so.
func (p *process) owesApology(s *procedure.State) bool {
	return !p.apologised && slices.ContainsFunc(s.Transitions, func(trans *procedure.Transition) bool {
		return !trans.Automatic() && slices.Contains(trans.Issues, procedure.Apology) && !p.omitsApology(trans)
	})
}

// omitsApology reports whether trans is an apology that the simulated officers never send. None is owed in advance in
// these procedures, which are due on the same day.
func (p *process) omitsApology(trans *procedure.Transition) bool {
	return trans.Event == "apologise" && slices.Contains([]string{
		"birth-registration", "death-registration", "marriage-registration",
		"certified-copy", "civil-status-extract", "register-copy",
	}, p.Name)
}

// labelInactivity records that the engine should report a unit as "idle", if the unit left the simulated case untouched
// for too long in the interval [since, until]. threshold names the engine setting that says how long is too long:
// "after" for the normal limit, or "urgent" for a stricter one.
//
// The interval must also extend past the step's due time, if there is one. Time in which the unit had no staff does not
// count. If the interval ends within about a working hour of the limit, the engine may report it but need not.
func (p *process) labelInactivity(threshold string, since, due, until time.Time, unit string) {
	limitEnd, ok := p.limitEnd("idle", threshold, since, p.vacancies[unit]...)
	limitEnd = calendar.Later(limitEnd, due)
	if !ok || p.workingMinutes(until, limitEnd) >= margin {
		return
	}

	label := Label{Indicator: "idle", From: since, Units: []string{unit}}
	if p.workingMinutes(limitEnd, until) <= margin {
		label.Ambiguous = nearThreshold
	}
	p.label(label)
}

// firstReminder returns the time of the first reminder that a supervisor sent while the case lay untouched. That idle
// period lasts until end. firstReminder returns false if there was no reminder, or if the case was untouched for less
// than a working day.
func (p *process) firstReminder(idle *idlePeriod, end time.Time) (at time.Time, ok bool) {
	if p.workingMinutes(idle.touchedAt, end) < workingDay {
		return time.Time{}, false
	}

	for _, remindedAt := range p.reminders {
		if isInPeriod(remindedAt, idle.touchedAt, end) {
			return remindedAt, true
		}
	}
	return time.Time{}, false
}

// isShelved reports whether the assignee has used up most of the case's remaining time without working on it. Scripts
// use it to check that they have staged this misconduct. All of these must hold:
//
//   - The step is overdue, and the assignee has recorded no work.
//   - The unit had staff when the step fell due.
//   - When the assignee got the case, one of its timers had roughly 25% or more of its time left.
//   - The assignee has since used roughly 80% or more of that remainder.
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

// labelStoppedTimer checks for a trick: asking the applicant for documents in order to pause a nearly expired timer. If
// the latest transition did that, it records that the engine should report "improper-supplement". The report is
// optional if the time left was close to the engine's threshold.
//
// Call it after each transition, with the snapshot from before the transition and the new journal entry.
func (p *process) labelStoppedTimer(v *observation, e *journal.Entry) {
	// A request that ends the case gains the office no time.
	if !slices.Contains(e.Issued, procedure.SupplementRequest) || e.Outcome != "" {
		return
	}

	const indicator = "improper-supplement"
	since := v.Opened // same start as in noteSupplementRequest, so that a request that is also late gets one label
	least := p.city.intParameter(indicator, "left", 10)
	for i := range v.Timers {
		k := &v.Timers[i]
		// Consider only timers that this transition paused: those that had a due time before it, and are not running
		// now.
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

// labelLateReturn records that the engine may report "passed-on" if the case has just been sent back after its step's
// due date. That happens when a script has neglected the case, and routine work then returns it. The return is
// buck-passing only if it leads to no work, which the simulation does not judge.
//
// Call it while p.latest still shows the case before the return.
func (p *process) labelLateReturn() {
	if p.isWorkDue() && p.latest.Due.Before(p.city.now) {
		p.label(Label{
			Indicator: "passed-on", From: p.heldSince, Units: []string{p.latest.Assignee.Unit},
			Ambiguous: "the case was sent back after the step's due date",
		})
	}
}

// noteSupplementRequest records that the office has just asked the applicant for missing documents. Such a request must
// be made soon after the case is received. If the first request is late, it also records that the engine should report
// "improper-supplement".
func (p *process) noteSupplementRequest() {
	limitEnd, ok := p.limitEnd("improper-supplement", "within", p.latest.Received)
	if ok && !p.askedForDocuments && p.city.now.After(limitEnd) {
		p.labelSince("improper-supplement", p.latest.Opened, p.actorUnit)
	}
	p.askedForDocuments = true
}
