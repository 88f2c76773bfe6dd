package engine_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/external"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// overviewCity has the staffed ward, the province and the police. Its permit may be sent back often.
func overviewCity(t *testing.T) *city {
	c := openCity(t, engine.Config{
		Store: memory.New(memory.Config{Virtual: true}), Calendars: procedures.Calendar,
		Procedures: func(name string) ([]byte, error) {
			return []byte(strings.Replace(files[name], "at_most: 2", "at_most: 9", 1)), nil
		},
	})
	must(t, c.Advance(t.Context(), monday.Add(-time.Hour)))
	c.load(inspectorate)
	c.load(staffedWard)
	c.load(police)
	must(t, c.Advance(t.Context(), monday))
	return c
}

// overviewCases are the cases of fillForOverview.
type overviewCases struct{ early, circling, idle, withdrawn string }

// fillForOverview gives the ward one case of each kind within two hours of monday. It settles nothing.
func (c *city) fillForOverview() overviewCases {
	c.t.Helper()
	ids := overviewCases{c.open("").Case, c.open("").Case, c.open("").Case, c.open("").Case}
	c.do(ids.withdrawn, "withdraw", "applicant", monday)
	for i := range 3 {
		at := monday.Add(time.Duration(i) * time.Minute)
		c.do(ids.circling, "pass", "an", at)
		_, err := c.Do(c.t.Context(), ids.circling, engine.Command{Event: "back", Actor: "chi", At: at, Values: map[string]string{engine.Reason: "a secret"}})
		must(c.t, err)
	}
	c.do(ids.early, "pass", "an", monday.Add(time.Hour))
	c.do(ids.early, "sign", "chi", monday.Add(2*time.Hour))
	return ids
}

// overviewOf returns the overview of the year of monday.
func overviewOf(t *testing.T, client *engine.Client) view.City {
	t.Helper()
	doc, err := report.For(client).Overview(t.Context(), report.OverviewQuery{Period: "2026"})
	must(t, err)
	return doc
}

// checkFigures fails unless the figures of the ward are those of its lists and its report.
func checkFigures(t *testing.T, when string, client *engine.Client) view.DistrictCount {
	t.Helper()
	listed := func(q engine.Query) int {
		t.Helper()
		found, err := client.Cases(t.Context(), q)
		must(t, err)
		return len(found.Cases)
	}
	doc := overviewOf(t, client)
	got := doc.Total()
	want := view.DistrictCount{
		Cases: listed(engine.Query{Own: true}), Open: listed(engine.Query{Own: true, Open: true}),
		Overdue: listed(engine.Query{Overdue: true}), Circulating: listed(engine.Query{Circulating: true}),
		Done: listed(engine.Query{Outcome: "done"}), Withdrawn: listed(engine.Query{Outcome: "withdrawn"}), Other: listed(engine.Query{Outcome: "lapsed"}),
	}
	report, err := report.For(client).Report(t.Context(), view.ReportQuery{})
	must(t, err)
	due := report.Districts[0].Cases.Due
	want.Settled, want.OnTime = due.Early+due.InTime+due.Late, due.Early+due.InTime
	if got != want || doc.Cases != want.Cases || doc.Behind != 0 || listed(engine.Query{Settled: "2026"}) != want.Settled {
		t.Errorf("%s: %d cases, %d entries behind\n got %+v\nwant %+v", when, doc.Cases, doc.Behind, got, want)
	}
	results := func(q engine.Query) view.Punctuality {
		onTime, late := q, q
		onTime.OnTime, late.Late = true, true
		if listed(onTime)+listed(late) != listed(q) {
			t.Errorf("%s: %+v has cases that are neither on time nor late, or both", when, q)
		}
		return view.Punctuality{Settled: listed(q), OnTime: listed(onTime)}
	}
	var ofMonths, ofUnits view.Punctuality
	for _, m := range doc.Trend {
		if ofMonths = ofMonths.Plus(m.Punctuality); m.Punctuality != results(engine.Query{Settled: m.Month}) {
			t.Errorf("%s: %+v is not what its list has", when, m)
		}
	}
	for _, u := range doc.Units {
		if ofUnits = ofUnits.Plus(u.Punctuality); u.Punctuality != results(engine.Query{Settled: "2026", SettledBy: u.Unit}) {
			t.Errorf("%s: %+v is not what its list has", when, u)
		}
	}
	if ofMonths != want.Punctuality || ofUnits != want.Punctuality || doc.Loop != nil && doc.Loop.Cases != listed(engine.Query{Between: doc.Loop.Units}) {
		t.Errorf("%s: the months have %+v, the units %+v, and the loop %+v", when, ofMonths, ofUnits, doc.Loop)
	}
	return got
}

func TestOverviewAgreesWithListsAndReports(t *testing.T) {
	c := overviewCity(t)
	ids, an := c.fillForOverview(), c.as("ward", "an")
	first := checkFigures(t, "before any summary", an)
	if want := (view.DistrictCount{Cases: 4, Open: 3, Circulating: 1, Withdrawn: 1, Punctuality: view.Punctuality{Settled: 1, OnTime: 1}}); first != want {
		t.Errorf("got %+v, want %+v", first, want)
	}
	must(t, c.RunOnce(t.Context()))
	checkFigures(t, "up to date", an)
	c.do(ids.early, "give", "an", monday.Add(3*time.Hour))
	c.do(ids.idle, "pass", "an", monday.Add(3*time.Hour))
	c.do(ids.idle, "sign", "chi", monday.AddDate(0, 0, 8))
	if got := checkFigures(t, "behind", an); got.Settled != 2 || got.OnTime != 1 || got.Overdue != 1 {
		t.Errorf("after a late result: %+v", got)
	}
	must(t, c.store.Advance(t.Context(), monday.AddDate(0, 0, 30)))
	if got := checkFigures(t, "with timers that nobody has fired", an); got.Other != 1 {
		t.Errorf("the late result was never collected: %+v", got)
	}
	must(t, c.RunOnce(t.Context()))
	checkFigures(t, "settled again", an)
	if then := checkFigures(t, "in the past", an.At(monday.Add(2*time.Hour))); then != first {
		t.Errorf("in the past %+v, at the time %+v", then, first)
	}
	_, err := external.For(c.Client).Load(t.Context(), "", officialLists())
	must(t, err)
	if got := checkFigures(t, "with watched dossiers", an); got.Overdue < 2 {
		t.Errorf("no dossier is overdue: %+v", got)
	}
}

func TestOverviewShowsOnlyTheWardsThatTheCallerMayReportOn(t *testing.T) {
	c := overviewCity(t)
	c.fillForOverview()
	for _, x := range []struct {
		client *engine.Client
		want   []string
	}{
		{c.as("ward", "binh"), []string{"ward"}},
		{c.as("ward", "binh").Within(""), []string{"ward"}},
		{c.as("province", "khoa").Within(""), []string{"province"}},
		{c.as("province", "huong").Within(""), []string{"province", "ward"}},
		{c.as("province", "huong").Within("ward"), []string{"ward"}},
	} {
		doc := overviewOf(t, x.client)
		var districts []string
		for _, d := range doc.Districts {
			districts = append(districts, d.District)
		}
		hasCases := doc.Cases+doc.Entries+len(doc.Units)+len(doc.Praised)+doc.Trend[5].Settled > 0 || doc.Loop != nil
		if !slices.Equal(districts, x.want) || hasCases != slices.Contains(x.want, "ward") {
			t.Errorf("want %v, got %+v", x.want, doc)
		}
		if text, err := json.Marshal(doc); err != nil || strings.Contains(string(text), "Trần Thị B") || strings.Contains(string(text), "a secret") {
			t.Errorf("personal values, or %v: %s", err, text)
		}
	}
	for _, client := range []*engine.Client{c.as("ward", "gam"), c.as("ward", "gam").Within(""), c.as("province", "khoa").Within("ward")} {
		if _, err := report.For(client).Overview(t.Context(), report.OverviewQuery{}); !errors.Is(err, engine.ErrDenied) {
			t.Errorf("overview: %v", err)
		}
		if _, err := client.Cases(t.Context(), engine.Query{Between: [2]string{"desk", "office"}}); !errors.Is(err, engine.ErrDenied) {
			t.Errorf("between: %v", err)
		}
	}
	if _, err := report.For(c.As(engine.Identity{})).Overview(t.Context(), report.OverviewQuery{}); !errors.Is(err, engine.ErrUnauthenticated) {
		t.Errorf("nobody: %v", err)
	}
}

func TestOverviewFindsTheLoopAndTheOverdueCases(t *testing.T) {
	c := overviewCity(t)
	ids, an := c.fillForOverview(), c.as("ward", "an")
	want := view.Loop{District: "ward", Units: [2]string{"desk", "office"}, Titles: [2]string{"Desk", "Office"}, Cases: 1, Sent: 3, Returned: 3}
	doc := overviewOf(t, an)
	if want.DistrictTitle = doc.Districts[0].Title; deref(doc.Loop) != want { // the early case went there and back too, but in no loop
		t.Errorf("loop: %+v", doc.Loop)
	}
	if found := c.cases("ward", engine.Query{Between: [2]string{"office", "desk"}}); len(found) != 1 || found[0].ID != ids.circling {
		t.Errorf("between: %+v", found)
	}
	if found := c.cases("ward", engine.Query{Between: [2]string{"office", "other"}}); len(found) != 0 {
		t.Errorf("between other units: %+v", found)
	}
	c.do(ids.circling, "pass", "an", monday.AddDate(0, 0, 1))
	must(t, c.Advance(t.Context(), monday.AddDate(0, 0, 8)))
	if doc = overviewOf(t, an); len(doc.Overdue) != 2 {
		t.Fatalf("after a week: %+v", doc)
	}
	if o := doc.Overdue[0]; o.ID != ids.idle || o.Limit != "visit" || !o.PassedAt.Equal(*o.StepDue) || o.LateMinutes <= doc.Overdue[1].LateMinutes {
		t.Errorf("overdue longest: %+v", o)
	}
	c.do(ids.circling, "sign", "chi", monday.AddDate(0, 0, 8))
	c.do(ids.circling, "give", "an", monday.AddDate(0, 0, 8))
	if doc = overviewOf(t, an); doc.Loop != nil {
		t.Errorf("the case has ended, but not its loop: %+v", doc.Loop)
	}
}

// A result counts in the month in which it was settled, and a late one where the delay arose.
func TestOverviewCountsAResultWhereAndWhenItBelongs(t *testing.T) {
	c := overviewCity(t)
	quick, slow, slowest := c.open("").Case, c.open("").Case, c.open("").Case
	c.do(slowest, "pass", "an", monday.Add(time.Minute))
	c.do(quick, "pass", "an", monday.Add(time.Minute))
	c.do(quick, "sign", "chi", monday.Add(time.Hour))
	c.do(quick, "give", "an", monday.Add(5*time.Hour))
	c.do(slow, "pass", "an", monday.AddDate(0, 0, 7)) // the desk overran its step, but the time runs out at the office
	c.do(slow, "sign", "chi", monday.AddDate(0, 0, 8))
	c.do(slowest, "sign", "chi", monday.AddDate(0, 0, 30))
	must(t, c.RunOnce(t.Context()))
	an := c.as("ward", "an")
	for period, want := range map[view.Period]string{
		"2026-03": "[{desk Desk {1 0}} {office Office {1 1}}], praised [office], trend until {2026-03 {2 1}}",
		"":        "[{office Office {1 0}}], praised [], trend until {2026-04 {1 0}}",
		"2026-Q1": "[{desk Desk {1 0}} {office Office {1 1}}], praised [office], trend until {2026-03 {2 1}}",
		"2026":    "[{office Office {2 1}} {desk Desk {1 0}}], praised [office], trend until {2026-04 {1 0}}",
	} {
		doc, err := report.For(an).Overview(t.Context(), report.OverviewQuery{Period: period})
		must(t, err)
		if got := fmt.Sprintf("%v, praised %v, trend until %v", doc.Units, doc.Praised, doc.Trend[5]); got != want {
			t.Errorf("%q: %s", period, got)
		}
	}
	checkFigures(t, "over two months", an)
	for _, q := range []engine.Query{{Settled: "March"}, {Late: true}} {
		if _, err := an.Cases(t.Context(), q); !errors.Is(err, engine.ErrInvalid) {
			t.Errorf("%+v: %v", q, err)
		}
	}
}

func TestAnOverviewHasNoCensus(t *testing.T) {
	c := overviewCity(t)
	ids := c.fillForOverview()
	c.do(ids.idle, "consult", "an", monday.Add(2*time.Hour))
	must(t, c.RunOnce(t.Context()))
	doc := overviewOf(t, c.as("ward", "an"))
	if text := render.Text(doc, "en"); doc.Children != nil || doc.States != nil || doc.Travelled != nil || !strings.Contains(text, "Now: 0 cases overdue, 1 going in circles.") {
		t.Errorf("an officer gets %+v\n%s", doc, text)
	}
}

// journalCounter counts the journals that are read.
type journalCounter struct {
	store.Store
	journals int
}

func (s *journalCounter) Journal(ctx context.Context, district string, id uuid.UUID, after int64) iter.Seq2[store.Record, error] {
	s.journals++
	return s.Store.Journal(ctx, district, id, after)
}

// A long log is not read for its figures, even if they are behind. The overview then says so.
func TestOverviewOfALongLog(t *testing.T) {
	c := virtualCity(t)
	const cases = 1100
	for range cases {
		c.open("")
	}
	must(t, c.Advance(t.Context(), monday.AddDate(0, 0, 3)))
	must(t, c.RunOnce(t.Context()))
	late := opening("")
	late.At = monday.AddDate(0, 0, 3)
	_, err := c.OpenCase(t.Context(), late)
	must(t, err)

	counter := &journalCounter{Store: c.store}
	an := reopen(t, counter, nil).as("ward", "an")
	doc := overviewOf(t, an)
	if doc.Cases != cases || doc.Total().Overdue != cases || len(doc.Overdue) != 10 || doc.Behind != 1 || counter.journals > 10 {
		t.Errorf("%+v, %d listed as overdue, %d entries behind, %d journals read", doc.Total(), len(doc.Overdue), doc.Behind, counter.journals)
	}
	if text := render.Text(doc, "en"); !strings.Contains(text, "Not counted yet: the latest 1 entry.") || !strings.Contains(text, "and 1090 more") {
		t.Error(text)
	}
}
