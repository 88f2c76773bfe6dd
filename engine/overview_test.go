package engine_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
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

func overviewOf(t *testing.T, client *engine.Client) view.City {
	t.Helper()
	doc, err := client.Overview(t.Context())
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
	got.Working, got.Waiting, got.Suspended = nil, nil, nil
	want := view.DistrictCount{
		Cases: listed(engine.Query{Own: true}), Open: listed(engine.Query{Own: true, Open: true}),
		Overdue: listed(engine.Query{Overdue: true}), Circulating: listed(engine.Query{Circulating: true}),
		Done: listed(engine.Query{Outcome: "done"}), Withdrawn: listed(engine.Query{Outcome: "withdrawn"}), Other: listed(engine.Query{Outcome: "lapsed"}),
	}
	report, err := client.Report(t.Context(), view.ReportQuery{})
	must(t, err)
	due := report.Districts[0].Cases.Due
	want.Settled, want.OnTime = due.Early+due.InTime+due.Late, due.Early+due.InTime
	if got != want || doc.Cases != want.Cases || doc.Behind != 0 || listed(engine.Query{Settled: true}) != want.Settled {
		t.Errorf("%s: %d cases, %d entries behind\n got %+v\nwant %+v", when, doc.Cases, doc.Behind, got, want)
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
	must(t, c.Settle(t.Context()))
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
	must(t, c.Settle(t.Context()))
	checkFigures(t, "settled again", an)
	if then := checkFigures(t, "in the past", an.At(monday.Add(2*time.Hour))); then != first {
		t.Errorf("in the past %+v, at the time %+v", then, first)
	}
	_, err := c.Watch(t.Context(), "", officialLists())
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
		hasCases := doc.Cases+doc.Entries+len(doc.Circulating)+len(doc.Early)+len(doc.Pairs)+len(doc.Procedures) > 0
		if !slices.Equal(districts, x.want) || !slices.Equal(doc.Compared, x.want) || hasCases != slices.Contains(x.want, "ward") {
			t.Errorf("want %v, got %+v", x.want, doc)
		}
		if text, err := json.Marshal(doc); err != nil || strings.Contains(string(text), "Trần Thị B") || strings.Contains(string(text), "a secret") {
			t.Errorf("personal values, or %v: %s", err, text)
		}
	}
	for _, client := range []*engine.Client{c.as("ward", "gam"), c.as("ward", "gam").Within(""), c.as("province", "khoa").Within("ward")} {
		if _, err := client.Overview(t.Context()); !errors.Is(err, engine.ErrDenied) {
			t.Errorf("overview: %v", err)
		}
		if _, err := client.Cases(t.Context(), engine.Query{Between: [2]string{"desk", "office"}}); !errors.Is(err, engine.ErrDenied) {
			t.Errorf("between: %v", err)
		}
	}
	if _, err := c.As(engine.Identity{}).Overview(t.Context()); !errors.Is(err, engine.ErrUnauthenticated) {
		t.Errorf("nobody: %v", err)
	}
}

func TestOverviewSinglesOutCases(t *testing.T) {
	c := overviewCity(t)
	an := c.as("ward", "an")
	overviewOf(t, an) // what this caches must not outlast the cases that follow at the same instant
	ids := c.fillForOverview()
	doc := overviewOf(t, an)
	if len(doc.Circulating) != 1 || doc.Circulating[0].ID != ids.circling || !slices.Equal(doc.Circulating[0].Units, []string{"Desk", "Office"}) {
		t.Errorf("circulating: %+v", doc.Circulating)
	}
	if len(doc.Early) != 1 || doc.Early[0].ID != ids.early || !doc.Early[0].Settled.Equal(monday.Add(2*time.Hour)) {
		t.Errorf("early: %+v", doc.Early)
	}
	pair := view.UnitPair{District: "ward", Units: [2]string{"desk", "office"}, Titles: [2]string{"Desk", "Office"}, Handovers: 8, Detours: 3}
	if !slices.Equal(doc.Pairs, []view.UnitPair{pair}) {
		t.Errorf("pairs: %+v", doc.Pairs)
	}
	if found := c.cases("ward", engine.Query{Between: [2]string{"office", "desk"}}); len(found) != 2 ||
		slices.ContainsFunc(found, func(l view.ListedCase) bool { return l.ID != ids.early && l.ID != ids.circling }) {
		t.Errorf("between: %+v", found)
	}
	if p := doc.Procedures; len(p) != 1 || p[0].Title != "Permit" || p[0].Districts[0].OnTime != 1 || p[0].Districts[0].Margins[0] < 0.9 {
		t.Errorf("procedures: %+v", p)
	}

	// The past neither uses what was cached for the present, nor replaces it.
	if then := overviewOf(t, an.At(monday.Add(2*time.Hour-time.Second))); len(then.Early) != 0 || len(then.Circulating) != 1 {
		t.Errorf("a second before the result: %+v", then)
	}
	if again := overviewOf(t, an); !reflect.DeepEqual(again, doc) {
		t.Errorf("after a look at the past: %+v", again)
	}

	c.do(ids.circling, "pass", "an", monday.AddDate(0, 0, 1))
	must(t, c.Advance(t.Context(), monday.AddDate(0, 0, 8)))
	doc = overviewOf(t, an)
	if len(doc.Early) != 0 || len(doc.Circulating) != 0 || len(doc.Overdue) != 2 {
		t.Fatalf("after a week, the circulating case is among the overdue: %+v", doc)
	}
	if o := doc.Overdue[0]; o.ID != ids.idle || o.Limit != "visit" || !o.PassedAt.Equal(*o.StepDue) || o.LateMinutes <= doc.Overdue[1].LateMinutes {
		t.Errorf("overdue longest: %+v", o)
	}
}

func TestOnlyTheOperatorGetsACensus(t *testing.T) {
	c := overviewCity(t)
	ids := c.fillForOverview()
	c.do(ids.idle, "consult", "an", monday.Add(2*time.Hour))
	must(t, c.Settle(t.Context()))
	doc := overviewOf(t, c.Within(""))
	var states []string
	for _, s := range doc.States {
		states = append(states, fmt.Sprint(s.District, " ", s.State, " ", s.Cases))
	}
	if want := []string{"police asked 1", "ward ask 1", "ward check 1", "ward collect 1", "ward withdrawn 1"}; !slices.Equal(states, want) {
		t.Errorf("states: %q", states)
	}
	if sum := doc.Total(); deref(doc.Children) != 1 || deref(sum.Working) != 2 || deref(sum.Waiting) != 2 || sum.Open != 4 {
		t.Errorf("%d children, %+v", deref(doc.Children), sum)
	}
	if most := doc.Travelled; len(most) != 3 || most[0].ID != ids.circling || most[0].Handovers != 6 || most[0].Returns == 0 || most[1].ID != ids.early {
		t.Errorf("travelled: %+v", most)
	}
	doc = overviewOf(t, c.as("ward", "an"))
	if text := doc.Text("en"); doc.Children != nil || doc.States != nil || doc.Travelled != nil || !strings.Contains(text, "all  open  overdue") {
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
	must(t, c.Settle(t.Context()))
	late := opening("")
	late.At = monday.AddDate(0, 0, 3)
	_, err := c.OpenCase(t.Context(), late)
	must(t, err)

	counter := &journalCounter{Store: c.store}
	an := reopen(t, counter, nil).as("ward", "an")
	for _, most := range []int{160, 5} { // the second time, the recent cases are cached
		counter.journals = 0
		doc := overviewOf(t, an)
		if doc.Cases != cases || doc.Total().Overdue != cases || len(doc.Overdue) != 5 || doc.Behind != 1 || counter.journals > most {
			t.Errorf("%+v, %d listed as overdue, %d entries behind, %d journals read", doc.Total(), len(doc.Overdue), doc.Behind, counter.journals)
		}
		if text := doc.Text("en"); !strings.Contains(text, "Not counted yet: the latest 1 entry.") || !strings.Contains(text, "and 1095 more") {
			t.Error(text)
		}
	}
}
