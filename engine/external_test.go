package engine_test

import (
	"errors"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/external"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/view"
)

// officialLists returns the lists of Monday to Wednesday.
func officialLists() []externallist.List {
	first := calendar.DateOf(2026, time.March, 2)
	at := func(day int, clock int) externallist.Moment {
		return externallist.Moment{Date: first + calendar.Date(day), Clock: clock}
	}
	d := func(code, unit, status string, due externallist.Moment) externallist.Case {
		return externallist.Case{Code: code, Unit: unit, Officer: "Lan", Status: status, Condition: externallist.ConditionOf(status, externallist.Moment{}), Due: due, Received: at(-3, 9*60)}
	}
	const work, attachments, done = "Đang xử lý", "Yêu cầu bổ sung", "Đã trả kết quả"
	return []externallist.List{
		{Day: first, File: "a/1.csv", Cases: []externallist.Case{
			d("000.00.19.H47-260227-0001", "Kinh tế", work, at(1, 0)), d("H47.2-260227-0002", "Một cửa", work, at(1, 0)), d("H47.2-260227-0003", "Một cửa", work, at(9, 0))}},
		{Day: first + 1, File: "a/2.csv", Cases: []externallist.Case{
			d("000.00.19.H47-260227-0001", "Một cửa", work, at(1, 0)), d("H47.2-260227-0002", "Một cửa", attachments, at(1, 0)), d("H47.2-260227-0003", "Một cửa", done, at(9, 0))}},
		{Day: first + 2, File: "a/3.csv", Cases: []externallist.Case{
			d("000.00.19.H47-260227-0001", "Kinh tế", work, at(1, 0)), d("H47.2-260227-0003", "Một cửa", done, at(9, 0)), d("H47.2-260303-0004", "Kinh tế", work, at(3, 10*60))}},
	}
}

// listedCodes are the dossiers of officialLists.
var listedCodes = []string{"000.00.19.H47-260227-0001", "H47.2-260227-0002", "H47.2-260227-0003", "H47.2-260303-0004"}

// listed returns the watched dossiers of the ward, each with its rows and findings.
func (c *city) externalCases() (all []view.CaseDetail) {
	c.t.Helper()
	for _, v := range c.cases("ward", engine.Query{External: true}) {
		all = append(all, c.caseOf("ward", v.ID))
	}
	return all
}

func TestExternalExternalCasesStandBesideOurCases(t *testing.T) {
	c := virtualCity(t)
	own := c.open("").Case
	c.do(own, "pass", "an", monday.Add(time.Hour))
	if _, err := external.For(c.Client).Load(t.Context(), "", officialLists()); err != nil {
		t.Fatal(err)
	}
	first, gone, done, last := listedCodes[0], listedCodes[1], listedCodes[2], listedCodes[3]
	if got := c.listed(engine.Query{Procedure: "permit"}); len(got) != 1 || got[0] != own {
		t.Errorf("ours: %v", got)
	}

	v := c.caseOf("ward", last)
	if v.External.System != "H47" || deref(v.Holder.Officer) != "Lan" || !v.Due.Equal(time.Date(2026, 3, 5, 3, 0, 0, 0, time.UTC)) || v.AgeDays != 5 {
		t.Errorf("%+v", v)
	}
	if district, err := c.Operator().Resolve(t.Context(), engine.NounDistrict, engine.Scope{Case: last}, ""); district != "ward" || err != nil {
		t.Errorf("find: %q %v", district, err)
	}
	for _, id := range []string{"H47.2-260303-0009", "ward"} {
		if _, err := c.Case(t.Context(), id); !errors.Is(err, engine.ErrNotFound) {
			t.Errorf("%s: %v", id, err)
		}
	}
	cmd := engine.Command{Event: "pass", Actor: "an", At: monday.Add(2 * time.Hour)}
	if _, err := c.Do(t.Context(), last, cmd); refusal(err) != "watched" {
		t.Errorf("do: %v", err)
	}
	if _, err := c.Do(t.Context(), last, extension("visit", "1 hour")); refusal(err) != "watched" {
		t.Errorf("extend: %v", err)
	}

	// As of an earlier day, that day's list counts.
	must(t, c.Advance(t.Context(), monday.AddDate(0, 0, 3)))
	then := map[string]string{}
	for _, v := range c.asOf(time.Date(2026, 3, 3, 5, 0, 0, 0, time.UTC)).externalCases() {
		then[v.ID] = v.StateTitle + " " + deref(v.Outcome)
	}
	if diff := cmp.Diff(map[string]string{first: "Đang xử lý ", gone: "Yêu cầu bổ sung ", done: "Đã trả kết quả ended"}, then); diff != "" {
		t.Errorf("on Tuesday (-want +got):\n%s", diff)
	}
	c.checkAudit()
}

// Lists give the same result if they arrive late, repeatedly or one by one.
func TestTheOrderOfListsChangesNothing(t *testing.T) {
	whole := virtualCity(t)
	if _, err := external.For(whole.Client).Load(t.Context(), "", officialLists()); err != nil {
		t.Fatal(err)
	}
	want := whole.externalCases()
	for range 5 {
		c := virtualCity(t)
		lists := slices.Concat(officialLists(), officialLists())
		rand.Shuffle(len(lists), func(i, j int) { lists[i], lists[j] = lists[j], lists[i] })
		for chunk := range slices.Chunk(lists, 1+rand.IntN(len(lists))) {
			if _, err := external.For(c.Client).Load(t.Context(), "", chunk); err != nil {
				t.Fatal(err)
			}
		}
		if diff := cmp.Diff(want, c.externalCases(), cmpopts.IgnoreTypes(&calendar.Calendar{})); diff != "" || len(want) != 4 {
			t.Errorf("%d dossiers (-at once +in parts):\n%s", len(want), diff)
		}
	}
	if _, err := external.For(whole.Within("nowhere")).Load(t.Context(), "", officialLists()); !errors.Is(err, engine.ErrNotFound) {
		t.Errorf("no district: %v", err)
	}
}
