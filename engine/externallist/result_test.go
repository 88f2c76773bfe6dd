package externallist_test

import (
	"fmt"
	"testing"

	"github.com/motcua/motcua/engine/externallist"
)

func TestResult(t *testing.T) {
	const withdrawn = "Hồ sơ xin rút"
	for name, c := range map[string]struct{ lists, ended, status, want string }{
		"open":                    {"14: a kt x 15", "", "", "open"},
		"open again":              {"14: a kt e 20\n15: a kt x 20", "", "", "open"},
		"on its due date":         {"14: a kt x 15\n16: a mc e 15", "15", "", "15 on time"},
		"a day late":              {"14: a kt x 15\n15: a vp x 15\n16: a ld x 15\n17: a mc e 15", "16", "", "16 late"},
		"never seen open":         {"17: a mc e 15", "16", "", "16 late"},
		"undated, around its due": {"15: a kt x 15\n16: a mc e 15", "", "", "15 on time"},
		"undated, seen overdue":   {"16: a kt x 15\n17: a mc e", "", "", "16 late"},
		"undated, after a wait":   {"16: a kt p 15\n17: a mc e 15", "", "", "16 on time"},
		"undated and never open":  {"17: a mc e 15", "", "", "not counted"},
		"dated by its collection": {"14: a kt x 15\n15: a mc e 15\n21: a mc e 15", "18", "", "14 on time"},
		"without a due date":      {"14: a kt x\n16: a mc e", "15", "", "not counted"},
		"due before its filing":   {"16: A-261214-0001 mc e 3", "15", "", "not counted"},
		"withdrawn in time":       {"14: a kt x 15\n16: a mc e 15", "15", withdrawn, "not counted"},
		"withdrawn late":          {"14: a kt x 15\n17: a mc e 15", "16", withdrawn, "16 late"},
	} {
		var seen []externallist.Snapshot
		for _, l := range december(t, c.lists) {
			seen = append(seen, externallist.Snapshot{Day: l.Day, Case: &l.Cases[0]})
		}
		if last := seen[len(seen)-1]; c.ended != "" {
			last.Ended.Date, last.Status = date(t, c.ended), c.status
		}
		r, hasEnded := externallist.ResultOf(seen)
		_, _, day := r.At.Date.Civil()
		got := fmt.Sprint(day, map[bool]string{true: " late", false: " on time"}[r.IsLate])
		if !hasEnded {
			got = "open"
		} else if !r.IsCounted && !r.IsLate {
			got = "not counted"
		}
		if got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
