package today_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/cmd/internal/today"
)

// Each way in which lists contradict each other, and its honest counterpart.
func TestDoubts(t *testing.T) {
	many := func(n int) (rows string) {
		for i := range n {
			rows += fmt.Sprintf("x%d kt/L x 30;", i)
		}
		return rows
	}
	// Days beyond December's are counted on from it: 36 is 5 January.
	for name, c := range map[string]struct{ lists, doubts, want string }{
		"most are lost":           {"16: a kt/L x 15;" + many(5) + "\n17: a kt/L x 15", "list", "overdue a(2)"},
		"a few are finished":      {"16: a kt/L x 15;" + many(2) + "\n17: a kt/L x 15", "", "overdue a(2); closed x0,x1"},
		"repeated":                {"16: " + many(10) + "\n17: " + many(10), "list", ""},
		"repeated from earlier":   {"15: " + many(10) + "\n16: " + many(9) + "\n17: " + many(10), "list", ""},
		"a quiet weekend":         {"19: " + many(10) + "\n21: " + many(10), "", ""},
		"filed after its day":     {"16: A-261217-0001 kt/L x 15", "list due", ""},
		"no date in another form": {"16: HS-261217-1 kt/L x 15; 301201 kt/L x 15", "", "overdue 301201(1),HS-261217-1(1)"},
		"long after its rows":     {"17: A-251217-0001 kt e; A-251217-0002 kt e; A-251217-0003 kt e", "list", ""},
		"due before filing":       {"17: A-261210-0001 kt/L x 9; A-261210-0002 kt/L x 10", "due", "overdue A-261210-0002(5)"},
		"a due falls back":        {"16: a kt/L x 30\n17: a kt/L x 15", "due", ""},
		"and is restored":         {"15: a kt/L x 14\n16: a kt/L x 300\n17: a kt/L x 14", "", "overdue a(3)"},
		"a due jumps a year":      {"16: a kt/L x 15\n17: a kt/L x 380", "due", ""},
		"5 January is 1 May":      {"16: a kt/L x 36\n17: a kt/L x 152", "due", ""},
		"an extension":            {"16: a kt/L x 15\n17: a kt/L x 30", "", ""},
		"files of a day agree":    {"17: a kt/L x 15; b kt/L x 30\n17: a kt/L x 15", "", "overdue a(2)"},
		"ended by the second":     {"17: a kt/L x 15\n17: a kt/L e 15", "", ""},
		"open in the second":      {"17: a kt/L e 15\n17: a kt/L x 15", "due", ""},
		"waits in the second":     {"17: a kt/L x 15\n17: a kt/L p 15", "due", "waiting a"},
		"moved in the second":     {"17: a kt/L x 30\n17: a vp/N x 30", "holder", ""},
		"ended, then late":        {"16: a kt/L e 15\n17: a kt/L x 15", "due", ""},
	} {
		m, err := today.Read(december(t, c.lists), vietnam(t), listIndicators(t), time.Time{})
		if err != nil {
			t.Fatal(err)
		}
		var kinds []string
		for _, d := range m.Doubts {
			kinds = append(kinds, string(d.Kind))
		}
		if got := strings.Join(kinds, " "); got != c.doubts || summarise(m) != c.want {
			t.Errorf("%s: doubts %q and says %q, want %q and %q", name, got, summarise(m), c.doubts, c.want)
		}
		for _, o := range m.Overdue {
			if named := o.Officer != "" || o.Unit != ""; named == m.DoubtsList() {
				t.Errorf("%s: overdue row = %+v, DoubtsList = %v; want a holder named exactly when the list is not doubted", name, o, m.DoubtsList())
			}
		}
	}
}

func TestASecondDownloadComesAfterTheFirst(t *testing.T) {
	lists := december(t, "17: a kt/L x 15; b kt/L x 15\n17: a kt/L p 15; b kt/L x 15\n17: a kt/L e 15; b vp/N x 15")
	lists[0].File, lists[1].File, lists[2].File = "ds.csv", "ds (2).csv", "ds (10).csv"
	m, err := today.Read(lists, vietnam(t), listIndicators(t), time.Time{})
	if err != nil {
		t.Fatal(err)
	}
	if m.Latest("a").Condition.IsOpen() || len(m.Doubts) != 2 || !strings.Contains(m.Doubts[0].Message.EN, "«ds.csv» and «ds (10).csv»") || m.Overdue[0].Officer != "" {
		t.Errorf("Read = %q with doubts %+v; want case «a» ended, no officer named as overdue, and 2 doubts, the first about ds.csv and ds (10).csv",
			summarise(m), m.Doubts)
	}
}

// The request may have been made on the due date, after that morning's list.
func TestIndexCountsNoRequestThatMayHaveBeenInTime(t *testing.T) {
	m, err := today.Read(december(t, "14: a kt x 14\n15: a kt p 14\n16: a kt p 14"), vietnam(t), listIndicators(t), time.Time{})
	if err != nil || m.Index.Tenths() != 200 {
		t.Errorf("Read = %+v, %v; want an index of 200 tenths", m, err)
	}
}

// A case is not called finished late unless a list shows that it finished, and when.
func TestIndexClaimsNoEnd(t *testing.T) {
	m, err := today.Read(december(t, "16: a kt x 14\n17: b kt e 14"), vietnam(t), listIndicators(t), time.Time{})
	if err != nil || len(m.Index.LateEnded) > 0 || fmt.Sprint(m.Index.LateGone) != "[a]" {
		t.Errorf("Read = %+v, %v; want an index with no LateEnded and only case «a» in LateGone", m, err)
	}
}
