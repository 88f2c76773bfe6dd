package facts

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/view"
)

func (p *province) isInWorklist(number, officer string) bool {
	list, err := p.in(hoanKiem).Cases(p.t.Context(), view.Query{Mine: officer})
	p.must(err)
	return slices.ContainsFunc(list.Cases, func(c view.ListedCase) bool { return c.Number == number })
}

func TestLoopHidesNoColleaguesDelay(t *testing.T) {
	p := newProvince(t, nil)
	number := p.shop()
	p.do(number, "quynh", "submit", input{"tax_reply": engine.OnPaper, "draft": engine.OnPaper})
	for _, day := range []string{"03/03", "04/03", "06/03"} {
		p.at(day + " 10:00")
		p.do(number, "phong", "send_back", input{"reason": "Look again"})
		if day == "06/03" {
			p.at("19/03 16:00")
		}
		p.do(number, "quynh", "submit", nil)
	}

	named := map[finding.Family][]string{}
	for _, f := range p.show(number).Findings {
		named[f.Family] = append(named[f.Family], f.Message)
	}
	if len(named[finding.Delay]) != 1 || len(named[finding.BuckPassing]) != 1 {
		t.Fatalf("the findings are %q", named)
	}
	says(t, named[finding.Delay][0], "Quỳnh", "!Phong")
	says(t, named[finding.BuckPassing][0], "Phong")
	p.mustPassAudit()
}

func TestOnlyAHeadAboveTheOfficerReviewsHerExplanation(t *testing.T) {
	p := newProvince(t, nil)
	number := p.accepted("civil-status-correction")
	p.do(number, "nga", engine.Claim, nil)
	p.do(number, "anh", engine.AskExplanation, input{"officer": "nga", "reason": "Why so slow?"})
	p.do(number, "nga", engine.Explain, input{"reason": "I was busy"})

	// Diệp heads the desk, which has had the case. Minh heads Nga's unit, and Anh is the chair.
	for _, event := range []string{engine.AcceptAnswer, engine.ReturnAnswer} {
		err := p.try(number, "diep", event, input{"reason": "Seen"})
		if err == nil {
			t.Fatalf("the head of the desk could send %s", event)
		}
		says(t, err.Error(), "only a head above the officer")
	}
	for officer, want := range map[string]bool{"diep": false, "minh": true, "anh": true} {
		if got := p.isInWorklist(number, officer); got != want {
			t.Errorf("the explanation is in the worklist of %s: %t, want %t", officer, got, want)
		}
	}

	p.do(number, "minh", engine.AcceptAnswer, nil)
	if p.isInWorklist(number, "anh") {
		t.Error("the chair still has the explanation after it was accepted")
	}
	p.mustPassAudit()
}

func TestAnyOtherHeadOfTheCaseReviewsTheChairsExplanation(t *testing.T) {
	p := newProvince(t, nil)
	number := p.birth()
	p.do(number, "nga", "submit", input{"personal_number": "001226000001"})
	p.do(number, "anh", engine.Claim, nil)
	p.at("05/03 09:00")
	p.do(number, "anh", "sign", nil)

	p.do(number, "anh", engine.AnswerFinding, input{"reason": "I was at a conference"})
	p.do(number, "diep", engine.AcceptAnswer, nil)
	p.mustPassAudit()
}

func TestLoopBetweenWardsGoesOnlyToTheChair(t *testing.T) {
	p := newProvince(t, nil)
	there := p.transfer(p.shop())
	p.do(there, "binh", engine.Transfer, input{"district": hoanKiem, "reason": "No, it is in yours"})
	back := p.show(there).TransferredTo.Number

	district, err := p.in(hoanKiem).District(t.Context())
	p.must(err)
	var told []string
	for _, unit := range district.Units {
		if unit.Head == nil {
			continue
		}
		head := p.As(view.Identity{District: hoanKiem, Officer: *unit.Head})
		list, err := head.Cases(t.Context(), view.Query{Report: view.ReportFilter{FollowUp: true}})
		p.must(err)
		if slices.ContainsFunc(list.Cases, func(c view.ListedCase) bool { return c.Number == back }) {
			told = append(told, *unit.Head)
		}
	}
	if told = slices.Compact(slices.Sorted(slices.Values(told))); !slices.Equal(told, []string{"anh"}) {
		t.Errorf("the loop goes to %q, want only the chair", told)
	}
}
