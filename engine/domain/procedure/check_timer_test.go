package procedure

import (
	"fmt"
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/sla"
)

// See [licence] for the procedure that these tests change, and [reported] for the notation of diagnostics.

func TestEveryStartAndRestartOfTimerShouldHaveEffect(t *testing.T) {
	starts := func(l *licence, names ...string) { l.legal.Starts = names }
	restarts := func(l *licence, event string) { l.legal.Restarts = []string{event} }
	runLicence(t, reported("C24", "C76"), []licenceCase{
		{"a start that is not declared", func(l *licence) {
			starts(l, "nowhere")
		}, "C03 state timers.legal.starts [nowhere]"},
		{"a restart that is not declared", func(l *licence) {
			restarts(l, "nothing")
		}, "C03 event timers.legal.restarts [nothing]"},
		{"a start by a transition", func(l *licence) { starts(l, l.on(l.check, "begin", "").Event) }, ""},
		{"a start in a later state after a stop", func(l *licence) {
			l.legal.Starts, l.legal.Stops = []string{"sign"}, []string{"check"}
		}, ""},
		{"a state entered with the timer on", func(l *licence) {
			starts(l, "check", "sign")
		}, "C76W timers.legal.starts [sign]"},
		{"a transition that only has the name of such a state", func(l *licence) {
			l.grant.To, l.pass.Event = l.work("seal", "granted").Name, "seal"
			starts(l, "sign", "seal")
		}, "C76W timers.legal.starts [seal]"},
		{"a transition made with the timer on", func(l *licence) {
			starts(l, "check", l.on(l.sign, "begin", "").Event)
		}, "C76W timers.legal.starts [begin]"},
		{"a transition in a state that stops the timer", func(l *licence) {
			starts(l, "check", l.on(l.sign, "begin", "").Event)
			l.legal.Stops = []string{"sign"}
		}, "C76W timers.legal.starts [begin]"},
		{"a final state", func(l *licence) {
			starts(l, "sign", l.on(l.check, "refuse", l.end("refused", Refused).Name).To)
		}, "C76W timers.legal.starts [refused]"},
		{"only an unreachable transition", func(l *licence) {
			starts(l, l.on(l.work("orphan", "sign"), "begin", "").Event)
		}, "C24 never timers.legal"},
		{"the timer is not at fault if no case can be opened", func(l *licence) {
			l.Open.To, l.Open.Choose = "", []BranchDef{{When: "true", Refuse: someText}, {Refuse: someText}}
		}, ""},
		{"a restart between two states", func(l *licence) { restarts(l, "pass") }, ""},
		{"a restart within a state", func(l *licence) { restarts(l, l.on(l.sign, "again", "").Event) }, ""},
		{"a restart that ends the case", func(l *licence) {
			restarts(l, l.on(l.check, "skip", "granted").Event)
		}, "C76W restarts timers.legal.restarts [skip]"},
		{"a restart before the start", func(l *licence) {
			starts(l, "sign")
			restarts(l, "pass")
		}, "C76W restarts timers.legal.restarts [pass]"},
	})
}

func TestDeadlineShouldNotStopWhileOfficeWorks(t *testing.T) {
	observe := func(l *licence) any {
		l.Timers[0].Stops = []string{"sign"}
		return reported("C41")(l)
	}
	addTimer := func(l *licence, isPeriod bool) {
		l.Timers = append(l.Timers, *l.legal)
		l.Timers[1].Name, l.Timers[1].IsPeriod = "other", isPeriod
	}
	runLicence(t, observe, []licenceCase{
		{"another deadline runs on", func(l *licence) { addTimer(l, false) }, ""},
		{"only a period runs on", func(l *licence) { addTimer(l, true) }, "C41W timers.legal.stops [legal] [sign]"},
		{"a period may stop anywhere", func(l *licence) { l.legal.IsPeriod = true }, ""},
		{"the timer starts only afterwards", func(l *licence) {
			l.grant.To = l.work("seal", "granted").Name
			l.legal.Starts = []string{"seal"}
		}, ""},
	})
}

// The timer allows 10 days. The path through check and slow takes 2 and 11 days, which is too long. C35 names the path,
// its length, the timer and the timer's limit.
func TestOnlyNormalProgressMustFitTimerLimit(t *testing.T) {
	// slow adds a state of 11 days, which ends the case.
	slow := func(l *licence) string {
		l.work("slow", "granted").Within = within("11 days")
		return "slow"
	}
	const (
		urgent  = "has(data.urgent)"
		tooLong = "C35W timers.legal.within [check → slow] [13 days] [legal] [10 days]"
	)
	runLicence(t, reported("C35"), []licenceCase{
		{"the longer of two ways", func(l *licence) { l.on(l.check, "study", slow(l)) }, tooLong},
		{"a return", func(l *licence) { l.on(l.check, "redo", slow(l)).SendsBack = true }, ""},
		{"a transition that all states share", func(l *licence) { l.everywhere("escalate", slow(l)) }, ""},
		{"a restart begins a new path", func(l *licence) {
			l.legal.Restarts = []string{l.on(l.check, "study", slow(l)).Event}
		}, "C35W timers.legal.within [slow] [11 days] [legal] [10 days]"},
		{"a restart that stops the timer", func(l *licence) {
			l.legal.Restarts, l.legal.Stops = []string{l.on(l.check, "study", slow(l)).Event}, []string{"slow"}
		}, ""},
		{"a restart before the start", func(l *licence) {
			l.legal.Restarts, l.legal.Starts = []string{l.on(l.check, "study", slow(l)).Event}, []string{"sign"}
		}, ""},
		{"an unreachable start", func(l *licence) { l.legal.Starts = []string{"check", slow(l)} }, ""},
		{"urgent cases take the slow branch", func(l *licence) {
			l.legal.Within = eitherLimit(urgent, "10 days", "20 days")
			l.branch(l.pass, BranchDef{When: urgent, To: slow(l)})
		}, tooLong},
		{"urgent cases avoid the slow branch", func(l *licence) {
			l.legal.Within, l.pass.To = eitherLimit(urgent, "10 days", "20 days"), slow(l)
			l.branch(l.pass, BranchDef{When: urgent, To: "sign"})
		}, ""},
		{"other cases avoid the slow branch", func(l *licence) {
			l.legal.Within, l.pass.To = eitherLimit(urgent, "10 days", "20 days"), slow(l)
			l.branch(l.pass, BranchDef{To: "sign"})
		}, tooLong},
		{"only cases with the longer limit may take the slow way", func(l *licence) {
			l.legal.Within = eitherLimit(urgent, "20 days", "10 days")
			l.on(l.check, "study", slow(l)).When = urgent
		}, ""},
	})
}

// C35 names the path, its length, the timer and the timer's limit. A month is estimated at 30 days.
func TestLengthOfTooLongPathIsGivenInUnitOfTimer(t *testing.T) {
	limits := func(l *licence, timer, check, sign string) {
		l.legal.Within, l.check.Within, l.sign.Within = within(timer), within(check), within(sign)
	}
	runLicence(t, reported("C35"), []licenceCase{
		{"the same day is a working day", func(l *licence) {
			limits(l, "same day", "1 working day", "1 working day")
		}, "C35W timers.legal.within [check → sign] [2 working days] [legal] [same day]"},
		{"months in days are an estimate", func(l *licence) {
			limits(l, "10 days", "2 days", "1 month")
		}, "C35W timers.legal.within [check → sign] [about 32 days] [legal] [10 days]"},
		{"months are rounded up", func(l *licence) {
			limits(l, "1 month", "1 month", "4 working hours")
		}, "C35W timers.legal.within [check → sign] [2 months] [legal] [1 month]"},
		{"a pause adds nothing", func(l *licence) {
			limits(l, "3 working days", "2 working days", "2 working days")
			l.legal.PausedIn = []string{l.wait("sign").Name}
		}, "C35W timers.legal.within [check → wait → sign] [4 working days] [legal] [3 working days]"},
	})
}

// Two ways through each of 17 states make 131,072 paths, and the search gives up after 100,000 steps.
func TestSearchForLongestPathGivesUpAndSaysSo(t *testing.T) {
	l := newLicence()
	for i := range 17 {
		state := l.work(fmt.Sprint("step", i), l.pass.To)
		l.on(state, "skip", l.pass.To)
		l.pass.To = state.Name
	}
	_, diags := l.compile()
	const want = "timers.legal.within: C35 the paths under timer “legal” have more than 100000 steps, " +
		"so their duration was not checked; simplify the loops"
	if !slices.ContainsFunc(diags, func(d Diagnostic) bool { return d.Warning && d.String() == want }) {
		t.Errorf("got %q, want the warning %q among them", diags, want)
	}
}

func TestLimitOfStateIsAmountOrShareOfTotal(t *testing.T) {
	share := func(minutes int64) sla.Limit { // of a total of 8 working hours
		return sla.Limit{Limit: calendar.Limit{N: minutes, Unit: calendar.WorkingMinute}, Of: 8 * 60}
	}
	withCutOff, alsoRest := share(60), share(60)
	withCutOff.CutOff, alsoRest.IsRest = 15*60, true
	const fault = "C04 states.sign.within"
	runLicence(t, reported(), []licenceCase{
		{"a reason as well", func(l *licence) { l.sign.Within.Reason = someText }, fault},
		{"a share", func(l *licence) { l.sign.Within = onlyLimit(share(1)) }, ""},
		{"a share of nothing", func(l *licence) { l.sign.Within = onlyLimit(share(0)) }, fault},
		{"a share with a cut-off", func(l *licence) { l.sign.Within = onlyLimit(withCutOff) }, fault},
		{"both a share and the rest", func(l *licence) { l.sign.Within = onlyLimit(alsoRest) }, fault},
		{"a share of an end date", func(l *licence) {
			l.sign.Within, l.legal.Within = onlyLimit(share(60)), onlyLimit(untilDay)
		}, fault},
		{"a timer cannot have a share", func(l *licence) {
			l.legal.Within = onlyLimit(share(60))
		}, "C04 timers.legal.within"},
		{"an extension cannot be a share", func(l *licence) {
			l.pass.Extends = []Extension{{"legal", share(60)}}
		}, "C04 states.check.transitions.pass.extends.legal"},
	})
}

func TestWarningNeedsDueDateAndValidAmount(t *testing.T) {
	warn := func(l *licence, warning sla.Warning, limit BudgetDef) {
		l.legal.WarnAt, l.legal.Within = []sla.Warning{warning}, limit
	}
	const fault = "C04 timers.legal.warn_at"
	runLicence(t, reported(), []licenceCase{
		{"at 100%", func(l *licence) { warn(l, sla.Warning{Percent: 100}, within("9 days")) }, ""},
		{"below 0%", func(l *licence) { warn(l, sla.Warning{Percent: -1}, within("9 days")) }, fault},
		{"no amount", func(l *licence) { warn(l, sla.Warning{}, within("9 days")) }, fault},
		{"both a percentage and an amount", func(l *licence) {
			warn(l, sla.Warning{Percent: 50, Limit: lim("1 day").Limit}, within("9 days"))
		}, fault},
		{"a percentage of the same day", func(l *licence) {
			warn(l, sla.Warning{Percent: 50}, within("same day"))
		}, fault},
		{"a percentage of an end date", func(l *licence) {
			warn(l, sla.Warning{Percent: 50}, onlyLimit(untilDay))
		}, fault},
		{"a period", func(l *licence) { l.legal.IsPeriod, l.legal.WarnAt = true, []sla.Warning{{Percent: 50}} }, fault},
	})
}

func TestEndingAppliesOnlyToLimitInDays(t *testing.T) {
	runLicence(t, reported("C73"), []licenceCase{
		{"days", func(l *licence) { l.legal.Ending.AtMidnight = true }, ""},
		{"working hours", func(l *licence) {
			l.legal.Ending.AtMidnight, l.legal.Within = true, within("80 working hours")
		}, "C73 timers.legal.within"},
	})
}

func TestOnlyFixedLimitOfStateCanBeExtended(t *testing.T) {
	observe := func(l *licence) any {
		l.pass.Extends = []Extension{{sla.StepTimer, lim("4 working hours")}}
		return reported("C26")(l)
	}
	const fault = "C26 states.check.transitions.pass.extends.visit"
	runLicence(t, observe, []licenceCase{
		{"working hours", func(l *licence) { l.check.Within = within("8 working hours") }, ""},
		{"a share of the total", func(l *licence) {
			l.check.Within = onlyLimit(sla.Limit{Limit: lim("8 working hours").Limit, Of: 960})
		}, fault},
		{"a reason instead of a limit", func(l *licence) { l.check.Within = BudgetDef{Reason: someText} }, fault},
		{"a missing limit is not reported again", func(l *licence) { l.check.Within = BudgetDef{} }, ""},
		{"an invalid limit is not reported again", func(l *licence) {
			l.check.Within = onlyLimit(sla.Limit{})
		}, "C04 states.check.within"},
	})
}
