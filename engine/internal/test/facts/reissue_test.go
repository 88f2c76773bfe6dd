package facts

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// birth returns a birth registration that the desk has accepted. It is due on the same day.
func (p *province) birth() string {
	number := p.openIn(hoanKiem, "birth-registration", "gam", input{
		"requester": "Âu Thị Bảy", "child_name": "Âu Văn Ann", "declaration": engine.OnPaper, "phone": "bay@home.example",
	})
	p.do(number, "gam", "accept", nil)
	return number
}

// register takes a birth registration to its hand-over, which either follows the stamp or is one action with it.
func (p *province) register(number string, isAtOnce bool, handOver input) {
	p.t.Helper()
	p.do(number, "nga", "submit", input{"personal_number": "001226000001"})
	p.do(number, "anh", "sign", nil)
	if isAtOnce {
		p.do(number, "gam", "stamp_and_give", handOver)
		return
	}
	p.do(number, "kim", "stamped", nil)
	p.do(number, "gam", "give_result", handOver)
}

func (p *province) reissue(number string) {
	p.t.Helper()
	p.do(number, "gam", engine.Reissue, input{"reason": "The child is called An"})
	p.do(number, p.show(number).Pending.Confirmers[0].ID, engine.Confirm, nil)
}

func hasFinding(c view.CaseDetail, indicator string) bool {
	return slices.ContainsFunc(c.Findings, func(f view.Finding) bool { return f.Indicator == indicator })
}

func TestWrongResultIsReissuedWithoutDenyingItsHandOver(t *testing.T) {
	for name, isAtOnce := range map[string]bool{"collected later": false, "handed over with the stamp": true} {
		t.Run(name, func(t *testing.T) {
			p := newProvince(t, nil)
			number := p.birth()
			p.register(number, isAtOnce, input{"collected_by": "Âu Văn Tám", "fee_paid": 8000})
			p.at("04/03 09:00")
			says(t, p.page(hoanKiem, "gam", "/cases/"+number), "Reissue a wrong result", "Undo the hand-over")

			p.do(number, "gam", engine.Reissue, input{"reason": "The child is called An"})
			if c := p.show(number); c.Ended == nil || c.HandedOver == nil {
				t.Fatal("the request took effect without a head")
			}
			p.do(number, p.show(number).Pending.Confirmers[0].ID, engine.Confirm, nil)
			p.at("04/03 09:20")

			c := p.show(number)
			isUndone := slices.ContainsFunc(c.History, func(e view.Entry) bool { return e.IsUndone || e.TakesBack > 0 })
			if c.State != "check" || c.Ended != nil || c.HandedOver != nil || c.Result.Overdue || isUndone || len(c.Findings) > 0 {
				t.Errorf("after the reissue, the case is %+v", c)
			}
			if due := testcity.Deref(c.Result.RunningDue()); !due.Equal(moment("04/03 17:00")) {
				t.Errorf("the new result is due at %v", due)
			}
			says(t, p.page(hoanKiem, "nga", "/cases/"+number), "The child is called An", "!Collected by")
			says(t, p.page(hoanKiem, "nga", "/cases/"+number+"?history"), "!by mistake", "!(undone)")
			says(t, p.lastMessage().Text, "04/03", "thu hồi")

			p.register(number, isAtOnce, input{"collected_by": "Âu Thị Bảy"})
			says(t, p.page(hoanKiem, "gam", "/register?on=2026-03-02"), "04/03/2026 04/03/2026", "Âu Thị Bảy",
				"Đã trả kết quả bị sai ngày 02/03/2026 (Âu Văn Tám), thu hồi ngày 04/03/2026", "8.000",
				"Kết quả lần đầu hẹn trả ngày 02/03/2026")
			if c := p.show(number); len(c.Findings) > 0 || !testcity.Deref(c.HandedOver).Equal(moment("04/03 09:20")) {
				t.Errorf("the result was handed over at %v, and the findings are %+v", c.HandedOver, c.Findings)
			}
			p.mustPassAudit()
		})
	}
}

func TestReissueAfterTheHandOverHidesNoLatenessAndCountsOneCase(t *testing.T) {
	for _, isAtOnce := range []bool{false, true} {
		p := newProvince(t, nil)
		late, punctual := p.birth(), p.birth()
		p.register(punctual, isAtOnce, nil)
		p.at("03/03 10:00")
		p.register(late, isAtOnce, nil)

		p.at("04/03 09:00")
		for _, number := range []string{late, punctual} {
			p.reissue(number)
			p.register(number, isAtOnce, nil)
		}
		if !hasFinding(p.show(late), "overdue") || hasFinding(p.show(punctual), "overdue") {
			t.Errorf("the findings are %+v and %+v", p.show(late).Findings, p.show(punctual).Findings)
		}
		overview, err := report.For(p.in(hoanKiem)).Overview(t.Context(), report.OverviewQuery{Period: "2026-03"})
		p.must(err)
		if got := overview.Total(); got.Received != 2 || got.OnTime != 1 || got.Missed != 1 {
			t.Errorf("the overview counts %+v", got.Counts)
		}
		p.mustPassAudit()
	}
}

func TestOnlyAResultThatWasRecentlyHandedOverCanBeReissuedByACorrection(t *testing.T) {
	p := newProvince(t, nil)
	open, withdrawn, old := p.birth(), p.birth(), p.birth()
	p.do(withdrawn, "gam", "withdraw", nil)
	p.register(old, false, nil)
	wantRefusal := func(number, event, phrase string) {
		t.Helper()
		err := p.try(number, "gam", event, input{"reason": "Misspelt"})
		if err == nil {
			t.Fatalf("%s was accepted in %s", event, number)
		}
		says(t, err.Error(), phrase)
	}

	wantRefusal(open, engine.Reissue, "not ended")
	wantRefusal(withdrawn, engine.Reissue, "has handed over no result")
	wantRefusal(old, "reissue", engine.Reissue)
	p.at("17/03 09:00") // ten working days ended yesterday
	wantRefusal(old, engine.Reissue, "16/03/2026")
}

func TestAuditListsAWrongResultThatWasNotPutRight(t *testing.T) {
	const unanswered, repeated, unreplaced = "no head has answered", "not for the first time", "without a new one"
	p := newProvince(t, nil)
	number := p.birth()
	p.register(number, false, nil)
	p.do(number, "gam", engine.Reissue, input{"reason": "Misspelt"})
	p.at("23/03 09:00") // a week too late for a new request
	says(t, p.mustPassAudit(), unanswered)

	p.do(number, p.show(number).Pending.Confirmers[0].ID, engine.Confirm, nil)
	p.register(number, false, nil)
	says(t, p.mustPassAudit(), "!"+unanswered, "!"+repeated, "!"+unreplaced)

	p.reissue(number)
	p.do(number, "gam", "withdraw", nil)
	says(t, p.mustPassAudit(), repeated, unreplaced)
}

func TestLateSameDayCaseCanBeApologisedForOnceForEachResult(t *testing.T) {
	p := newProvince(t, nil)
	number, silent := p.birth(), p.birth()
	apologise := func(date string) error {
		return p.try(number, "nga", "apologise", input{"promised": date, "reason": "The signer is away"})
	}

	p.at("03/03 08:30")
	says(t, p.page(hoanKiem, "nga", "/cases/"+number), "Submit for signature Apologise, give a new date Other actions")
	p.must(apologise("2026-03-03"))
	says(t, p.paper(number, "apology"), "03/03/2026", "The signer is away")
	if code := testcity.RefusalCode(apologise("2026-03-04")); code != "at_most" {
		t.Errorf("a second apology gave %q", code)
	}

	p.register(number, true, nil)
	p.at("04/03 09:00")
	p.reissue(number)
	p.at("05/03 08:30")
	p.must(apologise("2026-03-06"))
	if code := testcity.RefusalCode(apologise("2026-03-09")); code != "at_most" {
		t.Errorf("a second apology for the reissued result gave %q", code)
	}

	for _, c := range []view.CaseDetail{p.show(number), p.show(silent)} {
		if !hasFinding(c, "overdue") || hasFinding(c, "missing-apology") {
			t.Errorf("the findings of %s are %+v", c.Number, c.Findings)
		}
	}
	p.mustPassAudit()
}

// Two more working days make the copy due on Wednesday.
func TestSameDayLimitThatWasExtendedStillOwesNoApologyInAdvance(t *testing.T) {
	p := newProvince(t, nil)
	number := p.open("certified-copy")
	p.do(number, "em", "more_time", input{"reason": "Many pages", "consent": engine.OnPaper})
	p.at("05/03 09:00")

	if c := p.show(number); !hasFinding(c, "overdue") || hasFinding(c, "missing-apology") {
		t.Errorf("the findings are %+v", c.Findings)
	}
}

// The verification makes the case due on Monday 9 March.
func TestApologyAfterAVerificationIsNoSecondPromise(t *testing.T) {
	p := newProvince(t, nil)
	number := p.birth()
	p.do(number, "nga", "verify", input{
		"commune": xuanHuong, "inquiry": engine.OnPaper, "reason": "Born elsewhere", "promised": "2026-03-09",
	})
	p.at("10/03 09:00")
	p.do(number, "nga", "apologise", input{"promised": "2026-03-11", "reason": "The signer is away"})

	if c := p.show(number); hasFinding(c, "missing-apology") {
		t.Errorf("the findings are %+v", c.Findings)
	}
}
