package engine_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/casefile"
)

// An officer who must answer a finding sees that among their options, and its form is
// all they need. Others see the finding once it is answered, or after three working
// days.
func TestAQuestionFindsWhoCanAnswer(t *testing.T) {
	c := virtualCity(t)
	id := c.open("").Case
	friday := monday.AddDate(0, 0, 4) // the step ran out on Tuesday morning
	if err := c.Advance(t.Context(), friday); err != nil {
		t.Fatal(err)
	}
	ask := func(actor string) *engine.Option {
		t.Helper()
		options, err := c.Options(t.Context(), engine.Opening{Command: engine.Command{District: "ward", Case: id, Actor: actor}})
		if err != nil {
			t.Fatal(err)
		}
		if i := slices.IndexFunc(options, func(n engine.Option) bool { return n.Event == engine.AnswerFinding }); i >= 0 {
			return &options[i]
		}
		return nil
	}
	if n := ask("chi"); n != nil {
		t.Errorf("another unit is asked: %+v", n)
	}
	district, err := c.District(t.Context(), "ward")
	if err != nil {
		t.Fatal(err)
	}
	mine := func(actor string) (why engine.Why, asked bool) {
		t.Helper()
		work, err := c.Page(t.Context(), engine.Query{District: "ward", Mine: actor})
		if err != nil || len(work.Cases) > 1 {
			t.Fatalf("%+v, %v", work, err)
		}
		for _, v := range work.Cases {
			return v.Why, v.NeedsAnswer
		}
		return "", false
	}
	if why, asked := mine("an"); why != engine.WhyUnclaimed || !asked {
		t.Errorf("%s, asked %v", why, asked)
	}
	c.do(id, "withdraw", "an", friday)
	if why, asked := mine("an"); why != engine.WhyAsked || !asked {
		t.Errorf("once the case has ended: %s, asked %v", why, asked)
	}
	answered := 0
	for n := ask("an"); n != nil; n = ask("an") {
		cmd := engine.Command{District: "ward", Case: id, Actor: "an", Event: n.Event, Values: map[string]string{}}
		for _, f := range n.Fields {
			switch f.Kind {
			case casefile.FindingField:
				cmd.Finding = f.Choices[0].Value
			case casefile.ReasonField:
				cmd.Values[f.Name] = "the scanner was broken"
			default:
				t.Fatalf("%+v is asked for", f)
			}
		}
		if _, err := c.Do(t.Context(), cmd); n.Refusal != nil || err != nil {
			t.Fatalf("%+v: %v", n, err)
		}
		answered++
	}
	found, err := c.Findings(t.Context(), "ward", id)
	if err != nil || answered == 0 || answered != len(found) {
		t.Fatalf("%d of %d findings were answered: %v", answered, len(found), err)
	}
	if why, asked := mine("an"); why != "" || asked {
		t.Errorf("everything is answered: %s, asked %v", why, asked)
	}
	f := found[0]
	if !f.Ready(district.Calendar, f.Since) {
		t.Error("answered, and still hidden")
	}
	f.Answers = nil
	if f.Ready(district.Calendar, f.Since.AddDate(0, 0, 2)) || !f.Ready(district.Calendar, f.Since.AddDate(0, 0, 7)) {
		t.Errorf("since %v", f.Since)
	}
	if c.journal("ward", id)[len(c.journal("ward", id))-1].Kind != casefile.Answered {
		t.Error("the answer is not the last entry")
	}
	var refused *engine.RefusedError
	_, err = c.Do(t.Context(), engine.Command{District: "ward", Case: id, Actor: "an", Event: engine.AnswerFinding, Finding: "idle:99", Values: map[string]string{"reason": "x"}})
	if !errors.As(err, &refused) || refused.Refusal.Code != casefile.CodeNoFinding {
		t.Errorf("an answer to nothing: %v", err)
	}
}
