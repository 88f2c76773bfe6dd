package external_test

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
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/external"
	. "github.com/motcua/motcua/engine/internal/testcity"
	"github.com/motcua/motcua/engine/view"
)

// externalCases returns the external cases of the ward, each with its rows and findings.
func externalCases(c *City) (all []view.CaseDetail) {
	c.T.Helper()
	for _, v := range c.FindCases("ward", engine.Query{External: true}) {
		all = append(all, c.CaseOf("ward", v.ID))
	}
	return all
}

func TestExternalCasesStandBesideOurCases(t *testing.T) {
	c := VirtualCity(t)
	own := c.Open("").Case
	c.MustDo(own, "pass", "an", Monday.Add(time.Hour))
	if _, err := external.For(c.Client).Load(t.Context(), "", OfficialLists()); err != nil {
		t.Fatal(err)
	}
	first, gone, done, last := ListedCodes[0], ListedCodes[1], ListedCodes[2], ListedCodes[3]
	if got := c.CaseIDs(engine.Query{Procedure: "permit"}); len(got) != 1 || got[0] != own {
		t.Errorf("ours: %v", got)
	}

	v := c.CaseOf("ward", last)
	if v.External.System != "H47" || Deref(v.Holder.Officer) != "Lan" || !v.Due.Equal(time.Date(2026, 3, 5, 3, 0, 0, 0, time.UTC)) || v.AgeDays != 5 {
		t.Errorf("%+v", v)
	}
	if district, err := c.Operator().Resolve(t.Context(), errs.NounDistrict, engine.Scope{Case: last}, ""); district != "ward" || err != nil {
		t.Errorf("find: %q %v", district, err)
	}
	for _, id := range []string{"H47.2-260303-0009", "ward"} {
		if _, err := c.Case(t.Context(), id); !errors.Is(err, engine.ErrNotFound) {
			t.Errorf("%s: %v", id, err)
		}
	}
	cmd := engine.Command{Event: "pass", Actor: "an", At: Monday.Add(2 * time.Hour)}
	if _, err := c.Do(t.Context(), last, cmd); RefusalCode(err) != "external" {
		t.Errorf("do: %v", err)
	}
	if _, err := c.Do(t.Context(), last, Extension("visit", "1 hour")); RefusalCode(err) != "external" {
		t.Errorf("extend: %v", err)
	}

	// As of an earlier day, that day's list counts.
	Must(t, c.Advance(t.Context(), Monday.AddDate(0, 0, 3)))
	then := map[string]string{}
	for _, v := range externalCases(c.AsOf(time.Date(2026, 3, 3, 5, 0, 0, 0, time.UTC))) {
		then[v.ID] = v.StateTitle + " " + Deref(v.Outcome)
	}
	if diff := cmp.Diff(map[string]string{first: "Đang xử lý ", gone: "Yêu cầu bổ sung ", done: "Đã trả kết quả ended"}, then); diff != "" {
		t.Errorf("on Tuesday (-want +got):\n%s", diff)
	}
	c.CheckAudit()
}

// Lists give the same result if they arrive late, repeatedly or one by one.
func TestTheOrderOfListsChangesNothing(t *testing.T) {
	whole := VirtualCity(t)
	if _, err := external.For(whole.Client).Load(t.Context(), "", OfficialLists()); err != nil {
		t.Fatal(err)
	}
	want := externalCases(whole)
	random := rand.New(rand.NewPCG(1, 2))
	for range 5 {
		c := VirtualCity(t)
		lists := slices.Concat(OfficialLists(), OfficialLists())
		random.Shuffle(len(lists), func(i, j int) { lists[i], lists[j] = lists[j], lists[i] })
		for chunk := range slices.Chunk(lists, 1+random.IntN(len(lists))) {
			if _, err := external.For(c.Client).Load(t.Context(), "", chunk); err != nil {
				t.Fatal(err)
			}
		}
		if diff := cmp.Diff(want, externalCases(c), cmpopts.IgnoreTypes(&calendar.Calendar{})); diff != "" || len(want) != 4 {
			t.Errorf("%d external cases (-at once +in parts):\n%s", len(want), diff)
		}
	}
	if _, err := external.For(whole.Within("nowhere")).Load(t.Context(), "", OfficialLists()); !errors.Is(err, engine.ErrNotFound) {
		t.Errorf("no district: %v", err)
	}
}
