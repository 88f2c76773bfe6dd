package finding_test

import (
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/indicator"
)

// plain names everything by its id.
type plain struct{}

func (plain) Party(p finding.Party) i18n.Text { return i18n.Text{VI: p.Unit, EN: p.Unit} }
func (plain) Timer(name string) i18n.Text     { return i18n.Text{VI: name, EN: name} }
func (plain) Zone() calendar.Zone             { return calendar.Zone{} }

// Text in brackets appears only if its placeholders have values.
func TestOptionalParts(t *testing.T) {
	x := indicator.Indicator{Message: i18n.Text{VI: "{sender}[ qua {hub}]", EN: "{sender}[ through {hub}]"}}
	f := finding.Finding{Parties: []finding.Party{{Part: finding.Sent, Unit: "a"}, {Part: finding.Sent, Unit: "b"}}}
	explain := func() i18n.Text {
		return i18n.Text{VI: f.Explain(&x, plain{}, i18n.VI), EN: f.Explain(&x, plain{}, i18n.EN)}
	}
	if got := explain(); got.VI != "a, b" || got.EN != "a, b" {
		t.Errorf("%q", got)
	}
	f.Parties = append(f.Parties, finding.Party{Part: finding.Routed, Unit: "o"})
	if got := explain(); got.VI != "a, b qua o" || got.EN != "a, b through o" {
		t.Errorf("%q", got)
	}
}
