package organisation_test

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/organisation"
)

func TestEscalationGoesToNearestCommonUnitHeadWhoCanAct(t *testing.T) {
	unit := func(id, parent, head string) organisation.Unit {
		return organisation.Unit{ID: id, Parent: parent, Head: head, Officers: []organisation.Officer{{ID: id + "-clerk"}, {ID: id + "-head"}}}
	}
	away := func(officer, substitute string, day int) organisation.Leave {
		date := calendar.DateOf(2026, 3, day)
		return organisation.Leave{Officer: officer, Substitute: substitute, From: date, To: date}
	}
	f := &organisation.File{
		Units: []organisation.Unit{
			unit("top", "", "top-head"), unit("desk", "top", "desk-head"), unit("works", "top", "works-head"),
			unit("land", "works", "land-head"), unit("roads", "works", ""), unit("police", "", "police-head"),
		},
		Leave: []organisation.Leave{away("land-head", "land-clerk", 3), away("top-head", "top-clerk", 3), away("land-head", "", 4), away("top-head", "", 4)},
	}
	f.Unit("land").Succeeds = []string{"survey"}
	org := timeline(t, "2026-03-01T02:00:00Z", f).Latest()
	for _, x := range []struct{ what, day, units, named, want string }{
		{"one unit", "02", "land", "land-clerk", "land-head"},
		{"two sisters", "02", "land roads", "", "works-head"},
		{"a unit and its parent", "02", "land works", "", "works-head"},
		{"two branches", "02", "land desk", "", "top-head"},
		{"two roots", "02", "land police", "", "land-head police-head"},
		{"a dissolved unit", "02", "survey", "", "land-head"},
		{"an unknown unit", "02", "court", "", "police-head top-head"},
		{"a vacant post", "02", "roads", "", "works-head"},
		{"a named head", "02", "land", "land-head", "works-head"},
		{"all heads named", "02", "desk", "desk-head top-head", "top-head"},
		{"a substitute", "03", "land", "", "land-clerk"},
		{"a named substitute", "03", "land", "land-clerk", "works-head"},
		{"the substitute of a named head", "03", "land", "land-head", "works-head"},
		{"the substitute of a named head at the top", "03", "top", "top-head", "top-clerk"},
		{"no substitute", "04", "land", "", "works-head"},
		{"no substitute at the top", "04", "top", "", "top-head"},
	} {
		heads := org.HeadsOver(strings.Fields(x.units), strings.Fields(x.named), instant("2026-03-"+x.day+"T02:00:00Z"))
		if got := strings.Join(heads, " "); got != x.want {
			t.Errorf("%s: %q, want %q", x.what, got, x.want)
		}
	}
}
