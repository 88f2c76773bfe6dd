package engine_test

import (
	"errors"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/watch"
)

// officialLists returns the lists of Monday to Wednesday.
func officialLists() []watch.List {
	first := calendar.DateOf(2026, time.March, 2)
	at := func(day int, clock int) watch.Moment {
		return watch.Moment{Date: first + calendar.Date(day), Clock: clock}
	}
	d := func(code, unit, status string, due watch.Moment) watch.Dossier {
		return watch.Dossier{Code: code, Unit: unit, Officer: "Lan", Status: status, Condition: watch.ConditionOf(status, watch.Moment{}), Due: due, Received: at(-3, 9*60)}
	}
	const work, papers, done = "Đang xử lý", "Yêu cầu bổ sung", "Đã trả kết quả"
	return []watch.List{
		{Day: first, File: "a/1.csv", Dossiers: []watch.Dossier{
			d("000.00.19.H47-260227-0001", "Kinh tế", work, at(1, 0)), d("H47.2-260227-0002", "Một cửa", work, at(1, 0)), d("H47.2-260227-0003", "Một cửa", work, at(9, 0))}},
		{Day: first + 1, File: "a/2.csv", Dossiers: []watch.Dossier{
			d("000.00.19.H47-260227-0001", "Một cửa", work, at(1, 0)), d("H47.2-260227-0002", "Một cửa", papers, at(1, 0)), d("H47.2-260227-0003", "Một cửa", done, at(9, 0))}},
		{Day: first + 2, File: "a/3.csv", Dossiers: []watch.Dossier{
			d("000.00.19.H47-260227-0001", "Kinh tế", work, at(1, 0)), d("H47.2-260227-0003", "Một cửa", done, at(9, 0)), d("H47.2-260303-0004", "Kinh tế", work, at(3, 10*60))}},
	}
}

func (c *city) watched(at time.Time) []engine.Case {
	c.t.Helper()
	all, err := c.WatchedCases(c.t.Context(), "ward", at)
	if err != nil {
		c.t.Fatal(err)
	}
	return all
}

func TestWatchedDossiersStandBesideOurCases(t *testing.T) {
	c := virtualCity(t)
	own := c.open("").Case
	c.do(own, "pass", "an", monday.Add(time.Hour))
	if err := c.Watch(t.Context(), "ward", "", officialLists()); err != nil {
		t.Fatal(err)
	}
	const first, gone, done, last = "000.00.19.H47-260227-0001", "H47.2-260227-0002", "H47.2-260227-0003", "H47.2-260303-0004"
	if got := c.listed(engine.Query{Procedure: "permit"}); len(got) != 1 || got[0] != own {
		t.Errorf("ours: %v", got)
	}

	v := c.caseOf("ward", last)
	if v.Watched.System != "H47" || v.Holder.Officer != "Lan" || !v.Due.Equal(time.Date(2026, 3, 5, 3, 0, 0, 0, time.UTC)) || v.Age != 5 {
		t.Errorf("%+v", v)
	}
	if district, err := c.DistrictOf(t.Context(), "", last); district != "ward" || err != nil {
		t.Errorf("find: %q %v", district, err)
	}
	for _, id := range []string{"H47.2-260303-0009", "ward"} {
		if _, err := c.Case(t.Context(), "ward", id); !errors.Is(err, engine.ErrNotFound) {
			t.Errorf("%s: %v", id, err)
		}
	}
	cmd := engine.Command{District: "ward", Case: last, Event: "pass", Actor: "an", At: monday.Add(2 * time.Hour)}
	if _, err := c.Do(t.Context(), cmd); refusal(err) != "watched" {
		t.Errorf("do: %v", err)
	}
	if _, err := c.Extend(t.Context(), cmd, "visit", ""); refusal(err) != "watched" {
		t.Errorf("extend: %v", err)
	}

	// As of an earlier day, that day's list counts.
	then := map[string]string{}
	for _, v := range c.watched(time.Date(2026, 3, 3, 5, 0, 0, 0, time.UTC)) {
		then[v.ID] = v.StateTitle.VI + " " + v.Outcome
	}
	if diff := cmp.Diff(map[string]string{first: "Đang xử lý ", gone: "Yêu cầu bổ sung ", done: "Đã trả kết quả ended"}, then); diff != "" {
		t.Errorf("on Tuesday (-want +got):\n%s", diff)
	}
	c.checkAudit()
}

// Lists give the same result if they arrive late, repeatedly or one by one.
func TestTheOrderOfListsChangesNothing(t *testing.T) {
	whole := virtualCity(t)
	if err := whole.Watch(t.Context(), "ward", "", officialLists()); err != nil {
		t.Fatal(err)
	}
	want := whole.watched(time.Time{})
	for range 5 {
		c := virtualCity(t)
		lists := slices.Concat(officialLists(), officialLists())
		rand.Shuffle(len(lists), func(i, j int) { lists[i], lists[j] = lists[j], lists[i] })
		for chunk := range slices.Chunk(lists, 1+rand.IntN(len(lists))) {
			if err := c.Watch(t.Context(), "ward", "", chunk); err != nil {
				t.Fatal(err)
			}
		}
		if diff := cmp.Diff(want, c.watched(time.Time{})); diff != "" || len(want) != 4 {
			t.Errorf("%d dossiers (-at once +in parts):\n%s", len(want), diff)
		}
	}
	if err := whole.Watch(t.Context(), "nowhere", "", officialLists()); !errors.Is(err, engine.ErrNotFound) {
		t.Errorf("no district: %v", err)
	}
}
