package httpapi_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/view"
)

func TestBooleanFiltersAcceptOnlyTrue(t *testing.T) {
	w := newFixture(t)
	for path, methods := range readDescription(t).Paths {
		if methods["get"] == nil {
			continue
		}
		for _, p := range methods["get"].Parameters {
			notFilters := []string{"applicants", "data", "details", "total"}
			if p.Schema.Type != "boolean" || slices.Contains(notFilters, p.Name) {
				continue
			}
			if !slices.Equal(p.Schema.Enum, []any{true}) || !strings.Contains(p.Description, "false is refused") {
				t.Errorf("%s?%s allows %v, and is described as %q", path, p.Name, p.Schema.Enum, p.Description)
			}
			for _, value := range []string{"=false", "=0", "=", ""} {
				w.wantAdvice(t, path+"?"+p.Name+value, "the filter "+p.Name+" can only be true")
			}
		}
	}
	w.wantAdvice(t, "/cases?open=false", "use ended=true")
	w.wantAdvice(t, "/cases?result_overdue=false", "leave it out")
}

func TestOverdueFilterMustSayWhichDeadlineItMeans(t *testing.T) {
	w := newFixture(t)
	w.wantAdvice(t, "/cases?overdue=true", "unknown field or parameter")

	w.open(t)
	check(t, w.Advance(t.Context(), monday.AddDate(0, 0, 7))) // the first step has two working days
	w.tokens["xa-a/an"] = w.newToken(t, "xa-a", "an", time.Hour).Secret
	w.open(t)

	var list struct{ Cases []map[string]any }
	w.send(t, "xa-a/an", http.MethodGet, "/api/v1/cases?any_overdue=true", "").expect(http.StatusOK, &list)
	if len(list.Cases) != 1 {
		t.Fatalf("got %d cases, want only the late one", len(list.Cases))
	}
	row := list.Cases[0]
	if row["any_overdue"] != true || row["earliest_due_of"] != view.StepTimer || row["earliest_due"] == nil {
		t.Errorf("the late case is %v", row)
	}
}

// wantAdvice checks that a query is refused with a detail that contains advice.
func (w *fixture) wantAdvice(t *testing.T, path, advice string) {
	t.Helper()
	var problem struct{ Detail string }
	w.send(t, "xa-a/an", http.MethodGet, "/api/v1"+path, "").expect(http.StatusUnprocessableEntity, &problem)
	if !strings.Contains(problem.Detail, advice) {
		t.Errorf("%s is refused with %q, want %q", path, problem.Detail, advice)
	}
}

func TestQueryThatCannotBeDecodedIsRefused(t *testing.T) {
	w := newFixture(t)
	for _, query := range []string{"value=shop%3DJuice+100%", "procedure=permit;state=sign", "%zz=1"} {
		w.wantAdvice(t, "/cases?"+query, "the query cannot be decoded")
	}
}
