package behaviour

import (
	"errors"
	"log/slog"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

// A name shared by more cases than are read at a time finds all of them, in every order,
// whether or not their summaries are current, now and as of a past instant.
func TestSearchByCommonNameFindsEveryCaseAcrossPages(t *testing.T) {
	testenv.NeedFull(t)
	c := VirtualCity(t)
	var ids []string
	open := func(n int, name string, at time.Time) {
		for i := range n {
			o := PermitOpening("")
			o.Applicant, o.Input["name"], o.At = "", name, at.Add(time.Duration(i/9)*time.Second)
			a, err := c.OpenCase(t.Context(), o)
			if err != nil {
				t.Fatal(err)
			}
			if name != "Lê Thị Út" {
				ids = append(ids, a.Case)
			}
		}
	}
	open(520, "Nguyễn Văn An", Monday)
	open(20, "Lê Thị Út", Monday)
	if err := c.RunOnce(t.Context()); err != nil {
		t.Fatal(err)
	}
	before := len(ids)
	c.MustDo(ids[7], "pass", "binh", Monday.Add(time.Hour))
	open(12, "Nguyễn Văn An", Monday.Add(time.Hour))
	open(12, "Lê Thị Út", Monday.Add(time.Hour))

	var all []view.Case
	for _, v := range c.FindCases("ward", view.Query{}) {
		if slices.Contains(ids, v.ID) {
			all = append(all, v.Case)
		}
	}
	for _, o := range view.Orders {
		if got, want := paged(c, view.Query{Text: "van AN", Order: o}, 150), sortNaively(o, all); !slices.Equal(got, want) {
			t.Errorf("by %s: %d cases, want %d, or in another order", o, len(got), len(want))
		}
	}
	if got := paged(c, view.Query{Text: "nguyen", State: "sign"}, 9); !slices.Equal(got, ids[7:8]) {
		t.Errorf("to be signed: %q", got)
	}
	if got := c.AsOf(Monday.Add(30 * time.Minute)).CaseIDs(view.Query{Text: "an van"}); len(got) != before {
		t.Errorf("there were %d, want %d", len(got), before)
	}

	// Chi's office has held one case. She finds that one by name, and another only by its number.
	chi := *c
	chi.Client = c.As(view.Identity{District: "ward", Officer: "chi"})
	if got := chi.CaseIDs(view.Query{Text: "nguyen van an"}); !slices.Equal(got, ids[7:8]) {
		t.Errorf("by the name: %q", got)
	}
	if got := chi.CaseIDs(view.Query{Text: c.CaseOf("ward", ids[0]).Number}); !slices.Equal(got, ids[:1]) {
		t.Errorf("by the number: %q", got)
	}
}

func TestCasesAreFoundByTheCurrentValueOfASearchableField(t *testing.T) {
	withPlot := strings.NewReplacer("data:\n", "data:\n  plot: {type: string, search: true, title: Thửa | Plot}\n", "name, size]", "name, size, plot]")
	ctx, c := t.Context(), CityRunning(t, withPlot.Replace(ProcedureTexts["permit"]))
	open := func(plot string) string {
		o := PermitOpening("")
		o.Input["plot"] = plot
		r, err := c.InDistrict("ward").OpenCase(ctx, o)
		Must(t, err)
		return r.Case
	}
	lane, laneEnd, sign := open("Elm Lane"), open("Elm Lane End"), open("§")
	check := func(q view.Query, want ...string) {
		t.Helper()
		if got := c.CaseIDs(q); !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want))) {
			t.Errorf("%q %v finds %v, want %v", q.Text, q.Values, got, want)
		}
	}
	plot := func(value string) view.Query { return view.Query{Values: map[string]string{"plot": value}} }
	check(view.Query{Text: "elm la"}, lane, laneEnd)
	check(view.Query{Text: "lane end"}, laneEnd)
	check(view.Query{Text: "lane"}, lane)
	check(plot("Elm Lane"), lane)
	check(plot("elm lane"))
	check(plot("§"), sign)
	for _, field := range []string{"size", "plott", "plo", ""} {
		if _, err := c.Cases(ctx, view.Query{Values: map[string]string{"plot": "§", field: "1"}}); !errors.Is(err, errs.ErrInvalid) {
			t.Errorf("a search by the field %q: %v", field, err)
		}
	}

	Must(t, ErrOf(c.Do(ctx, lane, engine.Command{Event: engine.Correct, Actor: "an", Input: map[string]any{"plot": "Oak Road", engine.KeyReason: "misread"}})))
	check(view.Query{Text: "elm la"}, laneEnd)
	check(view.Query{Text: "oak"}, lane)
	check(view.Query{Text: "lane"})
	check(plot("Elm Lane"))
	check(plot("Oak Road"), lane)
	Must(t, c.RunOnce(ctx))
	c.CheckAudit()
	c.MustBackUp(backup.Options{}).CheckAudit()

	Must(t, ErrOf(c.Store.Erase(ctx, "ward", uuid.MustParse(sign), 1, math.MaxInt64)))
	if verdict, err := audit.Replay(ctx, c.Store, audit.Options{}); err == nil && verdict.OK {
		t.Error("the audit passes although a case can no longer be found")
	}
}

func TestFieldMadeSearchableByMigrationFindsConfidentialCaseOnlyForItsReaders(t *testing.T) {
	ctx, c := t.Context(), CityRunning(t, ConfidentialPermit)
	id, q := c.Open("").Case, view.Query{Values: map[string]string{"size": PermitOpening("").Input["size"].(string)}}
	text := strings.NewReplacer("version: 1", "version: 2", "size: {", "size: {search: true, ").Replace(ConfidentialPermit)
	Must(t, ErrOf(admin.For(c.Client).Publish(ctx, source.File{Name: "permit.yaml", Text: []byte(text)})))
	c.Load(wardOn(2))
	migrate(c, 1, 2, true)
	for officer, want := range map[string]int{"an": 1, "chi": 0} {
		if found, err := c.AsOfficer("ward", officer).Cases(ctx, q); err != nil || len(found.Cases) != want || want > 0 && found.Cases[0].ID != id {
			t.Errorf("%s finds %d cases, want %d: %v", officer, len(found.Cases), want, err)
		}
	}
	c.CheckAudit()
	c.MustBackUp(backup.Options{}).CheckAudit()
}

func TestAWorkListCannotBeSearched(t *testing.T) {
	c := OpenCity(t, engine.Config{Store: memory.New(memory.Config{Virtual: true}), Files: release(1, ownBorough)})
	Must(t, c.Advance(t.Context(), Monday))
	alice := c.AsOfficer("borough", "alice")

	for _, query := range []view.Query{{Mine: "alice", Text: "L-1"}, {Mine: "alice", IDs: []string{}}} {
		if _, err := alice.Cases(t.Context(), query); !errors.Is(err, errs.ErrInvalid) {
			t.Errorf("Cases with Mine, Text %q and IDs %#v = %v, want ErrInvalid", query.Text, query.IDs, err)
		}
	}
}

// 20 near matches are loaded at once, and 520 are read from their summaries.
func TestSearchListsExactNameBeforeNewerCasesWithNearNames(t *testing.T) {
	for _, near := range []int{20, 520} {
		c := VirtualCity(t)
		opened := 0
		open := func(name string) string {
			opened++
			o := PermitOpening("")
			o.Applicant, o.Input["name"], o.At = "", name, Monday.Add(time.Duration(opened)*time.Second)
			result, err := c.OpenCase(t.Context(), o)
			Must(t, err)
			return result.Case
		}
		exact := []string{open("Lê Thị Hà"), open("LÊ THỊ HÀ"), open("Le Thi Ha")}
		var others []string
		for i := range near {
			others = append(others, open("Lê Thị "+[]string{"Hải", "Hằng", "Hạ", "Hảo", "Hạ My"}[i%5]))
		}
		Must(t, c.RunOnce(t.Context()))
		slices.Reverse(exact)
		slices.Reverse(others)

		query := view.Query{Text: "Lê Thị Hà", Limit: 2}
		first, err := c.Cases(t.Context(), query)
		Must(t, err)
		if got := []string{first.Cases[0].ID, first.Cases[1].ID}; !slices.Equal(got, exact[:2]) {
			t.Errorf("among %d near names, the first page is not the two newest exact matches", near)
		}
		query.After = *first.Next
		if got := paged(c, query, 200); !slices.Equal(got, slices.Concat(exact[2:], others)) {
			t.Errorf("among %d near names, the later pages are not the last exact match and then the others", near)
		}

		newest := paged(c, view.Query{Text: "Lê Thị Hà", Order: "-" + view.ByOpening}, 200)
		if !slices.Equal(newest, slices.Concat(others, exact)) {
			t.Errorf("among %d near names, a search ignores the order that was asked for", near)
		}
	}
}

func TestSearchRecordsOnlyTheCasesOfItsPageInAccessLog(t *testing.T) {
	var reads strings.Builder
	c := CityWith(t, engine.Config{
		Store: memory.New(memory.Config{Virtual: true}), AccessLog: slog.New(slog.NewTextHandler(&reads, nil)),
	}, ProcedureTexts["permit"])
	for _, name := range []string{"Lê Thị Hà", "Lê Thị Hải", "Lê Thị Hằng"} {
		o := PermitOpening("")
		o.Applicant, o.Input["name"] = "", name
		Must(t, ErrOf(c.OpenCase(t.Context(), o)))
	}

	reads.Reset()
	query := view.Query{Text: "Lê Thị Hà", Limit: 1, Applicants: true}
	Must(t, ErrOf(c.AsOfficer("ward", "an").Cases(t.Context(), query)))
	if n := strings.Count(reads.String(), "who=ward/an"); n != 1 {
		t.Errorf("a page of one case was recorded as %d reads of personal data:\n%s", n, reads.String())
	}
}

// The exact name comes first, then names with the same marks, and then the rest. Among equals, the newest is first.
func TestSearchForPartOfNameListsSameMarksFirst(t *testing.T) {
	c := VirtualCity(t)
	nameOf := map[string]string{}
	for i, name := range []string{"Hùng", "Nguyễn Văn Hùng", "Trần Văn Hưng", "LÊ VĂN HÙNG", "Phạm Văn Hưng"} {
		o := PermitOpening("")
		o.Applicant, o.Input["name"], o.At = "", name, Monday.Add(time.Duration(i+1)*time.Second)
		result, err := c.OpenCase(t.Context(), o)
		Must(t, err)
		nameOf[result.Case] = name
	}

	for text, want := range map[string][]string{
		"Hùng":     {"Hùng", "LÊ VĂN HÙNG", "Nguyễn Văn Hùng", "Phạm Văn Hưng", "Trần Văn Hưng"},
		"văn hùng": {"LÊ VĂN HÙNG", "Nguyễn Văn Hùng", "Phạm Văn Hưng", "Trần Văn Hưng"},
		"van hung": {"Phạm Văn Hưng", "LÊ VĂN HÙNG", "Trần Văn Hưng", "Nguyễn Văn Hùng"},
	} {
		var got []string
		for _, id := range paged(c, view.Query{Text: text}, 1) {
			got = append(got, nameOf[id])
		}
		if !slices.Equal(got, want) {
			t.Errorf("a search for %q lists %q, want %q", text, got, want)
		}
	}
}
