package pagetest

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
)

// permitWithApology is a permit whose five working days run from the opening. A case of Monday 16 November is due on
// Monday 23, and is warned on Friday 20.
var permitWithApology = strings.NewReplacer(
	"starts: [sign], ", "warn_at: 1 working day before, ",
	"  floors:", "  promised: {type: date, title: Ngày hẹn | New date}\n  floors:",
	"everywhere:\n", "everywhere:\n  apologise: {title: Xin lỗi | Apologise, needs: [reason, promised], at_most: 1, issues: apology}\n",
).Replace(permit)

// newClaimedCase returns a case of permitWithApology that Binh has claimed. An is her head.
func newClaimedCase(t *testing.T) (p *fixture, number string) {
	p = newFixtureWith(t, permitWithApology)
	number = p.fileCase("Trần Thị Nở")
	p.transition(number, "binh", "claim")
	return p, number
}

// say opens the form of event on the page of a case, and submits it with words as the reason.
func (act *fixture) say(officer, number, event, words string) {
	act.t.Helper()
	form := act.get(officer, "/cases/"+number+"?do="+event)
	act.expect(act.press(officer, form, number, event, url.Values{"value.reason": {words}}), http.StatusOK)
}

// note returns the section of the officer's English page of a case that contains marker.
func (act *fixture) note(officer, number, marker string) response {
	act.t.Helper()
	page := act.getInEnglish(officer, "/cases/"+number)
	for section := range strings.SplitSeq(page.text, "<section") {
		if section, _, _ = strings.Cut(section, "</section>"); strings.Contains(section, marker) {
			return response{page.ResponseRecorder, section}
		}
	}
	act.t.Fatalf("no section has %q:\n%s", marker, page.text)
	return response{}
}

// expectUnanswered checks the indicators of a case's findings that have no answer.
func (act *fixture) expectUnanswered(number string, want ...string) {
	act.t.Helper()
	detail, err := act.in("xa-a").Case(act.t.Context(), number)
	act.check(err)

	var got []string
	for _, f := range detail.Findings {
		if !f.IsAnswered {
			got = append(got, f.Indicator)
		}
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		act.t.Errorf("unanswered findings: got %v, want %v", got, want)
	}
}

const (
	overdueMessage = "Measured against each step's own limit"
	apologyMessage = "the applicant had no apology or new date"
)

func TestOneExplanationAnswersTheHeadAndTheFindingsThatItsFormShows(t *testing.T) {
	p, number := newClaimedCase(t)
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 9)))
	p.say("an", number, engine.AskExplanation, "Vì sao trễ?")

	p.expect(p.get("binh", "/"), http.StatusOK, `href="/cases/`+number+`#question">Giải trình</a>`)
	p.expectNone(p.get("binh", "/cases/"+number), engine.AnswerFinding)
	form := p.note("binh", number, `id="question"`)
	p.expect(form, http.StatusOK, "Vì sao trễ?", "Your explanation answers:", overdueMessage, apologyMessage)
	p.press("binh", form, number, engine.Explain, url.Values{"value.reason": {"Tôi đi tập huấn"}})
	p.expectUnanswered(number)

	review := p.note("an", number, engine.AcceptAnswer)
	p.expect(review, http.StatusOK, "Vì sao trễ?", "Tôi đi tập huấn", "Accepting it settles:", overdueMessage, apologyMessage)
	p.press("an", review, number, engine.AcceptAnswer, nil)
	page := p.getInEnglish("binh", "/cases/"+number)
	p.expect(page, http.StatusOK, "Accepted by Nguyễn Văn An.")
	p.expectNone(page, "Not yet explained", `id="question"`, engine.AnswerFinding)
}

// On Tuesday 17 the case has no finding. Binh sends the form that she opened then only on the 25th.
func TestExplanationDoesNotAnswerAFindingThatAroseAfterItsFormWasShown(t *testing.T) {
	p, number := newClaimedCase(t)
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 1)))
	p.say("an", number, engine.AskExplanation, "Đến đâu rồi?")
	form := p.note("binh", number, `id="question"`)
	p.expectNone(form, "Your explanation answers:")

	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 9)))
	p.press("binh", form, number, engine.Explain, url.Values{"value.reason": {"Đang xem"}})
	p.expectUnanswered(number, "missing-apology", "overdue")
	p.expectNone(p.note("an", number, engine.AcceptAnswer), "Accepting it settles:", overdueMessage)
}

func TestHeadWhoAcceptsTheAnswerToOneFindingSeesAndSettlesOnlyThatFinding(t *testing.T) {
	p, number := newClaimedCase(t)
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 9)))
	detail, err := p.in("xa-a").Case(t.Context(), number)
	p.check(err)
	for _, f := range detail.Findings {
		if f.Indicator == "overdue" {
			answer := engine.Command{Event: engine.AnswerFinding, Actor: "binh", Finding: f.ID}
			answer.Input = map[string]any{engine.KeyReason: "Sổ đang ở xưởng đóng"}
			_, err = p.in("xa-a").Do(t.Context(), number, answer)
			p.check(err)
		}
	}

	review := p.note("an", number, engine.AcceptAnswer)
	p.expect(review, http.StatusOK, overdueMessage)
	p.expectNone(review, apologyMessage)
	p.press("an", review, number, engine.AcceptAnswer, nil)
	p.expectUnanswered(number, "missing-apology")
}

func TestRequestForMoreDetailAppearsBesideTheFormOfAnExplanationThatWasGivenUnasked(t *testing.T) {
	p, number := newClaimedCase(t)
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 9)))
	p.expect(p.getInEnglish("binh", "/cases/"+number+"?do="+engine.AnswerFinding), http.StatusOK, "Your explanation answers:")
	p.say("binh", number, engine.AnswerFinding, "Tôi bận")
	p.say("an", number, engine.ReturnAnswer, "Bận việc gì?")

	form := p.note("binh", number, `id="question"`)
	p.expect(form, http.StatusOK, "Tôi bận", "Bận việc gì?", overdueMessage, "<textarea")
	p.press("binh", form, number, engine.Explain, url.Values{"value.reason": {"Tôi đi tập huấn"}})
	p.expectUnanswered(number)
	p.expect(p.note("an", number, engine.AcceptAnswer), http.StatusOK, "Bận việc gì?", "Tôi đi tập huấn")
}

func TestWarnedCaseGivesTheLastDayForAnApologyAndOffersItBesideTheMainAction(t *testing.T) {
	const lastDay = "If the result will be late, apologise to the applicant by 20/11/2026."
	p, number := newClaimedCase(t)
	visibleButtons := func() response {
		top := p.note("binh", number, `id="do"`)
		top.text, _, _ = strings.Cut(top.text, `<details class="menu">`)
		return top
	}

	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 3)))
	p.expectNone(visibleButtons(), lastDay, "?do=apologise")

	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 4)))
	p.expect(visibleButtons(), http.StatusOK, lastDay, `<button class="act">Submit</button>`,
		`<a class="act quiet" href="/cases/`+number+`?do=apologise#do">`)
	p.expect(p.getInEnglish("binh", "/cases/"+number+"?history"), http.StatusOK, "apologise by 20/11/2026")

	apology := url.Values{"value.reason": {"Chờ đo đạc"}, "value.promised": {"2026-11-30"}}
	p.press("binh", p.get("binh", "/cases/"+number+"?do=apologise"), number, "apologise", apology)
	p.expectNone(visibleButtons(), lastDay)
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 9)))
	p.expectUnanswered(number, "overdue")
}
