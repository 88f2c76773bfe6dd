package finding_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
)

// See [world.do] and [world.wantFindings] for the notation of stories and findings.

// The applicant comes on 5 May, and the desk enters that a week later. The expert has had the case for one hour.
func TestDelayInRecordingSuppliedDocumentsIsChargedToFrontDesk(t *testing.T) {
	for name, entry := range map[string]string{
		"with the move that goes on": "supplied plan stated=05/05/2026_09:00",
		"with a move that stays":     "bring plan stated=05/05/2026_09:00\n12/05/2026 09:00 desk supplied",
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, "papers", standard(t))
			w.play(`
				04/05/2026 08:00 desk open
				04/05/2026 09:00 expert ask reason lacks=plan
				12/05/2026 09:00 desk ` + entry + `
				14/05/2026 09:00 expert sign`)
			w.wantParties("overdue", "held desk")
			w.wantLateResult()
			w.nothingBut("overdue")
			if says := w.findings()[0].Condition.EN; strings.Contains(says, "ended the case") {
				t.Errorf("the case never ended, but the finding says: %s", says)
			}
		})
	}
}

// newOpinion opens a request for an opinion that is due on 7 May at 17:00.
func newOpinion(t *testing.T, askers ...string) *world {
	w := newWorld(t, "papers", standard(t))
	w.addBoard()
	w.machine = w.machine.Request("second")
	w.c.Parent = journal.CaseRef{Case: "p1", District: "d1"}
	w.c.Askers = askers
	w.do("04/05/2026 08:00 parent open")
	return w
}

func TestOverdueOpinionBlamesNobodyIfEveryEligibleOfficerIsAmongItsRequesters(t *testing.T) {
	w := newOpinion(t, "expert", "expert2")
	w.do("29/05/2026 09:00")
	w.nothingBut()

	w = newOpinion(t, "expert")
	w.do("07/05/2026 09:00")
	w.nothingBut() // only one officer can take it, so it needs no assignment
	w.do("29/05/2026 09:00")
	w.wantParties("overdue", "held expert/expert2")
}

// correctedWorld is a world that had another calendar until some time.
type correctedWorld struct {
	*world
	former *calendar.Calendar
	until  time.Time
}

func (w correctedWorld) CalendarAt(instant time.Time) *calendar.Calendar {
	if instant.Before(w.until) {
		return w.former
	}
	return w.calendar
}

func TestOfficeClosureEnteredLaterRemovesFindingForUnansweredRequest(t *testing.T) {
	w := newOpinion(t, "expert")
	w.do("08/05/2026 08:00")
	w.wantParties("overdue", "held expert/expert2")

	configLog := correctedWorld{w, w.calendar, at("08/05/2026 09:00")}
	w.close("08/05/2026 09:00", "2026-05-06", "2026-05-07")
	found, err := finding.Of(configLog, w.machine, w.entries, at("08/05/2026 10:00"))
	if err != nil || len(found) > 0 {
		t.Errorf("the office still had two days, but has the findings %+v: %v", found, err)
	}
}

func TestPromptDocumentRequestInReplacementOfBacklogCaseCausesNoFinding(t *testing.T) {
	w := newWorld(t, "papers", standard(t))
	w.reorganise("11/05/2026 07:00", func(f *organisation.File) {
		f.Procedures = []organisation.Procedure{{Name: "papers", Version: 1}}
	})
	w.play(`
		11/05/2026 08:00 desk open
		11/05/2026 08:00 desk correction.received_earlier reason stated=06/05/2026_09:00
		11/05/2026 09:00 desk correction.void reason
		11/05/2026 09:00 expert correction.confirm`)
	w.follow()
	w.play(`
		11/05/2026 09:10 desk open
		12/05/2026 08:10 expert ask reason lacks=plan`)
	w.nothingBut()
}

// The time for requesting documents ran out before the case was entered on 11 May. Three working days from then end on
// the 14th.
func TestDeadlineToRequestDocumentsInBacklogCaseCountsFromDataEntry(t *testing.T) {
	for asked, isLate := range map[string]bool{"11/05/2026 08:10": false, "15/05/2026 08:10": true} {
		w := newWorld(t, "papers", standard(t))
		w.reorganise("11/05/2026 07:00", func(f *organisation.File) {
			f.Procedures = []organisation.Procedure{{Name: "papers", Version: 1}}
		})
		w.play(`
			11/05/2026 08:00 desk open
			11/05/2026 08:00 desk correction.received_earlier reason stated=02/03/2026_09:00
			` + asked + ` expert ask reason lacks=plan`)

		var conditions []string
		for _, f := range w.findings() {
			if f.Indicator == "improper-supplement" {
				conditions = append(conditions, f.Condition.EN)
			}
		}
		got := strings.Join(conditions, "; ")
		if (got != "") != isLate || strings.Contains(got, "was received on") {
			t.Errorf("a request at %s gives %q", asked, got)
		}
	}
}

func TestBacklogCaseGetsNoFindingWhenTimeOfReceiptIsCorrectedPastGoLive(t *testing.T) {
	w := newWorld(t, "papers", standard(t))
	w.reorganise("11/05/2026 07:00", func(f *organisation.File) {
		f.Procedures = []organisation.Procedure{{Name: "papers", Version: 1}}
	})
	w.play(`
		25/05/2026 08:00 desk open
		25/05/2026 08:00 desk correction.received_earlier reason stated=06/05/2026_09:00
		25/05/2026 08:10 desk correction.received_earlier reason stated=11/05/2026_08:00
		25/05/2026 08:20 expert correction.confirm
		25/05/2026 08:30 desk correction.received_earlier reason stated=11/05/2026_09:00
		25/05/2026 08:40 expert correction.confirm`)
	if !w.c.Arrived.Equal(at("11/05/2026 09:00")) || !w.c.HasMissedLimit() {
		t.Fatalf("the case was received at %v; want it late by the later receipt", w.c.Arrived)
	}
	w.nothingBut()
}

func TestDocumentRequestInReplacementOfOverdueBacklogCaseIsNotImproper(t *testing.T) {
	w := newWorld(t, "papers", standard(t))
	w.reorganise("11/05/2026 07:00", func(f *organisation.File) {
		f.Procedures = []organisation.Procedure{{Name: "papers", Version: 1}}
	})
	w.play(`
		11/05/2026 08:00 desk open
		11/05/2026 08:00 desk correction.received_earlier reason stated=02/03/2026_09:00
		11/05/2026 09:00 desk correction.void reason
		11/05/2026 09:00 expert correction.confirm`)
	w.follow()
	w.play(`
		11/05/2026 09:10 desk open
		11/05/2026 09:20 expert ask reason lacks=plan`)
	w.wantFindings("improper-supplement")
}

// The case is due on 5 February, and a closure that is entered on the 11th makes that the 9th. The report ends on the
// 10th.
func TestReportOnPastPeriodUsesApologyDeadlineMovedByLaterOfficeClosure(t *testing.T) {
	for name, c := range map[string]struct {
		story     string
		isMissing bool
	}{
		"in time":  {"06/02/2026 09:00 appraiser apologise reason promised=2026-02-12", false},
		"too late": {"09/02/2026 09:00 appraiser apologise reason promised=2026-02-12", true},
		"omitted":  {"10/02/2026 09:00", true},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, "permit", standard(t))
			w.play("15/01/2026 09:00 desk open title\n15/01/2026 10:00 appraiser claim\n" + c.story)
			configLog := correctedWorld{w, w.calendar, at("11/02/2026 09:00")}
			w.close("11/02/2026 09:00", "2026-02-03", "2026-02-04")

			survey := w.surveyUntil(configLog, "10/02/2026 17:00")
			found := slices.DeleteFunc(survey.Cases, func(f finding.CaseFinding) bool { return f.Indicator != "missing-apology" })
			if (len(found) > 0) != c.isMissing {
				t.Fatalf("found %+v", found)
			}
			if want := at("06/02/2026 17:00"); c.isMissing && !found[0].From.Equal(want) {
				t.Errorf("the apology was owed by %v, want %v", found[0].From, want)
			}
		})
	}
}
