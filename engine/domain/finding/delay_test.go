package finding_test

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
)

// See [world.do] and [world.wantFindings] for the notation of stories and findings.

// wantLateResult checks that the case was resolved late.
func (w *world) wantLateResult() {
	w.t.Helper()
	h, err := history.Of(w, w.machine, w.entries, w.now)
	if err != nil {
		w.t.Fatal(err)
	}
	if x := finding.RowOf(h, finding.NotReplaced, h.Case.Opened, h.Until).Result; !x.IsLate {
		w.t.Errorf("settled as %+v, want late", x)
	}
}

// The case is due on 25 May at 17:00. The expert has ten working days, until 18 May, and the leader has two.
func TestOverdueFindingNamesPartyThatCausedDelay(t *testing.T) {
	for _, c := range []struct {
		name, story string
		away        []string // from 5 to 20 May
		want        []string
	}{
		{name: "a correction is the unit's loss", want: []string{"held expert"}, story: `
			15/05/2026 16:00 expert submit draft
			15/05/2026 16:30 leader return reason=x
			25/05/2026 16:30 expert submit draft=mended.pdf`},
		{name: "an untouched case gives one finding", want: []string{"held expert/expert"}, story: `
			26/05/2026 08:00 expert submit`},
		{name: "a release at the last minute shifts nothing", want: []string{"held expert/expert"}, story: `
			25/05/2026 16:00 expert release
			25/05/2026 16:10 expert2 claim
			26/05/2026 08:00 expert2 submit draft`},
		{name: "the holder assigned it to a colleague", want: []string{"held expert/expert"}, story: `
			14/05/2026 08:30 expert assign officer=expert2
			26/05/2026 08:00 expert2 submit draft`},
		{name: "the officer was away", away: []string{"expert"}, want: []string{"held expert"}, story: `
			26/05/2026 08:00 expert submit draft`},
		{name: "the post was vacant", away: []string{"expert", "expert2"}, story: `
			26/05/2026 08:00 expert submit draft`},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(t, "licence", standard(t))
			w.addBoard()
			w.play("04/05/2026 08:00 desk open\n04/05/2026 09:00 expert claim")
			from, _ := calendar.ParseDate("2026-05-05")
			w.reorganise("04/05/2026 18:00", func(f *organisation.File) {
				for _, officer := range c.away {
					f.Leave = append(f.Leave, organisation.Leave{Officer: officer, From: from, To: from + 15})
				}
			})
			w.play(c.story)
			w.do("26/05/2026 08:30 leader sign")
			w.wantParties("overdue", c.want...)
			w.wantParties("idle")
			w.wantLateResult()
		})
	}
}

// The expert held the case twice as long as the leader, but only the leader went over a limit.
func TestOverdueFindingBlamesUnitThatExceededStepTimeLimitNotLongestAssignee(t *testing.T) {
	w := newWorld(t, "licence", standard(t))
	w.play(`
		04/05/2026 08:00 desk open
		04/05/2026 09:00 expert claim
		18/05/2026 16:00 expert submit draft
		18/05/2026 16:10 leader claim
		26/05/2026 08:30 leader sign`)
	w.wantParties("overdue", "held leader/leader")
	w.wantLateResult()
}

func TestIdleFindingIsReplacedByOverdueFindingOnceCaseDueDatePasses(t *testing.T) {
	w := newWorld(t, "licence", standard(t))
	w.play(`
		04/05/2026 08:00 desk open
		04/05/2026 09:00 expert claim
		20/05/2026 09:00`)
	w.wantParties("idle", "held expert/expert")
	w.wantParties("overdue")
	w.do("26/05/2026 09:00")
	w.wantParties("idle")
	w.wantFindings("overdue", "1,2,4,6 26/05/2026 00:00 41h0m0s")
}

func TestDelayCausedByRepeatedReturnsIsReportedAsPingPongNotOverdue(t *testing.T) {
	w := newWorld(t, "licence", standard(t))
	w.do("04/05/2026 08:00 desk open")
	for _, day := range []string{"05", "11", "15", "21"} {
		if day != "05" {
			w.do(day + "/05/2026 08:30 leader return reason=x")
		}
		w.do(day + "/05/2026 09:00 expert submit")
	}
	w.do("26/05/2026 08:30 leader sign")
	if w.count("ping-pong") != 1 {
		t.Errorf("found %+v", w.findings())
	}
	w.wantParties("overdue")
	w.wantLateResult()
}

func TestChildCasePastItsDueDateGetsOverdueFindingWhileStillUnanswered(t *testing.T) {
	w := newWorld(t, "reply", standard(t))
	w.c.Parent = journal.CaseRef{Case: "p1", District: "d1"}
	w.play(`
		04/05/2026 09:00 parent open
		05/05/2026 09:00 asked claim
		12/05/2026 09:00`)
	w.wantParties("overdue", "held asked/asked") // its officer took over the date of the queue
}

// The expert overruns the step, and the leader has the case when its time limit expires.
func TestBreakdownAttributesDelayToOfficerWhoOverran(t *testing.T) {
	w := newTown(t)
	w.open("late", "permit", at("02/03/2026 09:00"))
	w.do("late", at("16/03/2026 16:30"), "expert", "submit")
	w.do("late", at("17/03/2026 08:30"), "leader", "sign")
	for unit, want := range map[string]bool{"expert": true, "leader": false} {
		s := w.survey(finding.Survey{To: at("18/03/2026 17:00"), Owner: finding.Owner{Unit: unit}})
		if !slices.ContainsFunc(s.Breakdowns, func(a finding.Breakdown) bool { return a.Overdue && a.Responsible == want }) {
			t.Errorf("accounts of %s = %+v; want an overdue one with Responsible %v", unit, s.Breakdowns, want)
		}
	}
}

func TestAnOfficerOnLeaveIsNotNamedForTheirSubstitutesDelay(t *testing.T) {
	w := newWorld(t, "licence", standard(t))
	w.play("04/05/2026 08:00 desk open\n04/05/2026 09:00 expert claim")
	w.reorganise("04/05/2026 18:00", func(f *organisation.File) {
		f.Leave = []organisation.Leave{{Officer: "expert", Substitute: "expert2", From: calendar.DateOf(2026, 5, 5), To: calendar.DateOf(2026, 5, 22)}}
	})
	w.do("20/05/2026 09:00")
	w.wantParties("idle", "held expert")
	w.do("26/05/2026 09:00")
	w.wantParties("overdue", "held expert")
}

// Each case is due on Thursday 5 February, so an apology is owed by Wednesday the 4th. The appraiser has the case for
// that whole day. Her 12 working days end on 2 February if she claims it at once, and on the 6th if she claims it on
// 21 January.
func TestOfficerWhoPassedCaseOnInTimeIsNotNamedForMissingApology(t *testing.T) {
	const passOn = "05/02/2026 09:00 appraiser assign officer=appraiser2\n"
	for name, c := range map[string]struct{ story, want string }{
		"she passes it on in time": {"21/01/2026 10:00 appraiser claim\n" + passOn, "held appraiser"},
		"she passes it on late":    {"15/01/2026 10:00 appraiser claim\n" + passOn, "held appraiser/appraiser"},
		"she passes it on once it is late, and a colleague apologises": {
			"21/01/2026 10:00 appraiser claim\n06/02/2026 08:30 appraiser assign officer=appraiser2\n" +
				"06/02/2026 08:45 appraiser2 apologise reason promised=2026-02-12\n",
			"held appraiser/appraiser",
		},
		"she apologises late, and passes it on in time": {
			"21/01/2026 10:00 appraiser claim\n05/02/2026 08:30 appraiser apologise reason promised=2026-02-12\n" + passOn,
			"held appraiser",
		},
		"she still has it": {"21/01/2026 10:00 appraiser claim\n", "held appraiser/appraiser"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, "permit", standard(t))
			w.play("15/01/2026 09:00 desk open title\n" + c.story + "06/02/2026 09:00")
			w.wantParties("missing-apology", c.want)
		})
	}
}

// The case is due on Thursday 5 February. Two closed days make that Monday the 9th, so an apology is owed by Friday the 6th.
func TestOfficeClosureEnteredLaterPostponesApologyDeadline(t *testing.T) {
	for name, c := range map[string]struct {
		story, closed string
		isMissing     bool
	}{
		"the apology is then in time":     {"06/02/2026 09:00 appraiser apologise reason promised=2026-02-12", "06/02/2026 15:00", false},
		"also if the case stays late":     {"06/02/2026 09:00 appraiser apologise reason promised=2026-02-12", "11/02/2026 09:00", false},
		"the apology is still too late":   {"09/02/2026 09:00 appraiser apologise reason promised=2026-02-12", "11/02/2026 09:00", true},
		"there is no apology on that day": {"10/02/2026 09:00", "11/02/2026 09:00", true},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, "permit", standard(t))
			w.play("15/01/2026 09:00 desk open title\n15/01/2026 10:00 appraiser claim\n" + c.story)
			w.close(c.closed, "2026-02-03", "2026-02-04")
			found := slices.DeleteFunc(w.findings(), func(f finding.Finding) bool { return f.Indicator != "missing-apology" })
			if (len(found) > 0) != c.isMissing || c.isMissing && !found[0].From.Equal(at("06/02/2026 17:00")) {
				t.Errorf("found %+v", found)
			}
		})
	}
}
