package pagetest

import (
	"net/http"
	"net/url"
	"testing"

	"github.com/motcua/motcua/engine"
)

// newExplainedCase returns the case of newClaimedCase, which Binh has let run late and has then explained.
func newExplainedCase(t *testing.T) (p *fixture, number string) {
	p, number = newClaimedCase(t)
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 9)))
	p.say("binh", number, engine.AnswerFinding, "Tôi đi tập huấn")
	return p, number
}

func TestExplanationIsWorkInItsHeadsListUntilSheReviewsIt(t *testing.T) {
	const row = "Explanation to review"
	for _, hasEnded := range []bool{false, true} {
		p, number := newExplainedCase(t)
		if hasEnded {
			p.transition(number, "binh", "withdraw")
		}
		p.check(p.RunOnce(t.Context()))
		p.expect(p.getInEnglish("an", "/"), http.StatusOK, "1 case to work on", row, "Read the explanation")
		p.expectNone(p.getInEnglish("binh", "/"), row)
		p.expectNone(p.getInEnglish("chi", "/"), row)

		p.press("an", p.note("an", number, engine.AcceptAnswer), number, engine.AcceptAnswer, nil)
		p.expectNone(p.getInEnglish("an", "/"), row)
	}
}

func TestListOfFindingsMarksThoseWhoseExplanationWasAccepted(t *testing.T) {
	const list = "/cases?found_in=2026-11"
	p, number := newExplainedCase(t)
	p.expect(p.getInEnglish("an", list), http.StatusOK, ">Explained<")
	p.expectNone(p.getInEnglish("an", list), "Explanation accepted")

	p.press("an", p.note("an", number, engine.AcceptAnswer), number, engine.AcceptAnswer, nil)
	p.expect(p.getInEnglish("an", list), http.StatusOK, "Explanation accepted")
}

func TestButtonThatReturnsAnExplanationIsConfirmedInItsOwnWords(t *testing.T) {
	p, number := newExplainedCase(t)
	p.expect(p.get("an", "/cases/"+number), http.StatusOK, ">Yêu cầu giải trình lại</a>")
	form := p.get("an", "/cases/"+number+"?do="+engine.ReturnAnswer)
	done := p.press("an", form, number, engine.ReturnAnswer, url.Values{"value.reason": {"Ngày nào?"}})
	p.expect(done, http.StatusOK, "“Yêu cầu giải trình lại")
}
