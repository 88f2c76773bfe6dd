package today_test

import (
	"testing"
)

func TestIndexCountsCasesThatEndedLate(t *testing.T) {
	const withdrawn = "Hồ sơ xin rút"
	for name, c := range map[string]struct {
		lists, ended, status string
		want                 bool
	}{
		"open":                    {"14: a kt x 15", "", "", false},
		"open again":              {"14: a kt e 20\n15: a kt x 20", "", "", false},
		"on its due date":         {"14: a kt x 15\n16: a mc e 15", "15", "", false},
		"a day late":              {"14: a kt x 15\n15: a vp x 15\n16: a ld x 15\n17: a mc e 15", "16", "", true},
		"never seen open":         {"17: a mc e 15", "16", "", true},
		"undated, around its due": {"15: a kt x 15\n16: a mc e 15", "", "", false},
		"undated, seen overdue":   {"16: a kt x 15\n17: a mc e", "", "", true},
		"undated, after a wait":   {"16: a kt p 15\n17: a mc e 15", "", "", false},
		"undated and never open":  {"17: a mc e 15", "", "", false},
		"dated by its collection": {"14: a kt x 15\n15: a mc e 15\n21: a mc e 15", "18", "", false},
		"without a due date":      {"14: a kt x\n16: a mc e", "15", "", false},
		"due before its filing":   {"16: A-261214-0001 mc e 3", "15", "", false},
		"withdrawn in time":       {"14: a kt x 15\n16: a mc e 15", "15", withdrawn, false},
		"withdrawn late":          {"14: a kt x 15\n17: a mc e 15", "16", withdrawn, true},
	} {
		lists := december(t, c.lists)
		if c.ended != "" {
			last := &lists[len(lists)-1].Cases[0]
			last.Ended.Date = date(t, c.ended)
			last.Status = c.status
		}
		if got := len(read(t, lists...).Index.LateEnded) > 0; got != c.want {
			t.Errorf("%s: Read counts the case as ended late = %t, want %t", name, got, c.want)
		}
	}
}
