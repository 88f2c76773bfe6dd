package finding_test

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/indicator"
	"github.com/motcua/motcua/engine/i18n"
)

// plain names everything by its id.
type plain struct{}

func (plain) Party(p finding.Party) i18n.Text { return i18n.Text{VI: p.Unit, EN: p.Unit} }
func (plain) Timer(name string) i18n.Text     { return i18n.Text{VI: name, EN: name} }
func (plain) Zone() calendar.Zone             { return calendar.Zone{} }

func TestBracketedTextAppearsOnlyIfPlaceholdersHaveValues(t *testing.T) {
	x := indicator.Indicator{Message: i18n.Text{VI: "{sender}[ qua {holder}]", EN: "{sender}[ through {holder}]"}}
	f := finding.Finding{Parties: []finding.Party{{Part: finding.Sent, Unit: "a"}, {Part: finding.Sent, Unit: "b"}}}
	explain := func() i18n.Text {
		return i18n.Text{VI: f.Explain(&x, plain{}, i18n.VI), EN: f.Explain(&x, plain{}, i18n.EN)}
	}
	if got := explain(); got.VI != "a, b" || got.EN != "a, b" {
		t.Errorf("Explain without a holder = %q; want \"a, b\" in both languages", got)
	}
	f.Parties = append(f.Parties, finding.Party{Part: finding.Held, Unit: "o"})
	if got := explain(); got.VI != "a, b qua o" || got.EN != "a, b through o" {
		t.Errorf("Explain with a holder = %q; want \"a, b qua o\" and \"a, b through o\"", got)
	}
}

func TestFindingExplanationShowsMidnightDueTimeAs2400OfPreviousDay(t *testing.T) {
	x := indicator.Indicator{Message: i18n.Verbatim("{from} to {to}")}
	midnight := time.Date(2027, 3, 1, 0, 0, 0, 0, time.UTC)
	for seq, want := range []string{"01/03/2027 00:00 to 01/03/2027 24:00", "28/02/2027 24:00 to 01/03/2027 24:00"} {
		f := finding.Finding{Seq: int64(seq), From: midnight, To: midnight.AddDate(0, 0, 1)}
		if got := f.Explain(&x, plain{}, i18n.EN); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
