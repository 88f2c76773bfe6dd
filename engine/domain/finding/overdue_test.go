package finding_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// See [world.do] for the notation of stories.

func isOverdue(f finding.Finding) bool { return f.Indicator == "overdue" }

// hoursOverdue lists the findings "overdue" as "unit hours".
func hoursOverdue(found []finding.Finding) (list []string) {
	for _, f := range found {
		if isOverdue(f) {
			list = append(list, fmt.Sprint(f.Parties[0].Unit, " ", f.Lost.Hours()))
		}
	}
	slices.Sort(list)
	return list
}

func wantHoursOverdue(t *testing.T, found []finding.Finding, want ...string) {
	t.Helper()
	if diff := cmp.Diff(want, hoursOverdue(found)); diff != "" {
		t.Errorf("hours overdue (-want +got):\n%s", diff)
	}
}

// surveyed returns the findings that a survey of the world's cases reports for a period.
func (w *world) surveyed(from, to string) (found []finding.Finding) {
	w.t.Helper()
	s := finding.Survey{
		ConfigLog: w,
		Machine:   func(*journal.Entry) (*procedure.Machine, error) { return w.machine, nil },
		Link:      func(page []*finding.History) error { return history.Link(w.load, page...) },
		From:      at(from),
		To:        at(to),
	}

	for n := 1; n <= len(w.followed)+1; n++ {
		id := fmt.Sprintf("c%d", n)
		journal := w.followed[id]
		if id == w.c.ID {
			journal = w.entries
		}
		for i := range journal {
			if err := s.Add(id, &journal[i]); err != nil {
				w.t.Fatal(err)
			}
		}
	}
	if err := s.Finish(); err != nil {
		w.t.Fatal(err)
	}

	for _, f := range s.Cases {
		found = append(found, f.Finding)
	}
	return found
}

// withRuling returns a journal that ends with one more entry, which excuses a period.
func withRuling(journalEntries []journal.Entry, when, from, to string) []journal.Entry {
	last := journalEntries[len(journalEntries)-1]
	return append(journalEntries, journal.Entry{
		Seq: last.Seq + 1, At: at(when), Kind: journal.Ruled, Actor: "chair", Ruling: &journal.Ruling{From: at(from), To: at(to)},
		Rules: last.Rules, ConfigLog: last.ConfigLog, Calendar: last.Calendar, Assignee: last.Assignee, Wait: last.Wait,
	})
}

// lateForSigning returns a case that is due on 25 May, and that the leader gets on the 27th at 17:00 with 8 hours to
// sign it. The expert has used 144 hours of 88.
func lateForSigning(t *testing.T) *world {
	w := newWorld(t, "licence", standard(t))
	w.play(`
		04/05/2026 08:00 desk open
		04/05/2026 08:00 expert claim
		27/05/2026 17:00 expert submit draft
		27/05/2026 17:00 leader claim`)
	return w
}

func TestOverdueFindingAlsoBlamesOfficerWhoOverranStepAfterCaseWasAlreadyLate(t *testing.T) {
	w := lateForSigning(t)
	w.play(`
		02/06/2026 17:00 leader note reason
		05/06/2026 17:00 leader note reason
		10/06/2026 17:00 leader sign`)
	w.wantParties("overdue", "held expert/expert", "held leader/leader")
	wantHoursOverdue(t, w.findings(), "expert 56", "leader 72")
}

// The leader's share begins on 1 June at 08:00 and reaches eight hours at 17:00. No entry follows.
func TestOfficersOverdueFindingAppearsInReportPeriodWhenDelayReachesEightHours(t *testing.T) {
	w := newWorld(t, "licence", standard(t))
	w.play(`
		04/05/2026 08:00 desk open
		04/05/2026 08:00 expert claim
		28/05/2026 17:00 expert submit draft
		28/05/2026 17:00 leader claim
		01/06/2026 15:00 leader note reason
		02/06/2026 10:00`)
	wantHoursOverdue(t, w.surveyed("01/05/2026 00:00", "01/06/2026 16:00"), "expert 64")
	wantHoursOverdue(t, w.surveyed("02/06/2026 00:00", "02/06/2026 10:00"), "leader 10")
}

func TestOfficerGetsOverdueFindingForAtLeastOneFifthOfDelayOrEightHours(t *testing.T) {
	for _, c := range []struct {
		submitted, signed string
		want              []string
	}{
		// The expert has 88 hours, until 18 May. A leader who gets the case at 17:00 has 8.
		{"21/05/2026 17:00", "25/05/2026 17:00", nil},                               // 24 and 8 hours over, but in time
		{"22/05/2026 17:00", "26/05/2026 17:00", []string{"expert 32", "leader 8"}}, // a fifth, and eight hours
		{"22/05/2026 17:00", "26/05/2026 16:00", []string{"expert 32"}},             // 7 of 39
		{"27/05/2026 17:00", "29/05/2026 17:00", []string{"expert 56", "leader 8"}}, // only an eighth
		{"19/05/2026 11:00", "26/05/2026 09:00", []string{"leader 25"}},             // the expert has 3 of 28
	} {
		w := newWorld(t, "licence", standard(t))
		w.play("04/05/2026 08:00 desk open\n04/05/2026 08:00 expert claim")
		w.do(c.submitted + " expert submit draft")
		w.do(c.submitted + " leader claim")
		w.do(c.signed + " leader sign")
		wantHoursOverdue(t, w.findings(), c.want...)
	}
}

// answerTo returns an answer that the parties of a finding give to it.
func answerTo(f *finding.Finding) []*journal.Entry {
	q := journal.Question{Indicator: f.Indicator, Evidence: f.Evidence, Parties: []journal.Assignee{{Unit: f.Parties[0].Unit}}}
	return []*journal.Entry{{Questions: []journal.Question{q}}}
}

// wantStableIDs lets a story go on line by line. Every id and every answer must stay with the unit of its finding.
func (w *world) wantStableIDs(story ...string) {
	w.t.Helper()
	unitByID := map[string]string{}
	answerByID := map[string][]*journal.Entry{}
	for _, line := range story {
		w.do(line)
		found := slices.DeleteFunc(w.findings(), func(f finding.Finding) bool { return f.Family != finding.Delay })
		for i := range found {
			if id := finding.ID(found, i); unitByID[id] == "" {
				unitByID[id] = found[i].Parties[0].Unit
				answerByID[id] = answerTo(&found[i])
			}
		}

		for id, unit := range unitByID {
			for i := range found {
				isOwn := found[i].Parties[0].Unit == unit
				isAnswered := len(finding.AnswersTo(found, i, answerByID[id])) > 0
				if isOwn != (finding.IndexByID(found, id) == i) || isOwn != isAnswered {
					w.t.Errorf("after %q, %s of %s is confused with %+v, or lost", line, id, unit, found[i])
				}
			}
		}
	}
}

// withoutExperts takes their roles from all officers of the expert's unit for a period.
func (w *world) withoutExperts(from, to string) {
	w.t.Helper()
	var staff []organisation.Officer
	w.reorganise(from, func(f *organisation.File) {
		unit := f.Unit("expert")
		staff = unit.Officers
		unit.Officers = nil
		for _, officer := range staff {
			officer.Roles = nil
			unit.Officers = append(unit.Officers, officer)
		}
	})
	w.reorganise(to, func(f *organisation.File) { f.Unit("expert").Officers = staff })
}

// wantShares checks the shares in the case's time breakdown, each written as "unit hours".
func (w *world) wantShares(want ...string) {
	w.t.Helper()
	var got []string
	for _, share := range attribution.Of(w.historyNow()).Shares {
		got = append(got, fmt.Sprint(share.Party.Unit, " ", share.Time.Hours()))
	}
	if diff := cmp.Diff(want, got); diff != "" {
		w.t.Errorf("shares of the time (-want +got):\n%s", diff)
	}
}

// The expert's step takes 128 hours of 88, and nobody can work on it for the 96 hours from 5 to 20 May.
func TestDelayFromVacantPostIsBlamedOnParentUnitButDelayFromStaffLeaveIsNot(t *testing.T) {
	sendOnLeave := func(w *world, firstDay int) {
		w.reorganise("04/05/2026 17:30", func(f *organisation.File) {
			from := calendar.DateOf(2026, 5, firstDay)
			to := calendar.DateOf(2026, 5, 20)
			f.Leave = []organisation.Leave{{Officer: "expert", From: from, To: to}, {Officer: "expert2", From: from, To: to}}
		})
	}

	for _, c := range []struct {
		name   string
		vacate func(*world)
		want   []string
	}{
		{name: "the post is left unfilled", want: []string{"board 40"}, vacate: func(w *world) {
			w.withoutExperts("04/05/2026 18:00", "20/05/2026 18:00")
		}},
		{name: "everybody is on leave", vacate: func(w *world) { sendOnLeave(w, 5) }},
		{name: "the unit above has no head", vacate: func(w *world) {
			w.reorganise("04/05/2026 17:30", func(f *organisation.File) { f.Unit("board").Head = "" })
			w.withoutExperts("04/05/2026 18:00", "20/05/2026 18:00")
		}},
		{name: "one unfilled day names the whole share", want: []string{"board 40"}, vacate: func(w *world) {
			sendOnLeave(w, 6)
			w.withoutExperts("04/05/2026 18:00", "05/05/2026 18:00")
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(t, "licence", standard(t))
			w.addBoard()
			w.do("04/05/2026 08:00 desk open")
			c.vacate(w)
			w.play("26/05/2026 08:00 expert submit draft\n26/05/2026 08:30 leader sign")
			w.wantShares("board 40")
			wantHoursOverdue(t, w.findings(), c.want...)
		})
	}

	t.Run("only its askers could give the opinion", func(t *testing.T) {
		w := newOpinion(t, "expert", "expert2")
		w.do("11/05/2026 17:00") // two working days after its due date
		w.wantShares("board 16")
		wantHoursOverdue(t, w.findings())
	})
}

// Nobody has the expert's role for three days, which are charged to the board. The findings of both units cite the same
// entries.
func TestOverdueFindingsOfTwoUnitsKeepIDsAndAnswersAsCaseProceeds(t *testing.T) {
	w := newWorld(t, "licence", standard(t))
	w.addBoard()
	w.reorganise("01/05/2026 08:00", func(f *organisation.File) {
		f.Unit("expert").Officers = f.Unit("expert").Officers[:1]
	})
	w.do("04/05/2026 08:00 desk open")
	w.withoutExperts("04/05/2026 18:00", "07/05/2026 18:00")
	w.wantStableIDs(
		"22/05/2026 08:00",
		"26/05/2026 08:00",
		"26/05/2026 09:00 expert submit draft",
		"02/06/2026 09:00 leader claim",
		"02/06/2026 10:00 leader release",
		"02/06/2026 11:00 leader2 claim",
		"03/06/2026 09:00 leader assign officer=leader",
		"03/06/2026 10:00 leader assign officer=leader2",
		"03/06/2026 11:00 leader2 sign",
	)
	// Signing is 35 hours over. The queue was 17 hours late, and the unit lost the rest before the last turn.
	wantHoursOverdue(t, w.findings(), "board 24", "expert 17", "leader 35")
}

func TestCaseGetsNoFalseFindingWhenRelatedCasesJournalIsUnavailable(t *testing.T) {
	// The expert is 2 hours over. Whether that is a fifth of the delay depends on the opinion, whose journal is not
	// available.
	w := newWorld(t, "papers", standard(t))
	w.play(`
		04/05/2026 08:00 desk open
		04/05/2026 08:00 expert claim
		08/05/2026 10:00 expert consult
		12/05/2026 08:00`)
	w.wantParties("overdue")

	w = claimedPermit(t)
	w.void("25/05/2026 16:00", "appraiser")
	w.replace("25/05/2026 16:00")
	w.do("26/05/2026 09:00")
	if found, err := finding.Of(w, w.machine, w.entries, w.now); err != nil || len(found) > 0 {
		t.Errorf("found %+v: %v", found, err)
	}
}

func TestPeriodReportAppliesManagersRulingsMadeAfterPeriodEnds(t *testing.T) {
	w := lateForSigning(t)
	w.do("28/05/2026 09:00 leader sign")
	w.entries = withRuling(w.entries, "15/07/2026 09:00", "11/05/2026 08:00", "15/05/2026 17:00")
	wantHoursOverdue(t, w.surveyed("01/05/2026 00:00", "31/05/2026 23:00"), "expert 16")
}

// The appraiser has used 127 hours of 104 when the case is voided.
func TestPeriodReportOnReplacementCaseIncludesDelayAndRulingsOfVoidedCase(t *testing.T) {
	w := claimedPermit(t)
	w.void("25/05/2026 16:00", "appraiser")
	w.replace("25/05/2026 16:00")
	w.play("25/05/2026 16:00 appraiser submit\n26/05/2026 09:00 signer sign")
	wantHoursOverdue(t, w.surveyed("01/05/2026 00:00", "31/05/2026 23:00"), "appraiser 23")

	w.followed["c1"] = withRuling(w.followed["c1"], "15/07/2026 09:00", "11/05/2026 08:00", "11/05/2026 17:00")
	wantHoursOverdue(t, w.surveyed("01/05/2026 00:00", "31/05/2026 23:00"), "appraiser 15")
}

// The cases are finished a page at a time, long before the log reaches the ruling on the first of them.
func TestPeriodReportReadsAheadToApplyLaterRulingsToFinishedCases(t *testing.T) {
	const cases = 600
	w := lateForSigning(t)
	w.do("28/05/2026 09:00 leader sign")
	ruled := withRuling(slices.Clone(w.entries), "15/12/2026 09:00", "04/05/2026 08:00", "27/05/2026 17:00")
	ruling := &ruled[len(ruled)-1]

	var reads []int
	s := finding.Survey{
		ConfigLog: w,
		Machine:   func(*journal.Entry) (*procedure.Machine, error) { return w.machine, nil },
		To:        at("31/12/2026 17:00"),
		ReadAhead: func(page []*finding.History) ([][]*journal.Entry, error) {
			reads = append(reads, len(page))
			ahead := make([][]*journal.Entry, len(page))
			ahead[0] = []*journal.Entry{ruling}
			return ahead, nil
		},
	}
	for n := range cases {
		for i := range w.entries {
			if err := s.Add(fmt.Sprint(n), &w.entries[i]); err != nil {
				t.Fatal(err)
			}
		}
	}
	if err := s.Add("0", ruling); err != nil {
		t.Fatal(err)
	}
	if err := s.Finish(); err != nil {
		t.Fatal(err)
	}

	if len(s.Cases) != cases-1 || !slices.Equal(reads, []int{500}) {
		t.Errorf("%d findings after reads of %v cases, want %d after one of 500", len(s.Cases), reads, cases-1)
	}
}

// The case is due on 25 May, and its first step on the 20th.
func TestOverdueFindingSaysHowTheTimeWasLost(t *testing.T) {
	for _, c := range []struct{ name, story, says string }{
		{"one officer is late", "26/05/2026 17:00", "an overrun of 32 h is charged to"},
		{"two are", "22/05/2026 17:00 appraiser assign officer=appraiser\n15/06/2026 17:00", "is charged as follows"},
		{"a mistaken ending", `
			18/05/2026 09:00 desk2 withdraw
			26/05/2026 09:00 desk2 correction.reopen reason
			26/05/2026 09:00 appraiser correction.confirm`, "ended the case by mistake"},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := claimedPermit(t)
			w.play(c.story)
			w.wantSentence("overdue", c.says)
		})
	}
}

// The appraiser's step is due on 20 May.
func TestOverdueFindingRunsFromStartOfOverrunToDueDateOfCase(t *testing.T) {
	w := claimedPermit(t)
	w.do("26/05/2026 17:00")
	found := w.findings()
	f := found[slices.IndexFunc(found, isOverdue)]

	wantEqual(t, "timer", f.Timer, "legal")
	wantEqual(t, "from", f.From, at("20/05/2026 17:00"))
	wantEqual(t, "to", f.To, at("25/05/2026 17:00"))
	wantEqual(t, "lateness", f.Lateness, 8*time.Hour)
}
