package behaviour

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// watchedStore counts the reads of one case's journal and personal values.
type watchedStore struct {
	*storetest.Faulty
	watched uuid.UUID
	reads   int
}

func (s *watchedStore) Load(ctx context.Context, keys []store.Key) ([]store.Loaded, error) {
	if slices.Contains(keys, store.Key{District: "ward", Case: s.watched}) {
		s.reads++
	}
	return s.Faulty.Load(ctx, keys)
}

func (s *watchedStore) Private(ctx context.Context, district string, ids []uuid.UUID) ([][]store.PrivateValue, error) {
	if slices.Contains(ids, s.watched) {
		s.reads++
	}
	return s.Faulty.Private(ctx, district, ids)
}

const denouncer = "Hà Văn Tư"

// denounced is a ward in which the desk, An and Binh, has received a confidential report from denouncer.
type denounced struct {
	*City
	store  *watchedStore
	report string
}

func newDenounced(t *testing.T) *denounced {
	permit := Replaced(permitWithNumber, "by: [desk], needs", "by: [desk, boss], needs")
	texts := map[string]string{
		"permit": permit,
		"report": Replaced(permit, "procedure: permit", "procedure: report\nconfidential: true"),
	}
	s := &watchedStore{Faulty: storetest.NewFaulty(memory.New(memory.Config{Virtual: true}))}
	c := OpenCity(t, engine.Config{
		Store: s, Calendars: procedures.Calendar,
		Procedures: func(name string) ([]byte, error) { return []byte(texts[name]), nil },
	})
	Must(t, c.Advance(t.Context(), Monday.Add(-time.Hour)))
	c.Load(Inspectorate)
	c.Load(Replaced(StaffedWard, "procedures: {", "procedures: {report: {version: 1}, "))
	Must(t, c.Advance(t.Context(), Monday))

	opened, err := c.AsOfficer("ward", "an").OpenCase(t.Context(), openingNamed("report", denouncer))
	Must(t, err)
	s.watched = uuid.MustParse(opened.Case)
	return &denounced{c, s, opened.Case}
}

func openingNamed(procedure, name string) engine.Opening {
	return engine.Opening{Procedure: procedure, Command: engine.Command{Input: map[string]any{"name": name}}}
}

// observe returns the store calls that do makes as officer, and how many of them read the report. It uses a new engine,
// so that no cache conceals a read.
func (d *denounced) observe(officer string, do func(*engine.Client)) (calls []string, reads int) {
	client := AnotherNode(d.T, d.store, nil).AsOfficer("ward", officer)
	d.store.Inject(storetest.Fault{})
	d.store.reads = 0
	do(client)
	return d.store.Calls(), d.store.reads
}

// wantSearch checks that a search for denouncer reads and lists the report if, and only if, officer is a reader.
func (d *denounced) wantSearch(officer string, isReader bool) {
	d.T.Helper()
	var isListed bool
	_, reads := d.observe(officer, func(c *engine.Client) {
		found, err := c.Cases(d.T.Context(), view.Query{Text: denouncer})
		Must(d.T, err)
		isListed = slices.ContainsFunc(found.Cases, func(l view.ListedCase) bool { return l.ID == d.report })
	})
	if isListed != isReader || (reads > 0) != isReader {
		d.T.Errorf("for %s, the report is read %d times and listed: %t, want %t", officer, reads, isListed, isReader)
	}
}

func TestConfidentialValuesAreSearchedInMemoryAndNotIndexed(t *testing.T) {
	d := newDenounced(t)
	for _, prefix := range []string{"ha", "tu"} {
		ids, err := d.Store.Search(t.Context(), "ward", prefix, 10)
		if err != nil || len(ids) > 0 {
			t.Errorf("the index has %v for %q: %v", ids, prefix, err)
		}
	}

	for _, search := range []struct {
		officer, text string
		want          int
	}{
		{"an", "ha van t", 1}, {"an", "Văn Tư", 1}, {"an", "0001", 1}, {"an", "Hà Văn Năm", 0},
		{"em", "0001", 1}, {"em", denouncer, 0}, // an auditor sees the case, but not its personal values
		{"chi", "0001", 0},
	} {
		found, err := d.AsOfficer("ward", search.officer).Cases(t.Context(), view.Query{Text: search.text})
		if err != nil || len(found.Cases) != search.want {
			t.Errorf("%s finds %d cases by %q, want %d: %v", search.officer, len(found.Cases), search.text, search.want, err)
		}
	}

	_, reads := d.observe("chi", func(c *engine.Client) { Must(t, ErrOf(c.Cases(t.Context(), view.Query{Text: "0001"}))) })
	if reads > 0 {
		t.Errorf("a clerk's search by number reads the report %d times", reads)
	}
	d.CheckAudit()
}

func TestSpaceMatchesApostropheInNameOfConfidentialCase(t *testing.T) {
	for recorded, typed := range map[string]string{"H'Lan Niê": "H Lan Niê", "Y Bih Ayun": "Y-Bih Ayun"} {
		an := newDenounced(t).AsOfficer("ward", "an")
		opened, err := an.OpenCase(t.Context(), openingNamed("report", recorded))
		Must(t, err)

		found, err := an.Cases(t.Context(), view.Query{Text: typed})
		if err != nil || len(found.Cases) != 1 {
			t.Errorf("%q finds %d cases, want that of %q: %v", typed, len(found.Cases), recorded, err)
		}
		wantSimilar(t, an, openingNamed("report", typed), opened.Number)
	}
}

func TestOpeningWithInvalidInputRunsNoSearch(t *testing.T) {
	d := newDenounced(t)
	for _, procedure := range []string{"permit", "report"} {
		opening := openingNamed(procedure, denouncer)
		opening.Input["number"] = "not a number"

		calls, reads := d.observe("chi", func(c *engine.Client) {
			wantSimilar(t, c, opening)
			Must(t, ErrOf(c.OpeningOptions(t.Context(), opening)))
			if _, err := c.OpenCase(t.Context(), opening); RefusalCode(err) != "needs" {
				t.Errorf("OpenCase = %v, want a refusal of the input", err)
			}
		})
		if reads > 0 || slices.Contains(calls, "Search") || slices.Contains(calls, "SearchAny") {
			t.Errorf("an invalid %s reads the report %d times, and calls %q", procedure, reads, calls)
		}
	}
}

func TestValidOpeningDoesNotReadHiddenCase(t *testing.T) {
	for _, isSummarised := range []bool{false, true} {
		d := newDenounced(t)
		if isSummarised {
			Must(t, d.RunOnce(t.Context()))
		}
		for _, procedure := range []string{"permit", "report"} {
			opening := openingNamed(procedure, denouncer)
			calls, reads := d.observe("chi", func(c *engine.Client) {
				wantSimilar(t, c, opening)
				Must(t, ErrOf(c.OpeningOptions(t.Context(), opening)))
				Must(t, ErrOf(c.OpenCase(t.Context(), opening)))
			})
			if reads > 0 || !slices.Contains(calls, "SearchAny") {
				t.Errorf("a %s reads the report %d times, and calls %q", procedure, reads, calls)
			}
		}
	}
}

func TestSearchReadsConfidentialCaseOnlyForItsReadersEvenIfSummariesLag(t *testing.T) {
	d := newDenounced(t)
	wantReaders := func(readers ...string) {
		t.Helper()
		for range 2 { // before and after the summary is written
			for _, officer := range []string{"an", "binh", "chi", "hoa"} {
				d.wantSearch(officer, slices.Contains(readers, officer))
			}
			Must(t, d.RunOnce(t.Context()))
		}
	}

	wantReaders("an", "binh")
	expect(d.City, "", d.report, because(engine.Exclude, "an", time.Time{}, engine.KeyOfficer, "binh"))
	wantReaders("an")
	expect(d.City, "", d.report, because(engine.Admit, "an", time.Time{}, engine.KeyOfficer, "chi"))
	wantReaders("an", "chi")
	d.Act(d.report, "sign", "an")
	wantReaders("an", "chi")
	d.CheckAudit()
}

func TestSearchMakesSameStoreCallsWhetherOrNotHiddenCaseMatches(t *testing.T) {
	d := newDenounced(t)
	callsFor := func(name string) []string {
		calls, _ := d.observe("chi", func(c *engine.Client) {
			Must(t, ErrOf(c.Cases(t.Context(), view.Query{Text: name})))
		})
		return calls
	}

	for range 2 { // before and after the summary is written
		if hit, miss := callsFor(denouncer), callsFor("Lê Văn Năm"); !slices.Equal(hit, miss) {
			t.Errorf("the denouncer's name calls %q, and another name %q", hit, miss)
		}
		Must(t, d.RunOnce(t.Context()))
	}
}

// With more than a page of matches, a search reads them through the summaries.
func TestSearchForCommonNameDoesNotReadHiddenCase(t *testing.T) {
	d := newDenounced(t)
	for i := range snapshot.PageSize {
		opening := openingNamed("permit", fmt.Sprintf("%s %04d", denouncer, i))
		Must(t, ErrOf(d.AsOfficer("ward", "chi").OpenCase(t.Context(), opening)))
	}

	for range 2 { // before and after the summaries are written
		d.wantSearch("chi", false)
		d.wantSearch("an", true)
		Must(t, d.RunOnce(t.Context()))
	}
}

func TestRetriedOpeningRepeatsWarningOfSimilarCase(t *testing.T) {
	c := VirtualCity(t)
	first := c.Open("first")
	for range 2 {
		if warning := warningOf(t, c.Client, c.Open("second")); !strings.Contains(warning, first.Number) {
			t.Errorf("the warning is %q, want it to name %s", warning, first.Number)
		}
	}
}
