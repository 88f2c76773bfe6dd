package procedure

import "testing"

// See [licence] for the procedure that these tests change, and [reported] for the notation of diagnostics.

func TestValueMustBeKnownWhereItIsUsed(t *testing.T) {
	runLicence(t, reported("C21"), []licenceCase{
		{"a step's limit", func(l *licence) {
			l.delegate("study").Within = eitherLimit("data.urgent", "1 day", "2 days")
		}, "C21 limit states.check.steps.study.within.1.when [urgent] [open → check]"},
		{"an opinion's limit", func(l *licence) {
			l.opinion(l.check).Within = onlyLimit(untilDay)
		}, "C21 states.check.opens.view.within [day] [open → check]"},
		{"the district that gives an opinion", func(l *licence) {
			l.opinion(l.check).At = "place"
		}, "C21 states.check.opens.view.at [place] [open → check]"},
		{"an end date among several limits", func(l *licence) {
			l.check.Within = shorterIfGiven("urgent")
			l.check.Within.Limits[1].Limit = untilDay
		}, "C21 states.check.within.2 [day] [open → check]"},
		{"a timer that starts at the opening", func(l *licence) {
			l.legal.Within, l.pass.Needs = onlyLimit(untilDay), needs("day")
		}, "C21 timers.legal.within [day] [open → check]"},
		{"a timer that starts once the date is given", func(l *licence) {
			l.legal.Within, l.legal.Starts, l.pass.Needs = onlyLimit(untilDay), []string{"sign"}, needs("day")
		}, ""},
		{"a timer that a transition starts", func(l *licence) {
			l.legal.Within, l.legal.Starts = onlyLimit(untilDay), []string{l.on(l.sign, "begin", "").Event}
		}, "C21 timers.legal.within [day] [open → check → sign]"},
		{"a suspension whose condition tests the date", func(l *licence) {
			hold := l.on(l.check, "hold", "")
			hold.When, hold.Suspends = "has(data.day)", &Suspension{Limit: untilDay}
		}, ""},
		{"the constant true", func(l *licence) { l.consult(l.check).With[0].From = PassesTrue }, ""},
		{"each field of a condition", func(l *licence) {
			l.Open.When = "data.large && data.urgent"
		}, "C21 open.when [large] [open]\nC21 open.when [urgent] [open]"},
		{"a date that is also personal", func(l *licence) {
			l.check.Within, l.field("day").Personal = onlyLimit(untilDay), true
		}, "C21 states.check.within [day] [open → check]"},
	})
}

func TestFieldThatChoosesTimerLimitMustBeGivenBeforeTimerStarts(t *testing.T) {
	observe := func(l *licence) any {
		l.legal.Within, l.grant.Needs = shorterIfGiven("urgent"), needs("urgent")
		return reported("C46")(l)
	}
	const (
		never     = "C46 timers.legal.within.1.when [urgent] [grant]"
		sometimes = "C46W timers.legal.within.1.when [urgent] [grant]"
	)
	atSign := []string{"sign"}
	runLicence(t, observe, []licenceCase{
		{"never given in time", nil, never},
		{"optional at the opening", func(l *licence) { l.Open.Needs = needs("urgent?") }, sometimes},
		{"required at the opening", func(l *licence) { l.Open.Needs = needs("urgent") }, ""},
		{"a restart chooses again", func(l *licence) { l.legal.Restarts = []string{"pass"} }, ""},
		{"the first late transition is named, even if only a branch takes the field", func(l *licence) {
			l.branch(l.pass, BranchDef{To: "sign", Needs: needs("urgent")})
		}, "C46 timers.legal.within.1.when [urgent] [pass]"},
		{"required before a later start", func(l *licence) {
			l.legal.Starts, l.pass.Needs = atSign, needs("urgent")
		}, ""},
		{"an unreachable start does not count", func(l *licence) {
			l.legal.Starts, l.Open.Needs = []string{"check", l.work("orphan", "sign").Name}, needs("urgent")
		}, ""},
		{"never given in a loop before the start", func(l *licence) {
			l.legal.Starts = atSign
			l.on(l.check, "ask", l.work("study", "check").Name)
		}, never},
		{"may be given while the case stays before the start", func(l *licence) {
			l.legal.Starts, l.on(l.check, "mark", "").Needs = atSign, needs("urgent")
		}, sometimes},
		{"a child may return it before the start", func(l *licence) {
			l.legal.Starts, l.consult(l.check).Returns = atSign, []Pair{{To: "urgent", From: "reply"}}
		}, sometimes},
	})
}

func TestFieldThatChoosesStateLimitMustBeGivenBeforeStateIsEntered(t *testing.T) {
	observe := func(l *licence) any {
		l.check.Within = shorterIfGiven("urgent")
		return reported("C46")(l)
	}
	runLicence(t, observe, []licenceCase{
		{"given in the state", func(l *licence) {
			l.on(l.check, "mark", "").Needs = needs("urgent")
		}, "C46 states.check.within.1.when [urgent] [mark]"},
		{"given on leaving", func(l *licence) { l.pass.Needs = needs("urgent") }, ""},
		{"given in a later state", func(l *licence) { l.on(l.sign, "mark", "").Needs = needs("urgent") }, ""},
	})
}
