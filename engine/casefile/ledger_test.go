package casefile

import (
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"
)

// ledger charges a journal.
func ledger(journal []Entry) *Ledger {
	l := new(Ledger)
	for i := range journal {
		l.Step(&journal[i])
	}
	return l
}

func TestTimeIsChargedToTheHolderOfEachMoment(t *testing.T) {
	w := opened(t, "floors=3")
	w.do(t, "2026-03-02 10:00", "hoa claim")
	w.do(t, "2026-03-02 11:30", "hoa forward unit=desk reason=x")
	w.do(t, "2026-03-02 14:00", "dao forward unit=north reason=x")
	w.do(t, "2026-03-03 09:00", "han request reason=x lacks=drawings")
	w.do(t, "2026-03-04 09:00", "applicant supplied drawings")
	w.do(t, "2026-03-04 10:00", "lam suspend reason=x")
	w.do(t, "2026-03-05 10:00", "lam resume")
	w.do(t, "2026-03-05 11:00", "applicant withdraw")
	w.sweep(t, "2026-03-20 10:00")
	l := ledger(w.journal)
	until := at("2026-04-01 10:00")
	want := []Share{
		{Unit: "desk", Role: "desk", Work: 90 * time.Minute, Elapsed: 150 * time.Minute},
		{Unit: "desk", Role: "desk", Wait: "applicant", Work: 8 * time.Hour, Elapsed: 24 * time.Hour},
		{Unit: "north", Role: "expert", Work: time.Hour, Elapsed: time.Hour},
		{Unit: "north", Role: "expert", Officer: "han", Work: 2 * time.Hour, Elapsed: 2 * time.Hour}, // who asked for the drawings
		{Unit: "north", Role: "expert", Officer: "han", Wait: WaitSuspended, Work: 8 * time.Hour, Elapsed: 24 * time.Hour},
		{Unit: "north", Role: "expert", Officer: "hoa", Work: 330 * time.Minute, Elapsed: 1230 * time.Minute}, // before the forward, and after it came back
	}
	if got := l.Shares(w.cal, until); !slices.Equal(got, want) {
		t.Errorf("%+v", got)
	}
	if whole := l.Total(w.cal, until); whole != 26*time.Hour {
		t.Errorf("whole %v", whole)
	}
	// Asked for an earlier instant the ledger answers for that.
	if whole := l.Total(w.cal, at("2026-03-02 10:00")); whole != time.Hour {
		t.Errorf("whole on the first day %v", whole)
	}
}

// The parts of anybody's account add up to the case's whole working time, and any
// instant splits everybody's share into two parts that add up.
func TestEveryAccountAddsUp(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		h := walk(r, t)
		l, last := ledger(h.journal), h.journal[len(h.journal)-1].At
		until := last.Add(gap(r))
		shares := l.Shares(h.cal, until)
		whole := l.Total(h.cal, until)
		var units, officers Account
		for _, unit := range []string{"desk", "north", "south", "leaders", "fire"} {
			a := AccountOf(shares, unit, "")
			if sum := a.Worked + a.Watched + a.Others; sum != whole {
				r.Errorf("%s: %+v is not the whole %v", unit, a, whole)
			}
			units.Worked, units.Watched = units.Worked+a.Worked, units.Watched+a.Watched
		}
		for _, officer := range people {
			a := AccountOf(shares, "", officer)
			if sum := a.Worked + a.Watched + a.Others; sum != whole {
				r.Errorf("%s: %+v is not the whole %v", officer, a, whole)
			}
			officers.Worked += a.Worked
		}
		if units.Worked+units.Watched != whole || officers.Worked > units.Worked {
			r.Errorf("units have %+v and officers %+v of %v", units, officers, whole)
		}
		cut := h.c.Opened.Add(time.Duration(rapid.Int64Range(0, int64(until.Sub(h.c.Opened))).Draw(r, "cut"))).Truncate(time.Microsecond)
		before, after := AccountOf(l.Between(h.cal, time.Time{}, cut), "", ""), AccountOf(l.Between(h.cal, cut, until), "", "")
		if sum := before.Worked + before.Watched + after.Worked + after.Watched; sum != whole {
			r.Errorf("cut at %v: %+v and %+v are not %v", cut, before, after, whole)
		}
	})
}
