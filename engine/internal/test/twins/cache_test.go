package twins

import (
	"encoding/json"
	"testing"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/test/generate"
	"github.com/motcua/motcua/engine/notification"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// A server that has been running gives the same lists and figures as a new one. No difference is intended; see law 5 of
// package engine.
func TestCache(t *testing.T) { law(cacheLaw).check(t) }

func cacheLaw(r *rapid.T, isPlanted bool) string {
	question := rapid.SampledFrom(questions).Draw(r, "question")
	w := newWorld(r, nil)
	application := w.application()
	if w.openingForm.Field("phone") != nil {
		application = with(application, "phone", "0900000001")
	}
	number := w.open(east, application)
	running := w.Engine
	if rapid.Bool().Draw(r, "another server") {
		running = w.newEngine()
	}
	first := question.ask(w, running, number)

	for range rapid.IntRange(1, 4).Draw(r, "rounds") {
		question.ask(w, running, number)
		w.step(number)
		w.step(number)
	}

	got := question.ask(w, running, number)
	if isPlanted { // the bug is a cache that is never refreshed
		got = first
	}
	return differences(facts{question.name: question.ask(w, w.newEngine(), number)}, facts{question.name: got})
}

// question is something that a server is asked, by the head of the ward or by one of its officers.
type question struct {
	name string
	ask  func(w *world, server *engine.Engine, number string) string
}

var questions = []question{
	{"the case", func(w *world, server *engine.Engine, number string) string {
		return asJSON(w)(server.Operator().Case(w.r.Context(), number))
	}},
	{"the work lists", func(w *world, server *engine.Engine, _ string) (lists string) {
		for _, officer := range []string{"an", "binh", "chi"} {
			client := server.As(view.Identity{District: east, Officer: officer})
			lists += asJSON(w)(client.Cases(w.r.Context(), view.Query{Mine: officer, Worklist: true, Details: true}))
		}
		return lists
	}},
	{"the late cases", func(w *world, server *engine.Engine, _ string) (lists string) {
		for _, query := range []view.Query{{AnyOverdue: true}, {ResultOverdue: true}, {Report: view.ReportFilter{StepLate: true}}} {
			query.Total = true
			lists += asJSON(w)(head(server).Cases(w.r.Context(), query))
		}
		return lists
	}},
	{"the overview", func(w *world, server *engine.Engine, _ string) string {
		return asJSON(w)(report.For(head(server)).Overview(w.r.Context(), report.OverviewQuery{Urgent: true, Findings: true}))
	}},
	{"the head's units", func(w *world, server *engine.Engine, _ string) string {
		doc, err := report.For(head(server)).Overview(w.r.Context(), report.OverviewQuery{OnlyUnits: true})
		return asJSON(w)([]any{doc.Units, doc.UnitTotals}, err)
	}},
	{"whom to ring", func(w *world, server *engine.Engine, _ string) string {
		desk := server.As(view.Identity{District: east, Officer: "an"})
		return asJSON(w)(notification.For(desk).Calls(w.r.Context()))
	}},
	{"the report", func(w *world, server *engine.Engine, _ string) string {
		return asJSON(w)(report.For(head(server)).Report(w.r.Context(), report.ReportQuery{All: true}))
	}},
	{"the procedure's map", func(w *world, server *engine.Engine, _ string) string {
		return asJSON(w)(report.For(head(server)).Procedure(w.r.Context(), generate.Name, ""))
	}},
}

func head(server *engine.Engine) *engine.Client {
	return server.As(view.Identity{District: east, Officer: "chi"})
}

// asJSON returns a function that encodes the results of a query.
func asJSON(w *world) func(answer any, err error) string {
	return func(answer any, err error) string {
		w.must(err)
		text, err := json.Marshal(answer)
		w.must(err)
		return string(text)
	}
}
