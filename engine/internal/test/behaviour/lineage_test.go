package behaviour

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// tornStore is a store in which appending to a configuration log fails after a number of calls.
type tornStore struct {
	store.Store
	left int
}

func (s *tornStore) Append(
	ctx context.Context, district string, expect int64, records []store.ConfigLogRecord, items ...store.Item,
) error {
	if s.left--; s.left < 0 {
		return store.ErrUnavailable
	}
	return s.Store.Append(ctx, district, expect, records, items...)
}

func TestInterruptedMergerIsCompletedByNextLoad(t *testing.T) {
	c := VirtualCity(t)
	id := c.Open("").Case
	broken := AnotherNode(t, &tornStore{Store: c.Store, left: 1}, nil)
	if _, err := broken.TryLoad(MergedWard, admin.LoadOptions{}); !errors.Is(err, errs.ErrUnavailable) {
		t.Fatalf("the second register took it: %v", err)
	}
	if d, err := c.District(t.Context()); err != nil || d.ContinuedBy != "" {
		t.Fatalf("District after the broken merger = %+v, %v; want it not continued", d, err)
	}
	for _, want := range []int{2, 0} { // calendar and ward, then nothing is left to do
		l, err := c.TryLoad(MergedWard, admin.LoadOptions{})
		if err != nil || l.Records != 0 || len(l.Continued) != 1 || l.Continued[0].Records != want {
			t.Fatalf("loading the merger again = %+v, %v; want no record of its own and %d in the one continued ward", l, err, want)
		}
	}
	// The file may omit the key "continues" now, because the configuration log has recorded the merger.
	l, err := c.TryLoad(strings.Replace(MergedWard, "continues: ward\n", "", 1), admin.LoadOptions{})
	if err != nil || l.Records != 0 || len(l.Continued) != 1 {
		t.Fatalf("loading without “continues” = %+v, %v; want no record and one continued ward", l, err)
	}
	cmd := engine.Command{Event: "pass", Actor: "binh", At: Monday.Add(time.Hour)}
	if _, err := c.InDistrict("city-ward").Do(t.Context(), id, cmd); err != nil {
		t.Fatal(err)
	}
	c.CheckAudit()
}

func TestDistrictFileAuthorMustAlreadyBeOfficer(t *testing.T) {
	c := VirtualCity(t)
	load := func(by, file string, want error) {
		t.Helper()
		if _, err := c.TryLoad(file, admin.LoadOptions{By: by}); !errors.Is(err, want) {
			t.Errorf("as %s: %v, want %v", by, err, want)
		}
	}
	withHoa := func(file string) string { return strings.Replace(file, "an: [desk]", "hoa: [desk], an: [desk]", 1) }
	load("hoa", withHoa(Ward), errs.ErrInvalid) // a newcomer
	load("an", withHoa(Ward), nil)
	load("hoa", Ward, nil) // she may load the file that removes her
	load("hoa", withHoa(Ward), errs.ErrInvalid)
	load("hoa", withHoa(MergedWard), errs.ErrInvalid)
	load("an", withHoa(MergedWard), nil)
	// a new district has no earlier officers
	load("hoa", strings.Replace(withHoa(Ward), "district: ward", "district: new", 1), nil)
}

func TestDroppingProcedureWithOpenCasesGivesWarning(t *testing.T) {
	c := VirtualCity(t)
	c.Open("")
	if err := c.RunOnce(t.Context()); err != nil {
		t.Fatal(err)
	}
	without := strings.NewReplacer("permit: {version: 1}", "opinion: {version: 1}", "  boss: [office]\n  police: [\"police:hq\"]", "  expert: [desk]",
		"  desk: [desk]\n", "", "[desk]}", "[expert]}", "an: [desk]", "an: [expert]", "[boss]", "[expert]").Replace(MergedWard)
	l, err := c.TryLoad(without, admin.LoadOptions{})
	if err != nil || len(l.Warnings) != 1 || !strings.Contains(l.Warnings[0], "“permit” has open cases in district “ward” (count: 1);") {
		t.Fatalf("loading without the permit warns %v, %v; want one warning about its open case", l.Warnings, err)
	}
}

func TestListAndReportOfMergedWardIncludeCasesFromBeforeMerger(t *testing.T) {
	c := VirtualCity(t)
	old := c.Open("").Case
	c.Load(MergedWard)
	c.Client = c.InDistrict("city-ward")
	all, err := c.Operator().Districts(t.Context())
	if err != nil || len(all.Districts) != 2 || all.Districts[0].District != "city-ward" || all.Districts[1].District != "police" {
		t.Errorf("Districts = %v, %v; want city-ward and police", all, err)
	}
	follow := PermitOpening("")
	follow.Follows, follow.At = old, Monday.Add(2*time.Hour)
	next, err := c.OpenCase(t.Context(), follow)
	if err != nil {
		t.Fatal(err)
	}
	for _, district := range []string{"ward", "city-ward"} {
		if ids := c.CaseOf(district, old).Followers; !slices.Equal(ids, []string{next.Case}) {
			t.Errorf("in %s the first is followed by %v", district, ids)
		}
	}
	listed := map[string]string{}
	for _, x := range c.FindCases("city-ward", view.Query{}) {
		listed[x.ID] = x.District
	}
	if len(listed) != 2 || listed[old] != "ward" || listed[next.Case] != "city-ward" {
		t.Errorf("listed %v", listed)
	}
	if r := c.WardReport(report.ReportQuery{}); r.Cases.Received != 2 {
		t.Errorf("reported %+v", r.Cases)
	}
	if err := c.RunOnce(t.Context()); err != nil {
		t.Fatal(err)
	}
	coverage, err := admin.For(c.Client).Coverage(t.Context())
	Must(t, err)
	if got := slices.Sorted(maps.Keys(coverage.Titles)); !slices.Equal(got, []string{"city-ward", "police"}) {
		t.Errorf("the coverage has %v, want no district that was continued", got)
	}
	c.CheckAudit()
}

func TestOverviewCountsWardOnceAfterAnotherNodeMergesIt(t *testing.T) {
	c := VirtualCity(t)
	c.Open("")
	AnotherNode(t, c.Store, nil).Load(MergedWard)

	overview, err := report.For(c.Operator()).Overview(t.Context(), report.OverviewQuery{})
	Must(t, err)
	if overview.Cases != 1 || overview.District("ward").District != "" {
		t.Errorf("the overview has %d cases in %+v; want 1 case, and no row for the former ward",
			overview.Cases, overview.Districts)
	}
}

// After a merger, child cases that were sent to the old district go to the merged district, even if the sending ward's
// file still names the old one.
func TestChildCaseAddressedToMergedDistrictOpensInItsSuccessor(t *testing.T) {
	c := VirtualCity(t)
	joined := strings.NewReplacer(
		"district: police", "district: region\ncontinues: police",
		"  hq: {", "  centre: {succeeds: hq, ",
		"[hq]", "[centre]",
	).Replace(Police)
	c.Load(joined)
	for _, again := range []bool{false, true} {
		if again {
			if l, err := c.TryLoad(Ward, admin.LoadOptions{}); err != nil || l.Records != 0 {
				t.Fatalf("the file of the ward says something new: %+v, %v", l, err)
			}
		}
		o := PermitOpening("")
		o.At = Monday.Add(time.Hour)
		a, err := c.OpenCase(t.Context(), o)
		if err != nil {
			t.Fatal(err)
		}
		c.MustDo(a.Case, "consult", "an", o.At)
		if err := c.RunOnce(t.Context()); err != nil {
			t.Fatal(err)
		}
		asked := c.Row("ward", a.Case).Children
		if len(asked) != 1 || asked[0].District != "region" || c.Row("region", asked[0].ID).Assignee.Unit != "centre" {
			t.Fatalf("children = %+v, want one, held by the centre of the region", asked)
		}
	}
	c.CheckAudit()
}

// An officer ID that occurs in two merging wards is one person if both wards give it the same name and login. Otherwise
// the merger is refused, because the two people could not be told apart.
func TestMergerAcceptsSharedOfficerIDOnlyForSamePerson(t *testing.T) {
	for _, second := range []struct {
		person string
		one    bool
	}{
		{"{name: Trần Văn An, login: an.tv, roles: [expert]}", true},
		{"{name: Trần Văn An, login: an.tran, roles: [expert]}", false},
		{"{name: Trần Văn An, roles: [expert]}", false},
		{"[expert]", false},
	} {
		c := VirtualCity(t)
		for _, text := range []string{
			strings.Replace(Ward, "an: [desk]", "an: {name: Trần Văn An, login: an.tv, roles: [desk]}", 1),
			strings.Replace(Police, "dung: [expert]", "dung: [expert], an: "+second.person, 1),
		} {
			c.Load(text)
		}
		both := strings.NewReplacer(
			"continues: ward", "continues: [ward, police]",
			"units:\n", "units:\n  hq: {title: Công an | Police, officers: {an: [expert], dung: [expert]}}\n",
			"police:hq", "hq",
		).Replace(MergedWard)
		_, err := c.TryLoad(both, admin.LoadOptions{})
		if (err == nil) != second.one || err != nil && !strings.Contains(err.Error(), "the same name and login") {
			t.Errorf("merger where the other officer “an” is %s: error %v; want success: %t, and any error to say “the same name and login”",
				second.person, err, second.one)
		}
	}
}

// Cases keep the version under which they were opened, and need its roles. A file may
// bind those roles, and gets a warning if it does not.
func TestDistrictConfigLoadWarnsUnlessRolesNeededByOlderOpenCasesAreStaffed(t *testing.T) {
	c := VirtualCity(t)
	c.Open("")
	newer := strings.NewReplacer("version: 1", "version: 2", "boss", "chief").Replace(ProcedureTexts["permit"])
	beside := func(name string) ([]byte, error) {
		if name == "permit" {
			return []byte(newer), nil
		}
		return ProcedureFile(name)
	}
	next := strings.NewReplacer(
		"permit: {version: 1}", "permit: {version: 2}",
		"chi: [boss]", "chi: [chief]",
		"  boss: [office]", "  chief: [office]",
	).Replace(Ward)
	load := func() []string {
		t.Helper()
		l, err := admin.For(c.Client).LoadDistricts(t.Context(), []source.File{{Name: "ward.yaml", Text: []byte(next), Beside: beside}}, admin.LoadOptions{})
		Must(t, err)
		return l.Districts[0].Warnings
	}
	if w := load(); len(w) != 1 || !strings.Contains(w[0], "“permit” has open cases in district “ward” (count: 1); they need the role “boss” of version 1") {
		t.Fatalf("warnings of LoadDistricts = %q, want one that nobody has the role boss of version 1", w)
	}
	next = strings.NewReplacer("chi: [chief]", "chi: [chief, boss]", "  chief: [office]", "  chief: [office]\n  boss: [office]").Replace(next)
	if w := load(); len(w) != 0 {
		t.Fatalf("warnings of LoadDistricts with the old role filled = %q, want none", w)
	}
}
