package charges

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/errs"
)

// See [ward.play] and [describe] for the notation of stories and breakdowns.

// requestOf returns the first request with the given name in a breakdown.
func requestOf(t *testing.T, a *attribution.Breakdown, name string) *attribution.Request {
	t.Helper()
	for _, request := range a.Requests {
		if request.Name == name {
			return request
		}
	}
	t.Fatalf("the breakdown has no request %q", name)
	return nil
}

// consults asks both offices at hour 14, and Fire answers in time.
const consults = reachesBinh + `
	14 binh consult
	18 lam agree in=fire`

func TestDelayChargesOfLateChildRequestAppearInParentCaseBreakdown(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(consults + `
		94 minh agree in=roads
		95 chair rule in=roads from=20 to=30 reason`)
	w.want(`
		check 4/8
		examine 10/32
		opinions 80: excused 10, roads 46
		sign 1/16
		late 7: roads 46 (82%), excused 10 (18%)`)

	a := attribution.Of(w.history())
	roads := a.Requests[1]
	wantBreakdown(t, roads.Breakdown, `
		asked 80/24: excused 10, minh 46
		late 56: minh 46 (82%), excused 10 (18%)`)
	if party := a.Shares[0].Party; party.Request != roads.Number || party.Request == "" || a.IsOwn(party) {
		t.Errorf("the share of %+v did not come through the request %s", party, roads.Number)
	}
}

func TestParentCaseChargesLateConsultedOfficeOnlyUntilParentProceedsWithoutAnswer(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(consults + `
		45 binh proceed
		55 minh agree in=roads`)
	w.want(`
		check 4/8
		examine 10/32
		opinions 31: roads 7
		sign 10/16`)

	// Roads took 41 hours in all, where 24 are allowed.
	roads := attribution.Of(w.history()).Requests[1]
	if own := roads.OwnCharge(roads.Wait.Charges[0].Party); own != 17*time.Hour {
		t.Errorf("its own account charges %s", own)
	}
}

func TestConsultedOfficesDelayAddsUpWhenParentCaseWaitsTwiceForSameRequest(t *testing.T) {
	const again = `
		86 binh proceed
		87 chair back reason
		88 binh consult
		90 minh agree in=roads`

	t.Run("alone", func(t *testing.T) {
		w := newWard(t, licence, wardFile)
		w.play(consults + again)
		// Roads took 76 hours, where 24 are allowed.
		w.want(`
			check 4/8
			examine 11/32
			opinions 72
			sign 1/16
			opinions 2: roads 52
			late 2: roads 52 (100%)`)
	})

	t.Run("without the hours that another request has taken", func(t *testing.T) {
		w := newWard(t, licence, wardFile)
		w.play(reachesBinh + `
			14 binh consult
			85 lam agree in=fire` + again)
		// Fire is 47 hours over. That leaves 25 of the first wait and 2 of the second.
		w.want(`
			check 4/8
			examine 11/32
			opinions 72: fire 47
			sign 1/16
			opinions 2: roads 27
			late 2: fire 47 (64%), roads 27 (36%)`)
	})
}

func TestConsultedOfficeStaysChargedWithDelayAfterCaseIsVoidedAndReplaced(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(consults + `
		86 em correction.void reason
		86 head correction.confirm
		86 em open
		90`)
	w.want(`
		check 8/8
		examine 10/32
		opinions 72: roads 48
		late 2: roads 48 (100%)`)
}

// The case is on time, so only the overrun of the request that missed its own due date is reported.
func TestOnTimeCaseReportsOnlyOverrunOfItsLateChildRequest(t *testing.T) {
	w := newWardAskingProvince(t, licence)
	w.play(consults + `
		50 son agree in=roads
		70`)

	a := attribution.Of(w.history())
	var reported time.Duration
	for _, row := range a.ReportedRows() {
		reported += row.Overrun
	}
	if a.IsLate() || a.Overrun() != 8*time.Hour || reported != 4*time.Hour {
		t.Errorf("%q: %s is reported, want the 4 hours of the request but not the 4 of signing", describe(a), reported)
	}
}

func TestRequestInAnotherDistrictIsCountedByThatDistrictsCalendar(t *testing.T) {
	w := newWardAskingProvince(t, licence)
	w.play(consults + `
		94 son agree in=roads
		95 son rule in=roads from=20 to=30 reason`)
	roads := w.request("roads").Case

	t.Run("counts by that district's calendar, whatever it rules", func(t *testing.T) {
		wantBreakdown(t, attribution.Of(w.history()), `
			check 4/8
			examine 10/32
			opinions 80: province:highways 48
			sign 1/16
			late 7: province:highways 48 (100%)`)
	})

	t.Run("shows no excess while the district is unreachable", func(t *testing.T) {
		h := w.history()
		h.Relatives[roads] = history.Relative{}

		a := attribution.Of(h)
		wantBreakdown(t, a, `
			check 4/8
			examine 10/32
			opinions 80
			sign 1/16
			late 7: procedure 7 (100%)`)
		if !a.IsIncomplete {
			t.Error("the account claims to be complete")
		}
	})

	t.Run("makes the account incomplete if its register lacks its calendar", func(t *testing.T) {
		h := w.history()
		journals, err := h.LoadLinked(h.Case.Sources())
		w.must(err)
		journals[1].ConfigLog = h.ConfigLog // the ward has never had the calendar of the province
		w.must(history.Link(func([]journal.CaseRef) ([]history.Journal, error) { return journals, nil }, h))

		if a := attribution.Of(h); !a.IsIncomplete || a.Requests[1].Breakdown != nil {
			t.Errorf("the account is incomplete: %t, and the request has %+v", a.IsIncomplete, a.Requests[1].Breakdown)
		}
	})

	t.Run("is an outside body's once the district has left", func(t *testing.T) {
		h := w.history()
		h.Relatives[roads] = history.Relative{IsElsewhere: true}

		a := attribution.Of(h)
		wantBreakdown(t, a, `
			check 4/8
			examine 10/32
			opinions 4
			opinions 76/24: Roads office 52
			sign 1/16
			late 7: Roads office 52 (100%)`)
		if a.IsIncomplete {
			t.Error("the account claims to be incomplete")
		}
	})
}

// The province declines the request at hour 14. The desk keeps it for the office, which has its 24 hours all the same.
func TestOverdueWaitIsChargedToConsultedOfficeEvenIfItsDistrictDeclinedRequest(t *testing.T) {
	w := newWard(t, licence, province, askingProvince)
	w.play(consults + `
		50`)
	w.want(`
		check 4/8
		examine 10/32
		opinions 36: Roads office 12`)

	// A later consent of the province does not bring the request there.
	w.load(province + consent)
	w.play("51\n78")
	w.want(`
		check 4/8
		examine 10/32
		opinions 64: Roads office 40`)
}

func TestExcusingChildRequestsDelayFromParentCaseIsRefused(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(consults + `
		94 minh agree in=roads`)

	a := attribution.Of(w.history())
	wait := a.Requests[1].Wait.Spans[0]
	refusal := a.CheckRuling("chair", &journal.Ruling{From: wait.From, To: wait.To})
	if refusal == nil || !strings.Contains(refusal.Reason.EN, "in the child case that handles the request") {
		t.Errorf("the refusal is %+v", refusal)
	}
}

// asksWorks asks on the second day, so the five days of Works end at hour 56.
const asksWorks = reachesBinh + `
	10 binh request.ask request=works reason`

func TestWaitForOptionalOpinionIsChargedOnlyIfOfficeIsLate(t *testing.T) {
	for _, c := range []struct{ name, story, want string }{
		{"is nobody's until its date", asksWorks + `
			50 hai agree in=works`, `
			examine 46/32: procedure 14`},
		{"is the office's after that", asksWorks + `
			98 hai agree in=works
			100`, `
			examine 54/32: procedure 22
			examine 42: works 42
			late 12: works 42 (100%)`},
		{"stays the office's after an extension", asksWorks + `
			66 binh request.extend request=works due=2026-03-13 reason
			70 hai agree in=works`, `
			examine 56/32: procedure 24
			examine 10: works 10`},
		{"stays the asker's if it is their own unit", reachesBinh + `
			10 binh request.ask request=land reason
			70`, `
			examine 66/32: binh 34`},
		{"is the asker's if its district declines", reachesBinh + `
			10 binh request.ask request=nowhere:works reason
			70`, `
			examine 66/32: binh 34`},
		{"is not part of an unfinished turn", asksWorks + `
			40 hai agree in=works
			41 an assign officer=cuc
			51`, `
			examine 47/32: procedure 15`},
		{"stays nobody's if the unit cancels an overdue request", asksWorks + `
			60 binh request.recall request=works reason
			70`, `
			examine 62/32: procedure 30
			examine 4: works 4`},
		{"excuses no later step", asksWorks + `
			12 binh submit
			70`, `
			examine 8/32
			sign 58/16: chair 42`},
		{"is nobody's where it prolongs a wait", asksWorks + `
			14 binh consult
			18 lam agree in=fire
			18 minh agree in=roads
			60 hai agree in=works
			61`, `
			examine 10/32
			opinions 28: works 4
			opinions 18/0: procedure 18
			sign 1/16`},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWard(t, licence, wardFile)
			w.play(c.story)
			w.want("check 4/8" + c.want)
		})
	}
}

// Binh asks on Tuesday 3 March, so five working days end on Tuesday the 10th.
func TestDateThatGivesConsultedOfficeUnderFiveDaysIsRefused(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + "\n10")
	const ask = "binh request.ask request=works reason due="

	err := w.do(ask + "2026-03-09")
	if !errors.Is(err, errs.ErrRefused) || !strings.Contains(err.Error(), "10/03/2026") {
		t.Errorf("asking for an answer by 9 March gives %v, want a refusal that names 10/03/2026", err)
	}
	w.must(w.do(ask + "2026-03-10"))
}

func TestLateAdHocConsultationIsReportedUnderDateOnWhichItWasDue(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(asksWorks + "\n60")
	if got := attribution.Of(w.history()).Requests[0].Breakdown.CountsOn().String(); got != "2026-03-10" {
		t.Errorf("the request counts on %s, want 2026-03-10", got)
	}
}

func TestSuccessorOfConsultedUnitCanWithdrawItsObjection(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(asksWorks + "\n11 hai object in=works reason\n12")
	w.load(edited(wardFile, "works: {", "building: {succeeds: [works], ", "land, works", "land, building"))
	w.play(`
		13 binh request.ask request=building reason
		14 hai agree in=works`)
	if c := w.history().Case; c.Objects(&c.Children[0]) {
		t.Error("the objection still stands")
	}
}

// Roads was due at hour 38. At hour 50 it gets until the close of that day, which is hour 56.
func TestExtendingOverdueOpinionRequestKeepsDelayAlreadyChargedToConsultedOfficer(t *testing.T) {
	for answered, want := range map[string]string{
		"54": `
			asked 36/24: minh 12
			asked 4/6
			late 12: minh 12 (100%)`,
		"59": `
			asked 36/24: minh 12
			asked 9/6: minh 3
			late 15: minh 15 (100%)`,
	} {
		w := newWard(t, licence, wardFile)
		w.play(consults + `
			50 binh request.extend request=roads due=2026-03-10 reason
			` + answered + ` minh agree in=roads`)
		wantBreakdown(t, attribution.Of(w.history()).Requests[1].Breakdown, want)
	}
}

// Each return gives the examiner or the signer a new turn, so that their turns together can exceed the step's limit.
func TestRequestsAffectStepsThatAwaitThemAndLaterStepsWithExcess(t *testing.T) {
	const answered = consults + "\n18 minh agree in=roads\n"

	for _, c := range []struct{ name, story, want string }{
		{"a wait, and a late signer", answered + "40", "opinions"},
		{"a wait, and an excess", answered + "30 chair back reason\n31 binh submit\n41", "opinions sign"},
		{"an excess before the wait", reachesBinh + "\n24 an assign officer=cuc\n44 cuc consult\n45", "opinions"},
		{"a wait for an outside body", reachesBinh + "\n14 binh refer\n20", ""},
	} {
		w := newWard(t, licence, wardFile)
		w.play(c.story)
		if got := strings.Join(attribution.Of(w.history()).StepsAffectedByRequests(), " "); got != c.want {
			t.Errorf("%s: the affected steps are %q, want %q", c.name, got, c.want)
		}
	}
}

// The line "fire 14-18" says that the request to Fire lasted from hour 14 to 18. The second story continues the first.
func TestRequestEndsWithItsAnswerOrWithVoidOfItsParent(t *testing.T) {
	w := newWard(t, licence, wardFile)
	for _, c := range []struct{ story, want string }{
		{consults + "\n20", "fire 14-18\nroads 14-never"},
		{"22 em correction.void reason\n22 head correction.confirm\n25 em open", "fire 14-18\nroads 14-22"},
	} {
		w.play(c.story)
		h := w.history()
		var got []string
		for _, request := range attribution.Of(h).Requests {
			got = append(got, request.Name+" "+workingHour(h, request.From)+"-"+workingHour(h, request.To))
		}
		wantLines(t, got, c.want)
	}
}

func TestBreakdownIsIncompleteIfAnyAwaitedRequestCannotBeRead(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(consults + "\n20")
	if attribution.Of(w.history()).IsIncomplete {
		t.Error("with both requests, the breakdown is incomplete")
	}

	for _, name := range []string{"fire", "roads"} {
		h := w.history()
		h.Relatives[w.request(name).Case] = history.Relative{}
		if !attribution.Of(h).IsIncomplete {
			t.Errorf("without the request to %s, the breakdown claims to be complete", name)
		}
	}
}
