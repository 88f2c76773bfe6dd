package httpapi_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/report"
)

func TestOverviewOfAnEarlierTimeListsTheChangesAndALaterTimeIsRefused(t *testing.T) {
	w := newFixture(t)
	now, err := w.Now(t.Context())
	check(t, err)
	asOf := func(at time.Time) string { return "/api/v1/overview?at=" + at.UTC().Format(time.RFC3339) }
	check(t, w.Advance(t.Context(), now.Add(10*time.Minute)))
	number := w.open(t).Number

	var then report.City
	w.send(t, "xa-a/dung", http.MethodGet, asOf(now.Add(time.Minute)), "").expect(http.StatusOK, &then)
	if then.Changes == nil || len(then.Changes.Cases) != 1 {
		t.Fatalf("the changes are %+v, want the new case", then.Changes)
	}
	if got := then.Changes.Cases[0]; got.Number != number || got.Before.Received || !got.Now.Received {
		t.Errorf("the change is %+v", got)
	}

	w.send(t, "xa-a/dung", http.MethodGet, asOf(now.Add(time.Hour)), "").expect(http.StatusUnprocessableEntity)
}
