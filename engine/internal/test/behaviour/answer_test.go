package behaviour

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// An officer who may answer a finding is offered the answer as an option, with a complete form. Other officers see the
// finding once it is answered, or after three working days.
func TestOptionToExplainDelayFindingIsOfferedOnlyToResponsibleOfficers(t *testing.T) {
	c := VirtualCity(t)
	id := c.Open("").Case
	c.MustDo(id, engine.Remind, "an", Monday) // two working days without action then make the case idle
	friday := Monday.AddDate(0, 0, 4)         // the step ran out on Tuesday morning
	if err := c.Advance(t.Context(), friday); err != nil {
		t.Fatal(err)
	}
	ask := func(actor string) *view.Option {
		t.Helper()
		doc, err := c.Options(t.Context(), id, engine.Command{Actor: actor})
		if err != nil {
			t.Fatal(err)
		}
		if i := slices.IndexFunc(doc.Options, func(n view.Option) bool { return n.Event == engine.AnswerFinding }); i >= 0 {
			return &doc.Options[i]
		}
		return nil
	}
	if n := ask("chi"); n != nil {
		t.Errorf("another unit is asked: %+v", n)
	}
	mine := func(actor string) (why view.WorkReason, asked bool) {
		t.Helper()
		work, err := c.Cases(t.Context(), view.Query{Mine: actor})
		if err != nil || len(work.Cases) > 1 {
			t.Fatalf("Cases of %s = %+v, %v; want at most one", actor, work, err)
		}
		for _, v := range work.Cases {
			return *v.Why, v.Asked
		}
		return "", false
	}
	if why, asked := mine("an"); why != view.WhyUnclaimed || asked {
		t.Errorf("%s, asked %v", why, asked)
	}
	c.MustDo(id, "withdraw", "an", friday)
	if why, asked := mine("an"); why != "" || asked {
		t.Errorf("once the case has ended: %s, asked %v", why, asked)
	}
	answered := 0
	for n := ask("an"); n != nil; n = ask("an") {
		cmd := engine.Command{Actor: "an", Event: n.Event, Input: map[string]any{}}
		for _, f := range n.Form {
			switch f.Name {
			case engine.KeyReason:
				cmd.Input[f.Name] = "the scanner was broken"
			default:
				t.Fatalf("%+v is asked for", f)
			}
		}
		if _, err := c.Do(t.Context(), id, cmd); n.Refusal != nil || err != nil {
			t.Fatalf("Do of the option %+v = %v, want it offered and accepted", n, err)
		}
		answered++
	}
	found := c.CaseOf("ward", id).Findings
	if answered != 1 || len(found) != 1 || slices.ContainsFunc(found, func(f view.Finding) bool { return len(f.Answers) != 1 }) {
		t.Fatalf("%d answers to %+v", answered, found)
	}
	isReady := func(at time.Time) bool {
		t.Helper()
		findings := c.AsOf(at).WardReport(report.ReportQuery{}).Findings
		i := slices.IndexFunc(findings, func(f report.CaseFinding) bool { return f.ID == found[0].ID })
		if i < 0 {
			t.Fatalf("as of %s: %+v", at, findings)
		}
		return findings[i].Ready
	}
	if !isReady(friday) {
		t.Error("answered, and still hidden")
	}
	if isReady(friday.Add(-time.Second)) {
		t.Errorf("shown without an answer, since %v", found[0].Since)
	}
	if c.Entries("ward", id)[len(c.Entries("ward", id))-1].Kind != journal.Answered {
		t.Error("the answer is not the last entry")
	}
	var refused *errs.RefusedError
	_, err := c.Do(t.Context(), id, engine.Command{Actor: "an", Event: engine.AnswerFinding, Finding: "idle:99", Input: map[string]any{"reason": "x"}})
	if !errors.As(err, &refused) || refused.Detail.Code != casefile.CodeNoFinding {
		t.Errorf("an answer to nothing: %v", err)
	}
}

func TestReportMarksUnansweredDelayFindingReadyToShowAfterThreeWorkingDays(t *testing.T) {
	c := VirtualCity(t)
	c.Open("")
	Must(t, c.Advance(t.Context(), Monday.AddDate(0, 0, 20)))
	first := c.WardReport(report.ReportQuery{}).Findings[0]
	for days, want := range map[int]bool{2: false, 7: true} {
		if f := c.AsOf(first.Since.AddDate(0, 0, days)).WardReport(report.ReportQuery{}).Findings[0]; !f.Since.Equal(first.Since) || f.Ready != want {
			t.Errorf("after %d days: %+v", days, f)
		}
	}
}

// One delay gives one finding group, which needs only one answer. A later finding, or one about somebody else, needs a
// new answer.
func TestFindingsAboutSameDelayAreGroupedAndNeedOnlyOneExplanation(t *testing.T) {
	c := VirtualCity(t)
	id := c.Open("").Case
	c.MustDo(id, engine.Remind, "an", Monday) // two working days without action then make the case idle
	friday := Monday.AddDate(0, 0, 4)
	Must(t, c.Advance(t.Context(), friday))
	answer := func(actor string) error {
		_, err := c.Do(t.Context(), id, engine.Command{Actor: actor, Event: engine.AnswerFinding, Input: map[string]any{"reason": "x"}})
		return err
	}
	doc := c.CaseOf("ward", id)
	if item := doc.FindingGroup; len(doc.Findings) != 1 || len(item.Findings) != 1 || len(item.Further) > 0 {
		t.Fatalf("%+v of %+v", item, doc.Findings)
	}
	report, err := report.For(c.Client).Report(t.Context(), report.ReportQuery{All: true, Top: 9})
	Must(t, err)
	for _, text := range []string{render.Text(doc, i18n.EN), render.Text(report, i18n.EN)} {
		if strings.Count(text, "not yet explained by") != 1 {
			t.Errorf("not asked once:\n%s", text)
		}
	}
	Must(t, answer("an"))
	if item := c.CaseOf("ward", id).FindingGroup; len(item.Asked) > 0 || len(item.Answers) != 1 {
		t.Errorf("answered: %+v", item)
	}

	c.MustDo(id, "pass", "an", friday)
	Must(t, c.Advance(t.Context(), friday.AddDate(0, 0, 21)))
	if item := c.CaseOf("ward", id).FindingGroup; len(item.Asked) == 0 || len(item.Answers) != 1 {
		t.Errorf("late at the next unit too: %+v", item)
	}
	Must(t, answer("chi"))
	for _, f := range c.CaseOf("ward", id).Findings {
		for _, e := range f.Answers {
			if isTheirs := f.Parties[0].Unit == "office"; isTheirs != (e.At.After(friday)) {
				t.Errorf("%s about %v is answered by %s", f.ID, f.Parties, e.By)
			}
		}
	}
}
