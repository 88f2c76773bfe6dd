package engine_test

import (
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// Whoever gets a case that is late is shown so in every document, with the place of the delay.
func TestLatenessIsPutWhereItArose(t *testing.T) {
	c := virtualCity(t)
	id := c.open("").Case
	c.do(id, engine.Claim, "binh", monday)
	late := monday.AddDate(0, 0, 9)
	must(t, c.Advance(t.Context(), late))
	if doc := c.caseOf("ward", id); !doc.IsHolderLate() || doc.Inherited != nil {
		t.Fatalf("the delay is the holder's own: %+v", doc.Inherited)
	}

	result, err := c.Do(t.Context(), id, engine.Command{Event: "pass", Actor: "binh", At: late})
	must(t, err)
	answer, err := c.Describe(t.Context(), result)
	must(t, err)
	list, err := c.Cases(t.Context(), engine.Query{Overdue: true})
	must(t, err)
	mine, err := c.Cases(t.Context(), engine.Query{Mine: "chi"})
	must(t, err)
	city, err := report.For(c.Client).Overview(t.Context(), report.OverviewQuery{})
	must(t, err)
	detail := c.caseOf("ward", id)
	want := "received " + view.FormatTime(late, detail.Zone) + ", already late at Desk (binh)"
	for _, doc := range []any{answer, list, mine, city, detail} {
		if text, _ := render.TextOf(doc, i18n.EN); !strings.Contains(text, want) {
			t.Errorf("%T does not say %q:\n%s", doc, want, text)
		}
	}
	if x := detail.Inherited; detail.IsHolderLate() || x.Unit != "desk" || !x.Received.Equal(late) {
		t.Errorf("%+v", x)
	}
	report, err := report.For(c.Client).Report(t.Context(), view.ReportQuery{Top: 3})
	must(t, err)
	if text := render.Text(report, i18n.EN); !strings.Contains(text, "1 of 1 received already late; the delay arose at Desk") {
		t.Errorf("the report does not say where:\n%s", text)
	}
	_, err = c.Do(t.Context(), id, engine.Command{Event: engine.AnswerFinding, Actor: "chi", Values: map[string]string{engine.Reason: "x"}})
	if err == nil || mine.Cases[0].Asked {
		t.Error("the later holder answers for the delay")
	}

	must(t, c.Advance(t.Context(), late.AddDate(0, 0, 2)))
	if doc := c.caseOf("ward", id); !doc.IsHolderLate() || doc.Inherited == nil || doc.Inherited.Unit != "desk" {
		t.Errorf("the later holder has overrun their own step too: %+v", doc.Inherited)
	}
}

func TestWhoInheritsLateness(t *testing.T) {
	type step struct {
		day                   int
		event, actor, officer string
	}
	for name, x := range map[string]struct {
		steps []step
		day   int    // on which the case is looked at
		want  string // the end of the message; "" if the lateness is the holder's own
	}{
		"assigned in a late step":      {[]step{{0, engine.Claim, "binh", ""}, {3, engine.Assign, "an", "an"}}, 3, "already late at Desk (binh)"},
		"assigned from the pool, late": {[]step{{3, engine.Assign, "an", "binh"}}, 3, "already late at Desk"},
		"assigned at once":             {[]step{{0, engine.Assign, "an", "binh"}}, 3, ""},
		"claimed late":                 {[]step{{3, engine.Claim, "binh", ""}}, 3, ""},
		"passed on just in time":       {[]step{{7, "pass", "an", ""}}, 8, "after a delay at Desk"},
		"back where it became late":    {[]step{{9, "pass", "an", ""}, {9, "back", "chi", ""}}, 9, ""},
		"later than the unit before":   {[]step{{2, "pass", "an", ""}}, 9, ""},
	} {
		t.Run(name, func(t *testing.T) {
			c := virtualCity(t)
			id := c.open("").Case
			for _, s := range x.steps {
				cmd := engine.Command{Event: s.event, Actor: s.actor, Officer: s.officer, At: monday.AddDate(0, 0, s.day).Add(time.Hour)}
				if s.event == "back" || s.event == engine.Assign {
					cmd.Values = map[string]string{engine.Reason: "x"}
				}
				_, err := c.Do(t.Context(), id, cmd)
				must(t, err)
			}
			must(t, c.Advance(t.Context(), monday.AddDate(0, 0, x.day).Add(time.Hour)))
			doc := c.caseOf("ward", id)
			if got := deref(doc.Inherited).Message; !doc.Overdue || !strings.HasSuffix(got, x.want) || (got == "") != (x.want == "") {
				t.Errorf("overdue %v, %q, want %q", doc.Overdue, got, x.want)
			}
		})
	}
}
