//i18n:keep stored: these texts become part of definitions, whose texts are hashed

package source

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// This file holds the part of the [oneStop] template that adds the timer for the whole case.

// addTimer adds the timer named "legal", which counts the total time allowed for a case. The timer starts at the first
// step that does not pause it, and ends when the result or refusal is ready for collection.
//
// The timer does not run while the applicant must supply missing documents. It normally restarts from zero once they
// arrive. It also restarts from zero if a wrong result must be redone.
func (x *expansion) addTimer() {
	timer := procedure.TimerDef{
		Name:   legalTimer,
		Title:  i18n.Text{VI: "Thời hạn giải quyết", EN: "Time limit to resolve"},
		Basis:  x.def.Legal.Basis,
		Within: x.budgetOf(x.total),
		WarnAt: x.warnAt,
	}
	if timer.WarnAt == nil { // the file has no warn_at
		timer.WarnAt = defaultWarning(timer.Within.Limits)
	}

	// Some steps (x.askers) can ask the applicant for missing documents. The timer normally stops until the documents
	// arrive, and then restarts from zero.
	//
	// If the asking step comes after a step that waits for the applicant or for a date, the timer only pauses. The
	// steps up to that point are not repeated, so the case does not need its whole time again.
	restarting := []string{x.firstCountedFrom(x.reissuingStep())}
	for i, asker := range x.askers {
		if lastStep(x.steps[:asker], (*step).isWait) >= 0 {
			timer.PausedIn = append(timer.PausedIn, x.supplementWaits[i])
		} else {
			timer.Stops = append(timer.Stops, x.supplementWaits[i])
			restarting = append(restarting, x.steps[asker].state.Name)
		}
	}
	timer.Stops = append(timer.Stops, collectState, collectRefusalState)

	for _, row := range x.steps {
		name := row.state.Name
		switch {
		case row.pauses:
			timer.PausedIn = append(timer.PausedIn, name)
		case len(timer.Starts) == 0 || slices.Contains(restarting, name):
			timer.Starts = append(timer.Starts, name)
		}
	}

	x.def.Timers = []procedure.TimerDef{timer}
}

// firstCountedFrom returns the name of the step in which the case's timer next runs, if work resumes at the named step.
// That is the named step itself, unless it pauses the timer; then it is the first later step that does not. The result
// is "" if there is no such step.
func (x *expansion) firstCountedFrom(name string) string {
	isReached := false
	for _, row := range x.steps {
		isReached = isReached || row.state.Name == name
		if isReached && !row.pauses {
			return row.state.Name
		}
	}
	return ""
}

// defaultWarning says when a case's timer warns of its due date, for a procedure file without a "warn_at" key. A timer
// can have several alternative limits; the list must not be empty. The shortest limit determines the warning:
//
//   - normally one day early, the latest time at which an apology for a delay may be sent
//   - one month early, for a limit in months
//   - halfway through, for a limit in hours that is at most a day long
//
// The result is nil if that limit is too short, such as "1 day", or if the limits include a date or differ in their
// units.
func defaultWarning(limits []procedure.LimitDef) []sla.Warning {
	byAmount := func(a, b procedure.LimitDef) int { return cmp.Compare(a.Limit.N, b.Limit.N) }
	shortest := slices.MinFunc(limits, byAmount).Limit
	// One warning must suit all the limits, so give up if they cannot be compared.
	for _, def := range limits {
		if def.Limit.Unit != shortest.Unit || def.Limit.Until != "" {
			return nil
		}
	}

	// Warn one unit early. Limits in hours are stored in minutes, so for them use the number of minutes in a day.
	lead := calendar.Limit{N: 1, Unit: shortest.Unit}
	switch shortest.Unit {
	case calendar.WorkingMinute:
		lead.N = 8 * 60
	case calendar.Minute:
		lead.N = 24 * 60
	}

	switch {
	case shortest.N > lead.N:
		return []sla.Warning{{Limit: lead}}
	case lead.N > 1: // a limit in hours that is at most a day long
		return []sla.Warning{{Percent: 50}}
	}
	// Give no warning, because it would fire as soon as the timer starts.
	return nil
}
