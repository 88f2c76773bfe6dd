package procedure

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/sla"
)

// See [licence] for the procedure that these tests change, and [reported] for the notation of diagnostics.

func TestVietnameseLawAppliesOnlyToVietnameseProcedures(t *testing.T) {
	observe := func(l *licence) any {
		l.pass.Issues = []IssuedDocument{SupplementRequest}
		return reported("L01")(l)
	}
	const warning = "L01W states.check.transitions.pass"
	runLicence(t, observe, []licenceCase{
		{"only English", nil, ""},
		{"a Vietnamese title", func(l *licence) { l.Title = t2("Licence") }, warning},
		{"a state's Vietnamese title", func(l *licence) { l.granted.Title = t2("Granted") }, warning},
		{"a Vietnamese duty", func(l *licence) { l.sign.Duty = t2("Sign") }, warning},
		{"a departure from another rule", func(l *licence) {
			l.Legal.Differs = []Named{{"one_new_date", someText}}
		}, warning},
	})
}

// 80% of 5 days leaves exactly one day. The title is Vietnamese, because the rule comes from Vietnamese law.
func TestTimerMustWarnOneDayBeforeApologyIsDue(t *testing.T) {
	for _, c := range []struct {
		name, limit string
		warning     sla.Warning
		isLate      bool
	}{
		{"exactly one day is left", "5 days", sla.Warning{Percent: 80}, false},
		{"less than a day is left", "5 days", sla.Warning{Percent: 81}, true},
		{"a day before", "5 days", sla.Warning{Limit: lim("1 day").Limit}, false},
		{"hours before", "5 days", sla.Warning{Limit: lim("4 hours").Limit}, true},
		{"the whole limit before", "5 days", sla.Warning{Limit: lim("5 days").Limit}, true},
		{"a limit of one day leaves no time", "1 day", sla.Warning{Percent: 90}, false},
	} {
		l, want := newLicence(), ""
		l.Title, l.pass.Issues = t2("Licence"), []IssuedDocument{Apology}
		l.legal.Within, l.legal.WarnAt = within(c.limit), []sla.Warning{c.warning}
		if c.isLate {
			want = "L02W timers.legal [legal]"
		}
		if got := reported("L02")(l); got != want {
			t.Errorf("%s: got %q, want %q", c.name, got, want)
		}
	}
}
