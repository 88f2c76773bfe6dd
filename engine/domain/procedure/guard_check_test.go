package procedure

import "testing"

// See [licence] for the procedure that these tests change, and [reported] for the notation of diagnostics.

func TestConditionCannotCompareBooleanWithTextOrAskIfPeriodIsOverdue(t *testing.T) {
	for guard, want := range map[string]string{
		"'yes' == data.urgent":                  "C22 open.when [yes] [urgent]",
		"data.note in classes":                  "",
		"'far' in [data.note]":                  "",
		"'far' in (data.urgent ? ['far'] : [])": "",
		"classes.exists(c, c == 'far')":         "",
		"clocks.legal.overdue":                  "",
		"clocks.display.expired":                "",
		"clocks.display.overdue": "C18 open.when [timer display only measures a period and has no due date, " +
			"so it is never overdue; in the condition, replace “overdue” with “expired”]",
	} {
		l := newLicence()
		l.Timers = append(l.Timers, *l.legal)
		l.Timers[1].Name, l.Timers[1].IsPeriod = "display", true
		l.Open.When = guard
		if got := reported("C18", "C22")(l); got != want {
			t.Errorf("%s gives %q, want %q", guard, got, want)
		}
	}
}
