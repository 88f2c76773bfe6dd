package access

import (
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/apicall/authz"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
)

// See [ward] for who is who.

// All three cases are at the ward's desk. The third was received by the desk of the neighbouring ward.
func TestWhoMayLearnWhatAboutCase(t *testing.T) {
	w := newTown(t)
	w.Load(wardLike("near", "north"))
	w.Load(wardLike("next", "north"))
	keys := []store.Key{w.open("ward", "licence"), w.openReport(), w.open("near", "licence")}
	atDesk := func(name string) snapshot.Scope { return w.officer(name).WithDesks() }

	for _, row := range []struct {
		who                                      string
		scope                                    snapshot.Scope
		ordinary, confidential, receivedNextDoor string
	}{
		{"a clerk of the desk", w.officer("lan"), receipt, receipt, receipt},
		{"a clerk who is excluded from the report", w.officer("binh"), receipt, nothing, receipt},
		{"a portal for that clerk", w.service(portal, "binh"), receipt, nothing, receipt},
		{"an officer of another unit", w.officer("chi"), progress, nothing, progress},
		{"the auditor", w.officer("em"), personal, progress, personal},
		{"an auditor from the inspectorate", w.officer("province:huong"), personal, progress, personal},
		{"another auditor of the inspectorate", w.officer("province:khoa"), nothing, nothing, nothing},
		{"the administrator", w.officer("gam"), nothing, nothing, nothing},
		{"a clerk next door", atDesk("near:binh"), nothing, nothing, receipt},
		{"that clerk, in a method closed to desks", w.officer("near:binh"), nothing, nothing, nothing},
		{"an officer next door who is not at the desk", atDesk("near:chi"), nothing, nothing, nothing},
		{"a clerk of a third ward", atDesk("next:binh"), nothing, nothing, nothing},
		{"a worker whose task has not come", w.service(worker, ""), nothing, nothing, nothing},
		{"the operator", w.operator(), receipt, receipt, receipt},
	} {
		var got []string
		for _, key := range keys {
			got = append(got, w.learns(w.checker(row.scope), key))
		}
		if want := []string{row.ordinary, row.confidential, row.receivedNextDoor}; !slices.Equal(got, want) {
			t.Errorf("%s learns %q, want %q", row.who, got, want)
		}
	}
}

func TestSubstituteHasAccessByTodaysLeaveEvenInQueryAboutThePast(t *testing.T) {
	w := newTown(t)
	w.Load(ward + `leave: [{officer: binh, from: "2026-03-03", to: "2026-03-04", substitute: hoa}]`)
	key := w.open("ward", "licence")
	hoa := w.officer("hoa")

	for _, c := range []struct {
		day  int
		want string
	}{{2, progress}, {3, receipt}, {5, progress}} {
		Must(t, w.Advance(t.Context(), time.Date(2026, 3, c.day, 7, 0, 0, 0, time.UTC)))
		_, change, err := apicall.Begin(t.Context(), hoa, apicall.Change)
		Must(t, err)
		for call, checker := range map[string]*authz.Checker{
			"a query":              w.checker(hoa),
			"a query about Monday": w.checker(hoa.Rewound(Monday.Add(time.Hour))),
			"a command":            &change.Rights,
		} {
			if got := w.learns(checker, key); got != c.want {
				t.Errorf("in %s on %d March, Hoa learns %q, want %q", call, c.day, got, c.want)
			}
		}
	}
}
