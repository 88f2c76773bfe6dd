package storetest

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// summary returns a sample summary of an open case, as of journal entry seq. The case's ID is derived from c.
//
//i18n:keep sample
func summary(c int, seq int64) store.Summary {
	return store.Summary{
		Case: id(c), Seq: seq, Edition: 1, Procedure: "copy", State: "check", Unit: "một-cửa", Officer: "lan",
		Month: "2026-03", Due: hour(20), Late: hour(30), RefreshAt: hour(5), Found: "idle overdue",
		Resolved: hour(4), ResolvedLate: true, Opened: start, Changed: hour(seq), AwaitsAnswerFrom: "lan một-cửa/",
		Received: start, CountsIn: "2026-03-30", CountedAt: hour(seq + 1), WorklistRow: fmt.Sprintf(`{"seq":%d}`, seq),
		Figures: store.FiguresOf([]store.Figure{{Step: "check", Party: "một-cửa", Amounts: store.Amounts{Count: 1}}}),
	}
}

// paged returns all summaries that match q, by calling s.Summaries with pages of q.Limit rows.
func paged(t testing.TB, s store.Store, q store.SummaryQuery) (all []store.Summary) {
	t.Helper()
	for {
		page, err := s.Summaries(ctx, q)
		ok(t, err)

		all = append(all, page...)
		if len(page) < q.Limit {
			return all
		}
		last := page[len(page)-1].PageKey(q.Order)
		q.After = &last
	}
}

// endSummary modifies row to describe a case that has ended with the given outcome. It clears the assignee and the due
// dates, because a store refuses an ended case that has them.
func endSummary(row *store.Summary, outcome string) {
	row.Outcome = outcome
	row.Unit = ""
	row.Officer = ""
	row.Due = time.Time{}
	row.Late = time.Time{}
}

// inEveryOrder returns six copies of the query for district "d1": one for each sort order, ascending and descending.
// The copies alternate between the two given page sizes.
func inEveryOrder(query store.SummaryQuery, small, large int) []store.SummaryQuery {
	var queries []store.SummaryQuery
	for n, limit := range []int{small, large, small, large, small, large} {
		query.District = "d1"
		query.Limit = limit
		query.Order = store.Order(n % 3)
		query.Descending = n > 2
		queries = append(queries, query)
	}
	return queries
}

// sortSummaries sorts rows in place into the order in which a store must return them for the query.
func sortSummaries(rows []store.Summary, query store.SummaryQuery) {
	slices.SortFunc(rows, func(a, b store.Summary) int { return a.PageKey(query.Order).Compare(b.PageKey(query.Order)) })
	if query.Descending {
		slices.Reverse(rows)
	}
}

var summaryChecks = []Check{
	{Name: "summaries are kept with the position of their reader, or not at all", Run: checkSummarise},
	{Name: "summaries are chosen, page by page", Run: checkSummaryQueries},
	{Name: "summaries are selected by search terms, however many cases match", Run: checkSummarySearch},
	{Name: "summaries of confidential cases are selected by reader", Run: checkSummaryReader},
	{Name: "counts are those of the rows, whatever was written", Run: checkCounts},
	{Name: "totals are those of the rows, and their revisions tell each change", Run: checkTotals},
	{Name: "malformed figures are refused", Run: checkMalformedFigures},
	{Name: "summaries of an earlier edition, or past their refresh time, are outdated", Run: checkOutdated},
}

// checkSummarise checks that Summarise writes case summaries, and atomically moves the cursor that records how much of
// the log has been summarised. It also checks that an older summary (one with a lower Seq) does not replace a newer
// one.
func checkSummarise(t testing.TB, db store.Store) {
	wantStored := func(want ...store.Summary) {
		t.Helper()
		got, err := db.Summaries(ctx, store.SummaryQuery{District: "d1", Limit: 10})
		ok(t, err)
		same(t, "summaries", got, want)
		cursor, err := db.Cursor(ctx, "d1", "summary")
		ok(t, err)
		same(t, "cursor", cursor, 5)
	}

	enrol(t, db, "d1", "d2")
	first := summary(1, 3)
	second := store.Summary{Case: id(2), Seq: 1, Opened: hour(1), Changed: hour(1), Received: hour(1)}
	ok(t, db.Summarise(ctx, "d1", "summary", 0, 5, []store.Summary{first, second}))
	wantStored(first, second)

	asked, err := db.AwaitingAnswer(ctx, "d1", first.Changed)
	ok(t, err)
	same(t, "asked", asked, map[uuid.UUID]string{first.Case: first.AwaitsAnswerFrom})

	// A refused call must store neither the rows nor the cursor. The calls below have a wrong current position, an
	// unknown district, a cursor that would move backwards, and a duplicate case.
	later := summary(2, 4)
	later.Opened = hour(1)
	wantError(t, db.Summarise(ctx, "d1", "summary", 0, 9, []store.Summary{later}), store.ErrConflict)
	wantError(t, db.Summarise(ctx, "d1", "summary", 4, 9, []store.Summary{later}), store.ErrConflict)
	wantError(t, db.Summarise(ctx, "nowhere", "summary", 0, 9, []store.Summary{later}), store.ErrNotFound)
	wantError(t, db.Summarise(ctx, "nowhere", "summary", 0, 0, []store.Summary{later}), store.ErrNotFound)
	wantError(t, db.Summarise(ctx, "d1", "summary", 5, 4, nil), store.ErrInvalid)
	wantError(t, db.Summarise(ctx, "d1", "summary", 5, 5, []store.Summary{later, later}), store.ErrInvalid)
	wantStored(first, second)

	olderThanStored := summary(1, 2)
	ok(t, db.Summarise(ctx, "d1", "summary", 5, 5, []store.Summary{olderThanStored, later}))
	wantStored(first, later)

	first.State = "sign"
	// a recomputed summary with the same Seq replaces the stored summary
	ok(t, db.Summarise(ctx, "d1", "", 5, 5, []store.Summary{first}))
	wantStored(first, later)
}

// checkSummaryQueries checks that Summaries filters, sorts and pages correctly, by running each query in summaryFilters
// in every sort order. It then checks that Count groups the same rows correctly.
func checkSummaryQueries(t testing.TB, db store.Store) {
	enrol(t, db, "d1", "d2")
	var rows []store.Summary
	for i := range 30 {
		row := summary(i, 1)
		row.Procedure = []string{"copy", "birth"}[i%2]
		row.State = []string{"a", "b", "c"}[i%3]
		row.Unit = []string{"u", "v"}[i/15]
		row.Due = hour(int64(i / 2))
		row.Late = hour(int64(40 - i))
		row.Opened = hour(int64(i * 7 % 10))
		row.Changed = hour(int64(10 + i%4))
		row.Received = hour(int64(-i % 7))

		// One case in five has ended, for the filters by status and outcome, and so that some rows have no due date.
		if i%5 == 0 {
			endSummary(&row, "granted")
		}
		rows = append(rows, row)
	}
	ok(t, db.Summarise(ctx, "d1", "r", 0, 1, rows))
	ok(t, db.Summarise(ctx, "d2", "r", 0, 1, rows[:3])) // must be in no result of d1

	for name, filter := range summaryFilters {
		want := slices.DeleteFunc(slices.Clone(rows), func(r store.Summary) bool { return !filter.keep(r) })
		for _, query := range inEveryOrder(filter.query, 4, 100) {
			sortSummaries(want, query)
			same(t, name, paged(t, db, query), want)
		}
	}

	_, err := db.Summaries(ctx, store.SummaryQuery{District: "d1"}) // a query needs a limit
	wantError(t, err, store.ErrInvalid)

	// The expected numbers of groups are:
	//
	//   - 2: open and granted cases are always counted separately. Month and Found are the same in all rows.
	//   - 4: the two procedures split each of those groups.
	//   - 6: the two units split only the open groups, because an ended case has no unit.
	wantGroups(t, db, store.Grouping{Found: true}, 2)
	wantGroups(t, db, store.Grouping{Procedure: true}, 4)
	wantGroups(t, db, store.Grouping{Month: true, Found: true}, 2)
	wantGroups(t, db, store.Grouping{Procedure: true, Month: true, Unit: true}, 6)
}

// summaryFilters lists the queries that checkSummaryQueries runs. Each comes with a function that reports whether a
// given row belongs in the query's result.
var summaryFilters = map[string]struct {
	query store.SummaryQuery
	keep  func(store.Summary) bool
}{
	"all": {
		store.SummaryQuery{},
		func(store.Summary) bool { return true },
	},
	"a procedure": {
		store.SummaryQuery{Procedure: "birth"},
		func(r store.Summary) bool { return r.Procedure == "birth" },
	},
	"a state of a unit, open": {
		store.SummaryQuery{State: "b", Unit: "v", Status: store.Open},
		func(r store.Summary) bool { return r.State == "b" && r.Unit == "v" && r.Outcome == "" },
	},
	"ended": {
		store.SummaryQuery{Status: store.Ended},
		func(r store.Summary) bool { return r.Outcome != "" },
	},
	"nobody's": {
		store.SummaryQuery{Officer: "minh"},
		func(store.Summary) bool { return false },
	},
	"late by hour 20": {
		store.SummaryQuery{Late: hour(20)},
		func(r store.Summary) bool { return !r.Late.IsZero() && r.Late.Before(hour(20)) },
	},
	"granted": {
		store.SummaryQuery{Outcome: "granted"},
		func(r store.Summary) bool { return r.Outcome == "granted" },
	},
	"due by hour 20": {
		store.SummaryQuery{Due: store.TimeRange{Until: hour(20)}},
		func(r store.Summary) bool { return !r.Due.IsZero() && r.Due.Before(hour(20)) },
	},
	"due from hour 9": {
		store.SummaryQuery{Due: store.TimeRange{From: hour(9)}},
		func(r store.Summary) bool { return !r.Due.IsZero() && !r.Due.Before(hour(9)) },
	},
	"received earlier": {
		store.SummaryQuery{Received: store.TimeRange{From: hour(-4), Until: hour(-1)}},
		func(r store.Summary) bool { return !r.Received.Before(hour(-4)) && r.Received.Before(hour(-1)) },
	},
	"a day's": {
		store.SummaryQuery{Opened: store.TimeRange{From: hour(3), Until: hour(6)}, Changed: store.TimeRange{From: hour(11)}},
		func(r store.Summary) bool {
			return !r.Opened.Before(hour(3)) && r.Opened.Before(hour(6)) && !r.Changed.Before(hour(11))
		},
	},
}

// wantGroups checks the result of s.Count for the 30 case summaries that checkSummaryQueries stores. It fails the test
// unless all 30 are counted, 8 are late, and the grouping produces the expected number of groups.
func wantGroups(t testing.TB, s store.Store, by store.Grouping, groups int) {
	t.Helper()
	all, err := s.Count(ctx, []string{"d1"}, hour(20), by)
	ok(t, err)
	counts := all["d1"]

	var cases, late int64
	for _, count := range counts {
		cases += count.Cases
		late += count.Late

		// Besides its outcome, a group has only the fields that were asked for. An ended case has no unit.
		wrongMonth := (count.Month == "2026-03") != by.Month
		wrongProcedure := (count.Procedure != "") != by.Procedure
		wrongUnit := (count.Unit != "") != (by.Unit && count.Outcome == "")
		wrongFound := (count.Found == "idle overdue") != by.Found
		if wrongMonth || wrongProcedure || wrongUnit || wrongFound {
			t.Errorf("by %+v: %+v", by, count)
		}
	}

	// Rows 21 to 29 are late at hour 20, except row 25, which has ended.
	if cases != 30 || late != 8 || len(counts) != groups {
		t.Errorf("by %+v: %d cases, %d late, in %d groups", by, cases, late, len(counts))
	}
}

// checkSummarySearch checks that Summaries finds cases by a prefix of a name or by the end of a case number. It repeats
// the searches after adding over 10,000 matching values, because the SQL stores then use a different query. Finally it
// checks that an erased name is no longer found.
func checkSummarySearch(t testing.TB, db store.Store) {
	enrol(t, db, "d1", "d2")
	names := []string{"nguyen van an", "nguyen thi binh", "an van nguyen", "le an"}
	var cases []store.Change
	var rows []store.Summary
	for i := range 24 {
		ch := opening("d1", i, []string{"A-1201-", "A-1202-", ""}[i%3])
		// A search must look only at the searchable copy of a name ("@find>name"), and not at the original ("name").
		// The two differ here, so that a mix-up shows.
		ch.Private = []store.PrivateValue{
			{Seq: 1, Name: "@find>name", Value: []byte(names[i%4])},
			{Seq: 1, Name: "name", Value: []byte("nguyen")},
		}
		cases = append(cases, ch)

		row := summary(i, 1)
		row.Opened = hour(int64(i * 7 % 10))
		row.Due = hour(int64(i * 3 % 7))
		// One case in three has ended, for the search that also asks for open cases.
		if i%3 == 2 {
			endSummary(&row, "granted")
		}
		rows = append(rows, row)
	}

	win(t, db, cases...)
	other := opening("d2", 0, "A-1201-") // must be in no result of d1
	other.Private = cases[0].Private
	win(t, db, other)
	ok(t, db.Summarise(ctx, "d1", "r", 0, 1, rows))
	ok(t, db.Summarise(ctx, "d2", "r", 0, 1, rows[:1]))
	wantSearches(t, db, rows)

	// The SQL stores use a different query when many values match. More than 10,000 matches are enough to trigger it.
	many := opening("d1", 99, "") // this case has no summary, so it must be in no result
	for i := range 10_001 {
		value := store.PrivateValue{Seq: 1, Name: fmt.Sprint("@find>", i), Value: []byte("nguyen v")}
		many.Private = append(many.Private, value)
	}
	win(t, db, many)
	wantSearches(t, db, rows)

	// Erasing "name" also erases its searchable copy. That leaves five of the six cases named "nguyen van an".
	erased, err := db.Erase(ctx, "d1", id(4), 1, math.MaxInt64, "name")
	ok(t, err)
	same(t, "erased", erased, 1)
	query := store.SummaryQuery{District: "d1", Limit: 40, Search: store.SearchTerms{Prefixes: [2]string{"nguyen v"}}}
	same(t, "after it is erased", len(paged(t, db, query)), 5)
}

func checkSummaryReader(t testing.TB, db store.Store) {
	enrol(t, db, "d1")
	var rows []store.Summary
	for i, readers := range []string{"an", "a_n binh", "binh an chi", "lan anh", "", "an"} {
		win(t, db, opening("d1", i, ""))
		row := summary(i, 1)
		row.Opened = hour(int64(i))
		row.Found = store.ConfidentialMark
		row.WorklistRow = readers
		rows = append(rows, row)
	}
	rows[5].Found = "" // an ordinary case
	ok(t, db.Summarise(ctx, "d1", "r", 0, 1, rows))

	for reader, want := range map[string][]store.Summary{
		"an":  {rows[0], rows[2], rows[4]},
		"a_n": {rows[1], rows[4]},
		"a":   {rows[4]},
	} {
		got, err := db.Summaries(ctx, store.SummaryQuery{District: "d1", Reader: reader, Limit: 10})
		ok(t, err)
		same(t, "the cases of "+reader, got, want)
	}
}

// summarySearches lists the searches by name and case number that checkSummarySearch tests. Each query is paired with a
// function that reports whether it must find the i'th sample case. The sample cases cycle through four names and three
// number series, hence i%4 and i%3.
var summarySearches = []struct {
	query store.SummaryQuery
	keep  func(i int) bool
}{
	{
		store.SummaryQuery{Search: store.SearchTerms{Prefixes: [2]string{"nguyen v"}}},
		func(i int) bool { return i%4 == 0 },
	},
	{
		store.SummaryQuery{Search: store.SearchTerms{Prefixes: [2]string{"nguyen", "le"}}},
		func(i int) bool { return i%4 != 2 },
	},
	{
		store.SummaryQuery{Search: store.SearchTerms{Prefixes: [2]string{"nguyen", "an"}}, Status: store.Open},
		func(i int) bool { return i%4 != 3 && i%3 != 2 },
	},
	{
		store.SummaryQuery{Search: store.SearchTerms{Prefixes: [2]string{"0002", "le"}, NumberEnd: store.Number{Count: 2}}},
		func(i int) bool { return i%4 == 3 || i == 3 || i == 4 },
	},
	{
		store.SummaryQuery{Search: store.SearchTerms{NumberEnd: store.Number{Series: "1202-", Count: 3}}},
		func(i int) bool { return i == 7 },
	},
	{
		store.SummaryQuery{Search: store.SearchTerms{Prefixes: [2]string{"van"}}},
		func(int) bool { return false },
	},
}

// wantSearches runs each query in summarySearches in every sort order, and fails the test unless it finds the expected
// cases. The rows are the stored summaries, and rows[i] must belong to the case id(i).
func wantSearches(t testing.TB, s store.Store, rows []store.Summary) {
	t.Helper()
	for searchIndex, search := range summarySearches {
		var want []store.Summary
		for i, row := range rows {
			if search.keep(i) {
				want = append(want, row)
			}
		}

		for orderIndex, query := range inEveryOrder(search.query, 5, 40) {
			sortSummaries(want, query)
			same(t, fmt.Sprintf("sought %d, order %d", searchIndex, orderIndex), paged(t, s, query), want)
		}
	}
}

// checkCounts checks that the counts which a store maintains stay correct as case summaries are replaced. After each
// random write, it compares Count for all 16 groupings with counts computed from the stored rows.
func checkCounts(t testing.TB, s store.Store) {
	enrol(t, s, "d1", "d2")
	rnd := rand.New(rand.NewPCG(1, 2))
	for range 40 {
		page := randomSummaries(rnd)
		district := oneOf(rnd, "d1", "d2")
		now := hour(rnd.Int64N(9))
		ok(t, s.Summarise(ctx, district, "r", 0, 0, page))

		rows, err := s.Summaries(ctx, store.SummaryQuery{District: district, Limit: 99})
		ok(t, err)

		for bits := range 16 {
			by := store.Grouping{Procedure: bits&1 > 0, Month: bits&2 > 0, Unit: bits&4 > 0, Found: bits&8 > 0}
			all, err := s.Count(ctx, []string{"d2", "d1"}, now, by)
			ok(t, err)

			got := map[store.Group]store.Count{}
			for _, count := range all[district] {
				got[count.Group] = count
			}
			want := countRows(rows, now, by)
			same(t, fmt.Sprintf("by %+v", by), got, want)
			same(t, "groups", len(all[district]), len(want)) // got would hide a group that is returned twice
		}
	}
}

// randomSummaries returns random summaries for some of twelve test cases. Each case is omitted one time in three, so
// that a write replaces some stored summaries and leaves others unchanged.
//
//i18n:keep sample
func randomSummaries(rnd *rand.Rand) []store.Summary {
	var page []store.Summary
	for n := range 12 {
		if rnd.IntN(3) == 0 {
			continue
		}

		row := summary(n, rnd.Int64N(9)+1)
		row.Procedure = oneOf(rnd, "copy", "birth")
		row.Month = oneOf(rnd, "2026-03", "2026-04")
		row.Unit = oneOf(rnd, "một-cửa", "tư-pháp")
		row.Found = oneOf(rnd, "", "idle", "idle overdue")
		row.Late = hour(rnd.Int64N(9))

		// About one case in three has ended, so that a write can also move a case to another outcome.
		if rnd.IntN(3) == 0 {
			endSummary(&row, oneOf(rnd, "granted", "refused"))
		}
		// A case is resolved once the offices have finished their work, so it may still be open while its result awaits
		// collection. Mark all ended cases and some open ones as resolved, and about half of those as late.
		if row.Outcome != "" || rnd.IntN(3) == 0 {
			row.Resolved = hour(7)
			row.ResolvedLate = rnd.IntN(2) == 0
		} else {
			row.Resolved = time.Time{}
			row.ResolvedLate = false
		}
		page = append(page, row)
	}
	return page
}

func oneOf(rnd *rand.Rand, choices ...string) string { return choices[rnd.IntN(len(choices))] }

// countRows returns the counts that [store.Summaries.Count] must report for the given case summaries, keyed by group.
func countRows(rows []store.Summary, now time.Time, by store.Grouping) map[store.Group]store.Count {
	counts := map[store.Group]store.Count{}
	for _, row := range rows {
		group := by.Reduce(row.Group())
		count := counts[group]
		count.Group = group
		count.Cases++

		// A row with a zero Late, such as that of an ended case, is never late.
		if !row.Late.IsZero() && row.Late.Before(now) {
			count.Late++
			if count.LateSince.IsZero() || row.Late.Before(count.LateSince) {
				count.LateSince = row.Late
			}
		}

		if !row.Resolved.IsZero() {
			count.Resolved++
		}
		if row.ResolvedLate {
			count.ResolvedLate++
		}
		counts[group] = count
	}
	return counts
}

// checkOutdated checks that Outdated finds the case summaries that must be recomputed. These are the summaries of an
// older edition, and the summaries of the current edition whose RefreshAt has been reached.
func checkOutdated(t testing.TB, db store.Store) {
	enrol(t, db, "d1")
	row := func(n int, edition int64, refreshAt time.Time) store.Summary {
		r := summary(n, 1)
		r.Edition = edition
		r.RefreshAt = refreshAt
		return r
	}
	old := row(1, 1, time.Time{})
	soon := row(2, 2, hour(5))
	later := row(3, 2, hour(9))
	never := row(4, 2, time.Time{})
	ok(t, db.Summarise(ctx, "d1", "r", 0, 1, []store.Summary{old, soon, later, never}))

	outdated := func(edition int64, now time.Time, limit int, want ...uuid.UUID) {
		t.Helper()
		got, err := db.Outdated(ctx, "d1", edition, now, limit)
		ok(t, err)
		slices.SortFunc(got, compareIDs)
		same(t, "outdated", got, want)
	}
	// Rows of a later edition are not outdated, even after their refresh time. Otherwise an older release would
	// overwrite the rows of a newer release during an upgrade.
	outdated(1, hour(99), 9)
	outdated(2, hour(5).Add(-time.Microsecond), 9, id(1))
	outdated(2, hour(5), 9, id(1), id(2))
	outdated(2, hour(99), 9, id(1), id(2), id(3))
	outdated(3, start, 9, id(1), id(2), id(3), id(4))

	got, err := db.Outdated(ctx, "d1", 3, start, 2)
	ok(t, err)
	same(t, "a page", len(got), 2)
}
