package finding_test

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/journal"
)

// values returns the readings of a standard indicator in a survey, each written as "name part/whole=value".
func (w *town) values(s *finding.Survey, id string) (list []string) {
	w.t.Helper()
	for _, r := range w.indicatorSet.Readings(&s.Sum) {
		if r.Indicator.ID != id {
			continue
		}
		for _, v := range r.Values {
			said := "none"
			if tenths, ok := v.Tenths(); ok {
				said = fmt.Sprintf("%d.%d", tenths/10, tenths%10)
			}
			list = append(list, fmt.Sprintf("%s %d/%d=%s", v.Name, v.Part, v.Whole, said))
		}
	}
	return list
}

func (w *town) reads(s *finding.Survey, id string, want ...string) {
	w.t.Helper()
	if diff := cmp.Diff(want, w.values(s, id)); diff != "" {
		w.t.Errorf("values of %s (-want +got):\n%s", id, diff)
	}
}

// Of 284 cases that a commune took over, 127 were resolved in time, 94 were resolved late, and 57 are open and overdue.
// The rate counts the overdue cases too.
func TestOnTimeRateCountsOpenOverdueCasesAsLate(t *testing.T) {
	w := newTown(t)
	start := at("02/03/2026 09:00")
	settle := func(id string, days int) {
		w.do(id, w.after(start, 8*days), "expert", "submit")
		w.do(id, w.after(start, 8*days+1), "leader", "sign")
	}
	for i := range 284 {
		id := fmt.Sprintf("c%03d", i)
		switch {
		case i < 127:
			w.open(id, "permit", start)
			settle(id, 3+i%7)
		case i < 127+94:
			w.open(id, "permit", start)
			settle(id, 11+i%5)
		case i < 127+94+57:
			w.open(id, "permit", start)
		default:
			w.open(id, "permit", at("30/03/2026 09:00"))
		}
	}
	s := w.survey(finding.Survey{To: at("31/03/2026 17:00")})
	w.reads(s, "on-time-due", "due 127/278=45.7",
		"kept 127/0=127.0", "confirmed 0/0=0.0", "unconfirmed 0/0=0.0", "late 151/0=151.0", "pending 6/0=6.0")
	w.reads(s, "ageing", "0-5 6/0=6.0", "6-10 0/0=0.0", "11-20 0/0=0.0", "21-60 57/0=57.0", "61 0/0=0.0")
}

func TestAgeingIndicatorCountsResubmittedCaseFromFirstApplication(t *testing.T) {
	w := newTown(t)
	w.cases["again"] = &casefile.Case{
		ID: "again", District: "d1", Procedure: "permit", Follows: "first", Predecessor: journal.Predecessor{FirstOpened: at("02/03/2026 09:00"), Seq: 2},
	}
	w.do("again", at("30/03/2026 09:00"), "applicant", "open")
	s := w.survey(finding.Survey{To: at("31/03/2026 17:00")})
	w.reads(s, "ageing", "0-5 0/0=0.0", "6-10 0/0=0.0", "11-20 0/0=0.0", "21-60 1/0=1.0", "61 0/0=0.0")
}

// A supplement, an extension and an apology move the due date of a case. The case is judged once by its original due
// date, and once by its current one.
func TestCaseIsJudgedSeparatelyByOriginalAndCurrentDueDate(t *testing.T) {
	w := newTown(t)
	w.open("c", "permit", at("02/03/2026 09:00")) // the original due date is 16/03
	w.do("c", at("04/03/2026 09:00"), "expert", "request", "reason=x", "lacks=plan")
	w.do("c", at("11/03/2026 09:00"), "applicant", "supplied", "plan") // the timer restarts, and is due on 25/03
	w.do("c", at("24/03/2026 09:00"), "expert", "apologise", "reason=x", "new_date=2026-04-03")
	w.do("c", at("30/03/2026 09:00"), "expert", "submit")
	w.do("c", at("31/03/2026 09:00"), "leader", "sign")
	course := func(s *finding.Survey) [2]finding.Outcomes {
		return [2]finding.Outcomes{s.Sum.Filed.Due, s.Sum.Filed.Promised}
	}
	for to, want := range map[string][2]finding.Outcomes{
		"13/03/2026 17:00": {{Within: 1}, {Within: 1}},
		"17/03/2026 17:00": {{Within: 1}, {Within: 1}},
		"26/03/2026 17:00": {{Overdue: 1}, {Within: 1}},
		"01/04/2026 17:00": {{Late: 1}, {Early: 1}},
	} {
		if diff := cmp.Diff(want, course(w.survey(finding.Survey{To: at(to)}))); diff != "" {
			t.Errorf("until %s: %s", to, diff)
		}
	}
	s := w.survey(finding.Survey{To: at("01/04/2026 17:00")})
	w.reads(s, "handling-time", "mean 10080/60=168.0")
}

// A case that was given back and filed again is as old as its first receipt.
func TestResubmittedCaseFallsInAgeBandOfItsFirstTimeOfReceipt(t *testing.T) {
	w := newTown(t)
	w.cases["again"] = &casefile.Case{
		ID: "again", District: "d1", Procedure: "permit", Follows: "first", Predecessor: journal.Predecessor{FirstOpened: at("02/03/2026 09:00"), Seq: 4},
	}
	w.do("again", at("30/03/2026 09:00"), "applicant", "open")
	s := w.survey(finding.Survey{To: at("31/03/2026 17:00")})
	w.reads(s, "ageing", "0-5 0/0=0.0", "6-10 0/0=0.0", "11-20 0/0=0.0", "21-60 1/0=1.0", "61 0/0=0.0")
}
