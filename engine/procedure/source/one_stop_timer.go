//i18n:keep stored: these texts become part of definitions, whose texts are hashed

package source

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// This file is the part of [oneStop] that counts the total.

// addTimer adds the legal timer. It starts at the first counted step, and again from zero when a wrong result, or a
// case that was supplied before the first wait, returns to a counted step.
func (x *expansion) addTimer() {
	timer := procedure.TimerDef{
		Name:   legalTimer,
		Title:  i18n.Text{VI: "Thời hạn giải quyết", EN: "Time limit to resolve"},
		Basis:  x.def.Legal.Basis,
		Within: x.budgetOf(x.total),
		WarnAt: x.warnAt,
	}
	if timer.WarnAt == nil { // the file gives no warning under warn_at
		timer.WarnAt = defaultWarning(timer.Within.Limits)
	}

	// The office owes no time while the applicant is to supply something or to collect the answer. A supplement stops
	// the declared timer, which starts from zero when the case is back in the step that asked. But if a wait for the
	// applicant or for a date precedes that step, the work before the wait is not done again. The supplement then only
	// pauses the timer, so as not to give the time for that work twice.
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

// firstCountedFrom returns the first step that does not pause the declared timer, beginning with the named one, or "".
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

// defaultWarning warns a day before the due, when an apology must be sent at the latest. It
// warns half way through a limit of a day or less in hours, and a month before a limit in
// months. It returns no warning for "same day", a single day or month, an until limit, or limits in several units.
// Of several limits, the shortest decides. limits must not be empty.
func defaultWarning(limits []procedure.LimitDef) []sla.Warning {
	byAmount := func(a, b procedure.LimitDef) int { return cmp.Compare(a.Limit.N, b.Limit.N) }
	shortest := slices.MinFunc(limits, byAmount).Limit
	// One warning serves all the limits. Amounts in different units cannot be compared, and an until limit has none.
	for _, def := range limits {
		if def.Limit.Unit != shortest.Unit || def.Limit.Until != "" {
			return nil
		}
	}

	// The lead is one day or one month. A limit in hours is held in minutes, so its day must be converted.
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
	case lead.N > 1: // a day or less, in hours
		return []sla.Warning{{Percent: 50}}
	}
	// The limit is no longer than the lead, so the warning would come as soon as the timer starts.
	return nil
}
