package procedure

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/i18n"
)

func TestStateLabelNamesOtherOffices(t *testing.T) {
	l := newLicence()
	l.delegate("study")
	l.opinion(l.check).When = "data.large"
	m := l.machine()
	want := []string{
		"check", "Desk", "limit: 2 days", "at the office “Police”", "asks Police for an opinion within 1 day [large]",
	}
	if got := m.State("check").label(m, i18n.EN); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestArrowLabelSaysWhetherTransitionStartsTimer(t *testing.T) {
	observe := func(l *licence) any {
		m := l.machine()
		arrow := arc{from: "check", transition: m.State("check").Transition("pass")}
		return strings.Join(arrow.label(m, i18n.EN), "; ")
	}
	runLicence(t, observe, []licenceCase{
		{"the opening has started it", nil, "pass"},
		{"a start", func(l *licence) {
			l.pass.To, l.legal.Starts = "", []string{"pass"}
		}, "pass; Text: starts unless already active (10 days)"},
		{"a restart", func(l *licence) { l.legal.Restarts = []string{"pass"} }, "pass; Text: restarts from zero"},
	})
}
