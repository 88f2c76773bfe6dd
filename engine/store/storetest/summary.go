package storetest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// summary returns the summary of case c at seq.
//
//i18n:keep sample
func summary(c int, seq int64) store.Summary {
	return store.Summary{
		Case: id(c), Seq: seq, Edition: 1, Procedure: "copy", State: "check", Unit: "một-cửa", Officer: "lan",
		Month: "2026-03", Due: hour(20), Late: hour(30), RefreshAt: hour(5), Found: "idle overdue",
		Settled: hour(4), SettledLate: true, Opened: start, Changed: hour(seq), AwaitsAnswerFrom: "lan một-cửa/",
	}
}

// paged reads the summaries that match, page by page.
func paged(t testing.TB, s store.Store, q store.SummaryQuery) (all []store.Summary) {
	t.Helper()
	for {
		page, err := s.Summaries(ctx, q)
		ok(t, err)
		if all = append(all, page...); len(page) < q.Limit {
			return all
		}
		last := page[len(page)-1].PageKey(q.Order)
		q.After = &last
	}
}

//i18n:keep sample
var summaryChecks = []Check{
	{Name: "summaries are kept with the position of their reader, or not at all", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1", "d2")
		a := summary(1, 3)
		b := store.Summary{Case: id(2), Seq: 1, Opened: hour(1), Changed: hour(1)}
		ok(t, s.Summarise(ctx, "d1", "summary", 0, 5, []store.Summary{a, b}))
		kept := func(want ...store.Summary) {
			t.Helper()
			got, err := s.Summaries(ctx, store.SummaryQuery{District: "d1", Limit: 10})
			ok(t, err)
			same(t, "summaries", got, want)
			cursor, err := s.Cursor(ctx, "d1", "summary")
			ok(t, err)
			same(t, "cursor", cursor, 5)
		}
		kept(a, b)
		asked, err := s.AwaitingAnswer(ctx, "d1", a.Changed)
		ok(t, err)
		same(t, "asked", asked, map[uuid.UUID]string{a.Case: a.AwaitsAnswerFrom})
		later := summary(2, 4)
		later.Opened = hour(1)
		wantError(t, s.Summarise(ctx, "d1", "summary", 0, 9, []store.Summary{later}), store.ErrConflict)
		wantError(t, s.Summarise(ctx, "d1", "summary", 4, 9, []store.Summary{later}), store.ErrConflict)
		wantError(t, s.Summarise(ctx, "nowhere", "summary", 0, 9, []store.Summary{later}), store.ErrNotFound)
		wantError(t, s.Summarise(ctx, "nowhere", "summary", 0, 0, []store.Summary{later}), store.ErrNotFound)
		wantError(t, s.Summarise(ctx, "d1", "summary", 5, 4, nil), store.ErrInvalid)
		wantError(t, s.Summarise(ctx, "d1", "summary", 5, 5, []store.Summary{later, later}), store.ErrInvalid)
		kept(a, b)
		ok(t, s.Summarise(ctx, "d1", "summary", 5, 5, []store.Summary{summary(1, 2), later})) // the first is older than the stored row
		kept(a, later)
		a.State = "sign"
		ok(t, s.Summarise(ctx, "d1", "", 5, 5, []store.Summary{a})) // the same entry, recomputed
		kept(a, later)
	}},
	{Name: "summaries are chosen, page by page", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1", "d2")
		var rows []store.Summary
		for i := range 30 {
			r := summary(i, 1)
			r.Procedure = []string{"copy", "birth"}[i%2]
			r.State = []string{"a", "b", "c"}[i%3]
			r.Unit = []string{"u", "v"}[i/15]
			if i%5 == 0 {
				r.Outcome, r.Unit, r.Officer, r.Due, r.Late = "granted", "", "", time.Time{}, time.Time{}
			} else {
				r.Due, r.Late = hour(int64(i/2)), hour(int64(40-i))
			}
			r.Opened, r.Changed = hour(int64(i*7%10)), hour(int64(10+i%4))
			rows = append(rows, r)
		}
		ok(t, s.Summarise(ctx, "d1", "r", 0, 1, rows))
		ok(t, s.Summarise(ctx, "d2", "r", 0, 1, rows[:3]))
		for name, c := range map[string]struct {
			q    store.SummaryQuery
			keep func(store.Summary) bool
		}{
			"all":         {store.SummaryQuery{}, func(store.Summary) bool { return true }},
			"a procedure": {store.SummaryQuery{Procedure: "birth"}, func(r store.Summary) bool { return r.Procedure == "birth" }},
			"a state of a unit, open": {store.SummaryQuery{State: "b", Unit: "v", Status: store.Open},
				func(r store.Summary) bool { return r.State == "b" && r.Unit == "v" && r.Outcome == "" }},
			"ended":           {store.SummaryQuery{Status: store.Ended}, func(r store.Summary) bool { return r.Outcome != "" }},
			"nobody's":        {store.SummaryQuery{Officer: "minh"}, func(store.Summary) bool { return false }},
			"late by hour 20": {store.SummaryQuery{Late: hour(20)}, func(r store.Summary) bool { return !r.Late.IsZero() && r.Late.Before(hour(20)) }},
			"granted":         {store.SummaryQuery{Outcome: "granted"}, func(r store.Summary) bool { return r.Outcome == "granted" }},
			"due by hour 20":  {store.SummaryQuery{Due: store.TimeRange{Until: hour(20)}}, func(r store.Summary) bool { return !r.Due.IsZero() && r.Due.Before(hour(20)) }},
			"due from hour 9": {store.SummaryQuery{Due: store.TimeRange{From: hour(9)}}, func(r store.Summary) bool { return !r.Due.IsZero() && !r.Due.Before(hour(9)) }},
			"a day's": {store.SummaryQuery{Opened: store.TimeRange{From: hour(3), Until: hour(6)}, Changed: store.TimeRange{From: hour(11)}},
				func(r store.Summary) bool {
					return !r.Opened.Before(hour(3)) && r.Opened.Before(hour(6)) && !r.Changed.Before(hour(11))
				}},
		} {
			want := slices.DeleteFunc(slices.Clone(rows), func(r store.Summary) bool { return !c.keep(r) })
			for n, limit := range []int{4, 100, 4, 100, 4, 100} {
				c.q.District = "d1"
				c.q.Limit = limit
				c.q.Order = store.Order(n % 3)
				c.q.Descending = n > 2
				slices.SortFunc(want, func(a, b store.Summary) int { return a.PageKey(c.q.Order).Compare(b.PageKey(c.q.Order)) })
				if c.q.Descending {
					slices.Reverse(want)
				}
				same(t, name, paged(t, s, c.q), want)
			}
		}
		_, err := s.Summaries(ctx, store.SummaryQuery{District: "d1"})
		wantError(t, err, store.ErrInvalid)
		for by, groups := range map[store.Grouping]int{{Found: true}: 2, {Procedure: true}: 4, {Month: true, Found: true}: 2, {Procedure: true, Month: true, Unit: true}: 6} {
			all, err := s.Count(ctx, []string{"d1"}, hour(20), by)
			ok(t, err)
			counts := all["d1"]
			sum, late := int64(0), int64(0)
			for _, c := range counts {
				sum, late = sum+c.Cases, late+c.Late
				if (c.Month == "2026-03") != by.Month || (c.Procedure != "") != by.Procedure || (c.Unit != "") != (by.Unit && c.Outcome == "") || (c.Found == "idle overdue") != by.Found {
					t.Errorf("by %+v: %+v", by, c)
				}
			}
			if sum != 30 || late != 8 || len(counts) != groups {
				t.Errorf("by %+v: %d cases, %d late, in %d groups", by, sum, late, len(counts))
			}
		}
	}},
	{Name: "summaries are selected by search terms, however many cases match", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1", "d2")
		names := []string{"nguyen van an", "nguyen thi binh", "an van nguyen", "le an"}
		var cases []store.Change
		var rows []store.Summary
		for i := range 24 {
			c := opening("d1", i, []string{"A-1201-", "A-1202-", ""}[i%3])
			c.Private = []store.PrivateValue{{Seq: 1, Name: "@find>name", Value: []byte(names[i%4])}, {Seq: 1, Name: "name", Value: []byte("nguyen")}}
			r := summary(i, 1)
			if r.Opened, r.Due = hour(int64(i*7%10)), hour(int64(i*3%7)); i%3 == 2 {
				r.Outcome, r.Unit, r.Officer, r.Due, r.Late = "granted", "", "", time.Time{}, time.Time{}
			}
			cases, rows = append(cases, c), append(rows, r)
		}
		win(t, s, cases...)
		other := opening("d2", 0, "A-1201-")
		other.Private = cases[0].Private
		win(t, s, other)
		ok(t, s.Summarise(ctx, "d1", "r", 0, 1, rows))
		ok(t, s.Summarise(ctx, "d2", "r", 0, 1, rows[:1]))
		look := func() {
			t.Helper()
			for i, c := range []struct {
				q    store.SummaryQuery
				keep func(i int) bool
			}{
				{store.SummaryQuery{Search: store.SearchTerms{Prefixes: [2]string{"nguyen v"}}}, func(i int) bool { return i%4 == 0 }},
				{store.SummaryQuery{Search: store.SearchTerms{Prefixes: [2]string{"nguyen", "le"}}}, func(i int) bool { return i%4 != 2 }},
				{store.SummaryQuery{Search: store.SearchTerms{Prefixes: [2]string{"nguyen", "an"}}, Status: store.Open}, func(i int) bool { return i%4 != 3 && i%3 != 2 }},
				{store.SummaryQuery{Search: store.SearchTerms{Prefixes: [2]string{"0002", "le"}, NumberEnd: store.Number{Count: 2}}}, func(i int) bool { return i%4 == 3 || i == 3 || i == 4 }},
				{store.SummaryQuery{Search: store.SearchTerms{NumberEnd: store.Number{Series: "1202-", Count: 3}}}, func(i int) bool { return i == 7 }},
				{store.SummaryQuery{Search: store.SearchTerms{Prefixes: [2]string{"van"}}}, func(int) bool { return false }},
			} {
				for n, limit := range []int{5, 40, 5, 40, 5, 40} {
					c.q.District = "d1"
					c.q.Limit = limit
					c.q.Order = store.Order(n % 3)
					c.q.Descending = n > 2
					var want []store.Summary
					for i := range rows {
						if c.keep(i) {
							want = append(want, rows[i])
						}
					}
					slices.SortFunc(want, func(a, b store.Summary) int { return a.PageKey(c.q.Order).Compare(b.PageKey(c.q.Order)) })
					if c.q.Descending {
						slices.Reverse(want)
					}
					same(t, fmt.Sprintf("sought %d, order %d", i, n), paged(t, s, c.q), want)
				}
			}
		}
		look()
		many := opening("d1", 99, "") // which has no summary yet
		for i := range 10_001 {
			many.Private = append(many.Private, store.PrivateValue{Seq: 1, Name: fmt.Sprint("@find>", i), Value: []byte("nguyen v")})
		}
		win(t, s, many)
		look()
		n, err := s.Erase(ctx, "d1", id(4), "name")
		ok(t, err)
		same(t, "erased", n, 1)
		same(t, "after it is erased", len(paged(t, s, store.SummaryQuery{District: "d1", Limit: 40, Search: store.SearchTerms{Prefixes: [2]string{"nguyen v"}}})), 5)
	}},
	{Name: "counts are those of the rows, whatever was written", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1", "d2")
		pick := rand.New(rand.NewPCG(1, 2))
		oneOf := func(of ...string) string { return of[pick.IntN(len(of))] }
		for range 40 {
			var page []store.Summary
			for c := range 12 {
				if pick.IntN(3) == 0 {
					continue
				}
				r := summary(c, pick.Int64N(9)+1)
				r.Procedure = oneOf("copy", "birth")
				r.Month = oneOf("2026-03", "2026-04")
				r.Unit = oneOf("một-cửa", "tư-pháp")
				r.Found = oneOf("", "idle", "idle overdue")
				r.Late = hour(pick.Int64N(9))
				if pick.IntN(3) == 0 {
					r.Outcome, r.Unit, r.Officer, r.Due, r.Late = oneOf("granted", "refused"), "", "", time.Time{}, time.Time{}
				}
				if r.Outcome != "" || pick.IntN(3) == 0 {
					r.Settled, r.SettledLate = hour(7), pick.IntN(2) == 0
				}
				page = append(page, r)
			}
			district, now := oneOf("d1", "d2"), hour(pick.Int64N(9))
			ok(t, s.Summarise(ctx, district, "r", 0, 0, page))
			rows, err := s.Summaries(ctx, store.SummaryQuery{District: district, Limit: 99})
			ok(t, err)
			for i := range 16 {
				by := store.Grouping{Procedure: i&1 > 0, Month: i&2 > 0, Unit: i&4 > 0, Found: i&8 > 0}
				want := map[store.Group]store.Count{}
				for i := range rows {
					g := by.Reduce(rows[i].Group())
					n := want[g]
					if n.Group, n.Cases = g, n.Cases+1; !rows[i].Late.IsZero() && rows[i].Late.Before(now) {
						if n.Late++; n.LateSince.IsZero() || rows[i].Late.Before(n.LateSince) {
							n.LateSince = rows[i].Late
						}
					}
					if !rows[i].Settled.IsZero() {
						n.Settled++
					}
					if rows[i].SettledLate {
						n.SettledLate++
					}
					want[g] = n
				}
				got := map[store.Group]store.Count{}
				all, err := s.Count(ctx, []string{"d2", "d1"}, now, by)
				ok(t, err)
				counts := all[district]
				for _, c := range counts {
					got[c.Group] = c
				}
				same(t, fmt.Sprintf("by %+v", by), got, want)
				same(t, "groups", len(counts), len(want))
			}
		}
	}},
	{Name: "summaries of an earlier edition, or past their refresh time, are outdated", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1")
		old := summary(1, 1)
		soon := summary(2, 1)
		later := summary(3, 1)
		never := summary(4, 1)
		old.RefreshAt = time.Time{}
		soon.Edition, later.Edition, never.Edition = 2, 2, 2
		later.RefreshAt, never.RefreshAt = hour(9), time.Time{}
		ok(t, s.Summarise(ctx, "d1", "r", 0, 1, []store.Summary{old, soon, later, never}))
		outdated := func(edition int64, now time.Time, limit int, want ...uuid.UUID) {
			t.Helper()
			got, err := s.Outdated(ctx, "d1", edition, now, limit)
			ok(t, err)
			slices.SortFunc(got, compareIDs)
			same(t, "outdated", got, want)
		}
		outdated(1, hour(99), 9)
		outdated(2, hour(5).Add(-time.Microsecond), 9, id(1))
		outdated(2, hour(5), 9, id(1), id(2))
		outdated(2, hour(99), 9, id(1), id(2), id(3))
		outdated(3, start, 9, id(1), id(2), id(3), id(4))
		got, err := s.Outdated(ctx, "d1", 3, start, 2)
		ok(t, err)
		same(t, "a page", len(got), 2)
	}},
}
