package behaviour

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/runtime/cursor"
	"github.com/motcua/motcua/engine/internal/storage/record"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
	"github.com/motcua/motcua/engine/view"
)

// paged returns the IDs of the cases that match a query, and reads them in pages of the given size.
func paged(c *City, q view.Query, limit int) (ids []string) {
	c.T.Helper()
	for q.Limit = limit; len(ids) == 0 || q.After != ""; {
		p, err := c.Cases(c.T.Context(), q)
		if err != nil {
			c.T.Fatal(err)
		}
		for i := range p.Cases {
			ids = append(ids, p.Cases[i].ID)
		}
		if q.After = Deref(p.Next); len(p.Cases) < limit {
			break
		}
	}
	return ids
}

// sortNaively is a simple reference implementation of the order of a case list. It returns the IDs in that order.
func sortNaively(o view.Order, cases []view.Case) (ids []string) {
	by, latest := strings.CutPrefix(string(o), "-")
	key := func(c view.Case) string {
		at := map[view.Order]time.Time{view.ByOpening: c.Opened, view.ByDue: Deref(c.EarliestDue), view.ByChange: c.At}[view.Order(by)]
		switch {
		case o == view.ByUrgency && c.Result.Overdue:
			at = c.Result.RunningDue().AddDate(-100, 0, 0)
		case o == view.ByUrgency:
			at = Deref(c.EarliestDue)
		}
		if at.IsZero() {
			at = time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)
		}
		return at.Format("2006-01-02T15:04:05.000000 ") + c.ID
	}
	cases = slices.Clone(cases)
	slices.SortFunc(cases, func(a, b view.Case) int { return strings.Compare(key(a), key(b)) })
	if latest {
		slices.Reverse(cases)
	}
	for i := range cases {
		ids = append(ids, cases[i].ID)
	}
	return ids
}

// checkLists compares every list with the cases read one by one.
func checkLists(c *City, when string) {
	c.T.Helper()
	rows, err := c.Store.List(c.T.Context(), store.Query{District: "ward", Limit: 1000})
	if err != nil {
		c.T.Fatal(err)
	}
	var all []view.Case
	for i := range rows {
		all = append(all, c.CaseOf("ward", rows[i].Case.String()).Case)
	}
	later := view.TimeRange{From: Monday.Add(time.Minute)}
	for name, x := range map[string]struct {
		q    view.Query
		keep func(view.Case) bool
	}{
		"all":               {view.Query{}, func(view.Case) bool { return true }},
		"a state":           {view.Query{State: "sign"}, func(v view.Case) bool { return v.State == "sign" }},
		"a unit":            {view.Query{Unit: "desk"}, func(v view.Case) bool { return Deref(v.Assignee).Unit == "desk" }},
		"open":              {view.Query{Open: true, Procedure: "permit"}, func(v view.Case) bool { return v.Outcome == "" && v.Procedure == "permit" }},
		"ended":             {view.Query{Ended: true}, func(v view.Case) bool { return v.Outcome != "" }},
		"an outcome":        {view.Query{Outcome: "withdrawn"}, func(v view.Case) bool { return v.Outcome == "withdrawn" }},
		"overdue":           {view.Query{AnyOverdue: true}, func(v view.Case) bool { return v.AnyOverdue }},
		"an idle officer's": {view.Query{Officer: "chi"}, func(view.Case) bool { return false }},
		"not at all":        {view.Query{State: "sign", Ended: true}, func(view.Case) bool { return false }},
		"due":               {view.Query{EarliestDue: later}, func(v view.Case) bool { return later.Contains(Deref(v.EarliestDue)) }},
		"changed":           {view.Query{Changed: later}, func(v view.Case) bool { return later.Contains(v.At) }},
		"opened":            {view.Query{Opened: later}, func(v view.Case) bool { return later.Contains(v.Opened) }},
		"for somebody": {
			view.Query{Report: view.ReportFilter{WaitsFor: "applicant"}},
			func(v view.Case) bool { return v.WaitsFor == "applicant" },
		},
	} {
		kept := slices.DeleteFunc(slices.Clone(all), func(v view.Case) bool { return !x.keep(v) })
		for i, o := range view.Orders {
			if x.q.Order = o; i != len(name)%len(view.Orders) && name != "all" && o != view.ByUrgency {
				continue // a filter is tried by urgency and in one other order
			}
			want := sortNaively(o, kept)
			if got := paged(c, x.q, 1+i); !slices.Equal(got, want) {
				c.T.Errorf("%s, %s by %s, %d at a time:\n%q, want\n%q", when, name, o, 1+i, got, want)
			}
		}
	}
}

// summarised holds the counts from the ward's summaries, and the number of entries that are not summarised yet.
type summarised struct {
	Groups []store.Count
	Behind int64
}

// summaries returns the counts from the ward's summaries, with the total numbers of cases and of late cases.
func summaries(c *City) (o summarised, cases, late int64) {
	c.T.Helper()
	h, err := c.Health(c.T.Context())
	Must(c.T, err)
	p, err := admin.Progress(c.T.Context(), c.Engine, "ward")
	Must(c.T, err)
	counts, err := c.Store.Count(c.T.Context(), []string{"ward"}, h.Now, store.Grouping{Procedure: true, Month: true, Unit: true, Found: true})
	Must(c.T, err)
	i := slices.IndexFunc(p.Lags, func(l admin.Lag) bool { return l.District == "ward" && l.Reader == "summary" })
	o = summarised{counts["ward"], p.Lags[i].Behind}
	for _, g := range o.Groups {
		cases, late = cases+g.Cases, late+g.Late
	}
	return o, cases, late
}

// Lists come from summaries, and agree with the cases themselves before there are
// summaries, when they are current, and when they are behind. Queries write nothing.
func TestCaseListsMatchCasesWhetherOrNotSummariesAreCurrent(t *testing.T) {
	c := VirtualCity(t)
	var ids []string
	for i := range 9 {
		o := PermitOpening("")
		o.At = Monday.Add(time.Duration(i/2) * time.Minute)
		a, err := c.OpenCase(t.Context(), o)
		if err != nil {
			t.Fatal(err)
		}
		ids = append(ids, a.Case)
	}
	checkLists(c, "before any summary")
	if o, n, _ := summaries(c); n != 0 || o.Behind < 9 {
		t.Errorf("%d cases counted, %d entries behind", n, o.Behind)
	}
	runOnce := func() {
		t.Helper()
		if err := c.RunOnce(t.Context()); err != nil {
			t.Fatal(err)
		}
		if o, n, _ := summaries(c); n != 9 || o.Behind != 0 {
			t.Errorf("%d cases counted, %d entries behind", n, o.Behind)
		}
	}
	runOnce()
	checkLists(c, "up to date")
	for i, id := range ids[:6] {
		c.MustDo(id, []string{"pass", "withdraw"}[i%2], []string{"an", "applicant"}[i%2], Monday.Add(time.Hour))
	}
	behind, _, _ := summaries(c)
	checkLists(c, "behind")
	if o, _, _ := summaries(c); behind.Behind < 6 || o.Behind != behind.Behind {
		t.Errorf("%d entries behind, after the questions %d", behind.Behind, o.Behind)
	}
	runOnce()
	checkLists(c, "up to date again")
	if err := c.Advance(t.Context(), Monday.AddDate(0, 0, 40)); err != nil {
		t.Fatal(err)
	}
	checkLists(c, "late")
	if _, _, late := summaries(c); int(late) != len(c.CaseIDs(view.Query{AnyOverdue: true, Procedure: "permit"})) || late == 0 {
		t.Errorf("%d are late", late)
	}
}

// A page of an officer's work comes from summaries, and the whole list from the cases of
// their units. Both agree, whether or not the summaries are current.
func TestPagedWorklistMatchesFullWorklist(t *testing.T) {
	c := VirtualCity(t)
	var ids []string
	for range 9 {
		ids = append(ids, c.Open("").Case)
	}
	for i, who := range []string{"an", "binh", "binh"} {
		if _, err := c.Do(t.Context(), ids[i], engine.Command{Event: engine.Claim, Actor: who, At: Monday.Add(time.Minute)}); err != nil {
			t.Fatal(err)
		}
	}
	work := func(officer string, limit int) (all []string) {
		q := view.Query{Mine: officer, Limit: limit, Details: true}
		for more := true; more; more = q.After != "" {
			p, err := c.Cases(t.Context(), q)
			if err != nil {
				t.Fatal(err)
			}
			for _, x := range p.Cases {
				all = append(all, fmt.Sprint(x.ID, " ", *x.Why, " ", x.Asked, " ", len(x.Next)))
			}
			q.After = Deref(p.Next)
		}
		return all
	}
	same := func(when string, an, binh, chi int) {
		t.Helper()
		for officer, n := range map[string]int{"an": an, "binh": binh, "chi": chi} {
			whole := work(officer, 0)
			if pages := work(officer, 2); !slices.Equal(pages, whole) || len(whole) != n {
				t.Errorf("%s, %s has %d, not %d:\n%q, in pages\n%q", when, officer, len(whole), n, whole, pages)
			}
		}
	}
	same("before any summary", 7, 8, 0)
	if err := c.RunOnce(t.Context()); err != nil {
		t.Fatal(err)
	}
	same("up to date", 7, 8, 0)
	c.MustDo(ids[0], "pass", "an", Monday.Add(time.Hour))
	same("behind", 6, 8, 1)
	if err := c.Advance(t.Context(), Monday.AddDate(0, 0, 40)); err != nil {
		t.Fatal(err)
	}
	same("late", 6, 8, 1) // a finding puts no case on anybody's list
}

// The summaries give the same count of resolved cases as a report that reads the log.
func TestSummaryCountsMatchReportCounts(t *testing.T) {
	c := VirtualCity(t)
	early, late := c.Open("").Case, c.Open("").Case
	c.Open("")
	c.MustDo(early, "withdraw", "applicant", Monday.Add(time.Hour))
	after := Monday.AddDate(0, 0, 40)
	if err := c.Advance(t.Context(), after); err != nil {
		t.Fatal(err)
	}
	c.MustDo(late, "withdraw", "applicant", after.Add(time.Hour))
	if err := c.RunOnce(t.Context()); err != nil {
		t.Fatal(err)
	}
	var sum store.Count
	o, _, _ := summaries(c)
	for _, g := range o.Groups {
		sum.Late, sum.Resolved, sum.ResolvedLate = sum.Late+g.Late, sum.Resolved+g.Resolved, sum.ResolvedLate+g.ResolvedLate
	}
	due := c.WardReport(report.ReportQuery{}).Cases.Due
	if sum.Resolved != int64(due.Early+due.InTime+due.Late) || sum.ResolvedLate != int64(due.Late) || sum.ResolvedLate != 1 || sum.Late != int64(due.Overdue) {
		t.Errorf("%+v, the report %+v", sum, due)
	}
}

func TestCaseSummariesOfOlderFormatVersionAreRebuilt(t *testing.T) {
	c := VirtualCity(t)
	id := uuid.MustParse(c.Open("").Case)
	if err := c.Advance(t.Context(), Monday.AddDate(0, 0, 40)); err != nil {
		t.Fatal(err)
	}
	Must(t, c.RunOnce(t.Context()))
	want, _, late := summaries(c)
	if late != 1 || len(want.Groups[0].Found) == 0 {
		t.Fatalf("summaries = %+v, want one late case with a finding", want)
	}
	old := store.Summary{
		Case:      id,
		Seq:       c.Row("ward", id.String()).Seq,
		Procedure: "something",
		Found:     "else",
		Opened:    Monday,
		Changed:   Monday,
		Received:  Monday,
	}
	old.Edition = record.LowestSummaryEdition - 1
	if err := c.Store.Summarise(t.Context(), "ward", "", 0, 0, []store.Summary{old}); err != nil {
		t.Fatal(err)
	}
	if got := c.CaseIDs(view.Query{Procedure: "permit"}); len(got) != 1 {
		t.Errorf("asked before that, %d cases are listed", len(got))
	}
	if err := c.Store.Advance(t.Context(), Monday.AddDate(0, 0, 41)); err != nil {
		t.Fatal(err)
	}
	if err := c.RunOnce(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got, _, _ := summaries(c); !cmp.Equal(got, want) {
		t.Errorf("rebuilt summaries (-want +got):\n%s", cmp.Diff(want, got))
	}
}

// configLogSpy is a store that records which districts' configuration logs are read.
type configLogSpy struct {
	store.Store
	into map[string]bool
}

func (l configLogSpy) ConfigLog(ctx context.Context, district string, after int64) iter.Seq2[store.ConfigLogRecord, error] {
	l.into[district] = true
	return l.Store.ConfigLog(ctx, district, after)
}

// The command line starts a new process for each command. The next process finishes what
// the last one left undone, and reads no district in which nothing is left.
func TestNewProcessVisitsOnlyDistrictsWithPendingWork(t *testing.T) {
	c := VirtualCity(t)
	next := func(when string, want ...string) {
		t.Helper()
		l := configLogSpy{c.Store, map[string]bool{}}
		if err := AnotherNode(t, l, nil).RunOnce(t.Context()); err != nil {
			t.Fatal(err)
		}
		if got := slices.Sorted(maps.Keys(l.into)); !slices.Equal(got, want) {
			t.Errorf("%s: looked into %q, want %q", when, got, want)
		}
	}
	edition := func() int64 {
		t.Helper()
		rows, err := c.Store.Summaries(t.Context(), store.SummaryQuery{District: "ward", Limit: 2})
		if err != nil || len(rows) != 1 {
			t.Fatalf("Summaries = %+v, %v; want one row", rows, err)
		}
		return rows[0].Edition
	}
	next("no case")
	c.MustDo(c.Open("").Case, "withdraw", "applicant", Monday.AddDate(0, 0, 8))
	next("a case that has ended", "ward")
	before := edition()
	next("all is done")
	c.Load(strings.Replace(Ward, "units:", PowerCut, 1))
	next("a corrected calendar", "ward")
	if edition() <= before {
		t.Error("the summary is still that of the first calendar")
	}
	next("all is done again")
	o := PermitOpening("")
	o.At = Monday.AddDate(0, 0, 9)
	a, err := c.OpenCase(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	c.MustDo(a.Case, "consult", "an", o.At)
	next("a child that was ordered", "police", "ward")
	if got := c.Rows("police"); len(got) != 1 {
		t.Errorf("children: %+v", got)
	}
	next("the child is there")
	if err := c.Store.Advance(t.Context(), o.At.Add(16*time.Minute)); err != nil {
		t.Fatal(err)
	}
	next("a quarter of an hour later")
	Must(t, c.Store.Advance(t.Context(), o.At.Add(17*time.Hour)))
	next("after midnight", "police", "ward")
	next("at that instant")
}

// A summary that could not be built is built by the next pass of the same engine.
func TestCaseSummaryThatFailedToBuildIsBuiltOnNextSchedulerPass(t *testing.T) {
	s := storetest.NewFaulty(memory.New(memory.Config{Virtual: true}))
	c := NewCity(t, s, nil)
	c.Open("")
	s.Inject(storetest.Fault{Op: "Rows", Call: 1})
	if err := c.RunOnce(t.Context()); !errors.Is(err, errs.ErrUnavailable) {
		t.Fatal(err)
	}
	if err := c.RunOnce(t.Context()); err != nil {
		t.Fatal(err)
	}
	if o, n, _ := summaries(c); n != 1 || o.Behind != 0 {
		t.Errorf("%d cases counted, %d entries behind", n, o.Behind)
	}
}

// corruptJournalStore is a store in which the journal of one case cannot be read.
type corruptJournalStore struct {
	store.Store
	id uuid.UUID
}

func (s *corruptJournalStore) Load(ctx context.Context, keys []store.Key) ([]store.Loaded, error) {
	all, err := s.Store.Load(ctx, keys)
	for i := range all {
		if keys[i].Case == s.id {
			all[i].Journal = nil
			all[i].Damage = &store.CorruptError{District: keys[i].District, Case: s.id, Seq: 1}
		}
	}
	return all, err
}

// A case with a corrupt journal is counted without findings, and tried again at the next
// renewal, even if it has ended.
func TestCaseWithCorruptJournalIsSummarisedWithoutFindingsAndRetriedLater(t *testing.T) {
	s := &corruptJournalStore{Store: memory.New(memory.Config{Virtual: true})}
	c := NewCity(t, s, nil)
	broken, late := c.Open("").Case, Monday.AddDate(0, 0, 40)
	c.MustDo(broken, "withdraw", "applicant", late)
	o := PermitOpening("")
	o.At = late
	o.Applicant = "" // somebody else, so that the case is not filed again
	o.Input["name"] = "Lê Văn C"
	if _, err := c.OpenCase(t.Context(), o); err != nil {
		t.Fatal(err)
	}
	runOnce := func(after time.Duration, wantErr error, wantFound int64) {
		t.Helper()
		if err := s.Advance(t.Context(), late.Add(after)); err != nil {
			t.Fatal(err)
		}
		if err := c.RunOnce(t.Context()); !errors.Is(err, wantErr) {
			t.Errorf("after %s: %v, want %v", after, err, wantErr)
		}
		o, cases, _ := summaries(c)
		var found int64
		for _, g := range o.Groups {
			if len(g.Found) > 0 {
				found += g.Cases
			}
		}
		if cases != 2 || o.Behind != 0 || found != wantFound {
			t.Errorf("after %s: %d cases counted, %d with findings, %d entries behind", after, cases, found, o.Behind)
		}
	}
	s.id = uuid.MustParse(broken)
	runOnce(0, errs.ErrCorrupt, 0)
	runOnce(time.Minute, nil, 0)
	runOnce(16*time.Minute, errs.ErrCorrupt, 0)
	s.id = uuid.Nil
	runOnce(32*time.Minute, nil, 1)
}

// summaryCounter counts the summaries that are written.
type summaryCounter struct {
	store.Store
	written int
}

func (s *summaryCounter) Summarise(ctx context.Context, district, reader string, from, to int64, rows []store.Summary) error {
	s.written += len(rows)
	return s.Store.Summarise(ctx, district, reader, from, to, rows)
}

// The entries of two cases alternate over three pages of the log. A summary whose write has failed covers none of them.
func TestRunOfJournalEntriesCausesOneSummaryWritePerCase(t *testing.T) {
	for _, source := range []string{"own commits", "the log", "the log after a failed write"} {
		t.Run(source, func(t *testing.T) {
			counter := &summaryCounter{Store: memory.New(memory.Config{Virtual: true})}
			s := storetest.NewFaulty(counter)
			c := NewCity(t, s, nil)
			ids := []string{c.Open("").Case, c.Open("").Case}
			for range cursor.PageSize/2 + 1 {
				for _, id := range ids {
					c.MustDo(id, "claim", "an", Monday)
					c.MustDo(id, "release", "an", Monday)
				}
			}

			switch source {
			case "the log":
				c = AnotherNode(t, s, nil)
			case "the log after a failed write":
				s.Inject(storetest.Fault{Op: "Summarise", Call: 1})
				if err := c.RunOnce(t.Context()); !errors.Is(err, errs.ErrUnavailable) {
					t.Fatal(err)
				}
			}
			Must(t, c.RunOnce(t.Context()))

			if o, n, _ := summaries(c); counter.written != 2 || n != 2 || o.Behind != 0 {
				t.Errorf("%d summaries written, %d cases counted, %d entries behind", counter.written, n, o.Behind)
			}
			c.CheckAudit()
		})
	}
}

// forgedOpeningStore is a store whose cases begin with an entry that has a sound hash, but cannot be applied.
type forgedOpeningStore struct{ store.Store }

func (s forgedOpeningStore) Load(ctx context.Context, keys []store.Key) ([]store.Loaded, error) {
	all, err := s.Store.Load(ctx, keys)
	for i := range all {
		prev, entry, decodeErr := journal.DecodeEntry(all[i].Journal[0].Bytes)
		entry.Kind = journal.Resumed
		forged, encodeErr := record.EncodeEntry(prev, &entry)
		all[i].Journal = []store.Record{forged}
		all[i].Seq = 1
		err = errors.Join(err, decodeErr, encodeErr)
	}
	return all, err
}

func TestCorruptJournalEntryGivesErrorAndProvisionalCaseSummary(t *testing.T) {
	c := VirtualCity(t)
	c.Open("")
	other := AnotherNode(t, forgedOpeningStore{c.Store}, nil)
	if err := other.RunOnce(t.Context()); !errors.Is(err, errs.ErrCorrupt) {
		t.Fatal(err)
	}

	rows, err := c.Store.Summaries(t.Context(), store.SummaryQuery{District: "ward", Limit: 2})
	if err != nil || len(rows) != 1 || rows[0].Edition != record.ProvisionalEdition {
		t.Errorf("summaries: %+v, %v", rows, err)
	}
}

// A case that waits is summarised about once a day, although the engine looks every quarter of an hour.
func TestSummaryOfIdleCaseIsRewrittenAboutOnceADay(t *testing.T) {
	s := &summaryCounter{Store: memory.New(memory.Config{Virtual: true})}
	c := NewCity(t, s, nil)
	id := c.Open("").Case
	const days = 14
	for now := Monday; now.Before(Monday.AddDate(0, 0, days)); now = now.Add(15 * time.Minute) {
		Must(t, s.Advance(t.Context(), now))
		Must(t, c.RunOnce(t.Context()))
	}
	if renewals := s.written - int(c.Row("ward", id).Seq); renewals < days/2 || renewals > 2*days {
		t.Errorf("%d summaries in %d days, beside those for new entries", renewals, days)
	}
}
