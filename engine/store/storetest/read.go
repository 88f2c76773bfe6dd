package storetest

import (
	"bytes"
	"slices"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// readChecks tests how a store reads rows, journals and districts. It also covers a case's dependents (its personal
// values and summary) and its followers (later cases that correct, repeat or appeal it).
//
//i18n:keep sample
var readChecks = []Check{
	{Name: "what is not there is not found", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1")
		_, err := store.Case(ctx, s, "d1", id(1))
		wantError(t, err, store.ErrNotFound)
		_, err = store.Case(ctx, s, "nowhere", id(1))
		wantError(t, err, store.ErrNotFound)
		same(t, "journal", journal(t, s, "d1", id(1)), nil)
		same(t, "journal", journal(t, s, "nowhere", id(1)), nil)
	}},
	{Name: "several rows come in the order asked", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1", "d2")
		var keys []store.Key
		var want []store.Row
		for i := range 300 {
			c := change([]string{"d1", "d2"}[i%2], id(i), 0, 1, uuid.Nil)
			win(t, s, c)
			keys = append(keys, store.Key{District: c.Row.District, Case: c.Row.Case})
			want = append(want, c.Row)
		}

		// A key without a case gets the zero row, and a key may be given twice.
		for _, key := range []store.Key{{District: "d1", Case: id(1)}, {District: "nowhere", Case: id(0)}, {}} {
			keys = append(keys, key)
			want = append(want, store.Row{})
		}
		keys = append(keys, keys[7])
		want = append(want, want[7])
		slices.Reverse(keys)
		slices.Reverse(want)

		got, err := s.Rows(ctx, keys)
		ok(t, err)
		same(t, "rows", got, want)

		none, err := s.Rows(ctx, nil)
		ok(t, err)
		same(t, "rows", len(none), 0)
	}},
	{Name: "a long journal streams in order, from anywhere, and stops when asked", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1")
		const n = 700
		for seq := int64(0); seq < n; seq += 100 {
			win(t, s, change("d1", id(1), seq, 100, uuid.Nil), change("d1", id(int(seq)+2), 0, 1, uuid.Nil))
		}
		for _, after := range []int64{0, 1, 255, 256, 257, 699, 700, 900} {
			seq := after
			for r, err := range s.Journal(ctx, "d1", id(1), after) {
				ok(t, err)
				seq++
				if r.Seq != seq || r.Case != id(1) {
					t.Fatalf("after %d: entry %d of %s, want %d", after, r.Seq, r.Case, seq)
				}
			}
			if seq != max(n, after) {
				t.Fatalf("after %d the stream ends at %d", after, seq)
			}
		}
		for r, err := range s.Journal(ctx, "d1", id(1), 0) {
			ok(t, err)
			if r.Seq == 3 {
				break
			}
		}
		win(t, s, change("d1", id(1), n, 1, uuid.Nil)) // an abandoned stream must not block this
	}},
	{Name: "the dependents of many cases are those of each", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1")
		values := []store.PrivateValue{
			{Seq: 1, Name: "b", Salt: []byte{1}, Value: []byte("Lan")},
			{Seq: 2, Name: "a", Salt: []byte{2}, Value: []byte("Mai")},
		}
		numbered := change("d1", id(2), 0, 2, uuid.Nil)
		numbered.Row.Number.Series = "A-"
		numbered.Private = values
		win(t, s, change("d1", id(1), 0, 1, uuid.Nil), numbered)
		ok(t, s.Summarise(ctx, "d1", "", 0, 0, []store.Summary{summary(1, 1)}))

		got, err := s.Dependents(ctx, "d1", []uuid.UUID{id(2), id(3), id(1)})
		ok(t, err)
		same(t, "dependents", got, []store.Dependents{{Private: values, NumberResolves: true}, {}, {Summary: summary(1, 1)}})
	}},
	{Name: "a caller may write while a stream is open", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1")
		win(t, s, change("d1", id(1), 0, 2, uuid.Nil))
		for r, err := range s.Journal(ctx, "d1", id(1), 0) {
			ok(t, err)
			if r.Seq == 1 {
				win(t, s, change("d1", id(1), 2, 1, uuid.Nil))
			}
		}
	}},
	{Name: "followers are listed in order", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1", "d2")
		for i, follows := range []int{9, 3, 9, 0, 9} {
			c := change("d1", id(20-i), 0, 1, uuid.Nil)
			if follows != 0 {
				c.Row.Follows = id(follows)
			}
			win(t, s, c)
		}
		got, err := s.Followers(ctx, "d1", id(9))
		ok(t, err)
		same(t, "followers", got, []uuid.UUID{id(16), id(18), id(20)})
		for _, none := range []struct {
			district string
			id       uuid.UUID
		}{{"d1", id(4)}, {"d2", id(9)}, {"nowhere", id(9)}, {"d1", uuid.Nil}} {
			got, err := s.Followers(ctx, none.district, none.id)
			ok(t, err)
			same(t, "followers", got, nil)
		}
	}},
	{Name: "districts are listed with how far they have come", Run: func(t testing.TB, s store.Store) {
		got, err := s.Districts(ctx)
		ok(t, err)
		same(t, "districts", got, nil)
		enrol(t, s, "quận-ba", "quận-hai")
		win(t, s, change("quận-hai", id(1), 0, 3, uuid.Nil))
		got, err = s.Districts(ctx)
		ok(t, err)
		same(t, "districts", got, []store.District{
			{Name: "quận-ba", ConfigLog: 1, Last: start},
			{Name: "quận-hai", Log: 3, ConfigLog: 1, Last: hour(3)},
		})
	}},
	{Name: "districts are read by name, and listed in the directory", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d3", "d1", "d2")
		win(t, s, change("d2", id(1), 0, 3, uuid.Nil))
		d1 := store.District{Name: "d1", ConfigLog: 1, Last: start}
		d2 := store.District{Name: "d2", Log: 3, ConfigLog: 1, Last: hour(3)}
		for _, c := range []struct {
			names []string
			want  []store.District
		}{
			{[]string{"d2"}, []store.District{d2}},
			{[]string{"nowhere"}, nil},
			{[]string{"d2", "nowhere", "d1", "d2"}, []store.District{d1, d2}},
		} {
			got, err := s.Districts(ctx, c.names...)
			ok(t, err)
			same(t, "districts", got, c.want)
		}
		listings, err := s.Directory(ctx)
		ok(t, err)
		var names []string
		for _, l := range listings {
			names = append(names, l.Name)
		}
		same(t, "directory", names, []string{"d1", "d2", "d3"})
	}},
}

var listChecks = []Check{
	{Name: "cases are listed by id, page by page, filtered", Run: checkList},
}

// checkList checks that List returns the right cases for each status filter, at several page sizes. It also checks an
// unknown district and a query without a limit.
func checkList(t testing.TB, db store.Store) {
	enrol(t, db, "d1", "d2")
	var rows []store.Row
	for i := range 40 {
		ch := change("d1", id(i), 0, 1, uuid.Nil)
		// One case in four has ended, so that each status selects some rows and leaves out others.
		if i%4 == 0 {
			ch.Row.Outcome = "granted"
		}
		rows = append(rows, ch.Row)
		win(t, db, ch)
	}
	win(t, db, change("d2", id(5), 0, 1, uuid.Nil)) // must be in no list of d1

	filters := map[string]struct {
		query store.Query
		keep  func(r store.Row) bool
	}{
		"all":   {store.Query{}, func(store.Row) bool { return true }},
		"open":  {store.Query{Status: store.Open}, func(r store.Row) bool { return r.Outcome == "" }},
		"ended": {store.Query{Status: store.Ended}, func(r store.Row) bool { return r.Outcome != "" }},
	}
	for name, filter := range filters {
		want := slices.DeleteFunc(slices.Clone(rows), func(r store.Row) bool { return !filter.keep(r) })
		for _, limit := range []int{1, 7, 1000} {
			query := filter.query
			query.District = "d1"
			query.Limit = limit
			same(t, name, listAllPages(t, db, name, query), want)
		}
	}

	none, err := db.List(ctx, store.Query{District: "nowhere", Limit: 5})
	ok(t, err)
	same(t, "cases of an unknown district", none, nil)

	_, err = db.List(ctx, store.Query{District: "d1"}) // a query needs a limit
	wantError(t, err, store.ErrInvalid)
}

// listAllPages returns all rows that match the query, by calling s.List page by page. The name parameter identifies the
// query in failure messages.
func listAllPages(t testing.TB, s store.Store, name string, query store.Query) []store.Row {
	t.Helper()
	var all []store.Row
	for {
		page, err := s.List(ctx, query)
		ok(t, err)
		if len(page) > query.Limit {
			t.Fatalf("%s: a page of %d, limit %d", name, len(page), query.Limit)
		}
		if len(page) == 0 {
			return all
		}

		all = append(all, page...)
		query.After = page[len(page)-1].Case
	}
}

var logChecks = []Check{
	{Name: "the log of a district has every entry once, in commit order", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1", "d2")
		var want []store.Record
		for i := range 200 {
			c := change("d1", id(i%7), 0, 1+i%3, cmd(i))
			if row, err := store.Case(ctx, s, "d1", id(i%7)); err == nil {
				c = change("d1", id(i%7), row.Seq, 1+i%3, cmd(i))
			}
			o := win(t, s, c, change("d2", id(i), 0, 1, uuid.Nil))
			if o[0].Position != int64(len(want))+1 {
				t.Fatalf("change %d at position %d, want %d", i, o[0].Position, len(want)+1)
			}
			want = append(want, asStored(&c, o[0].Position)...)
		}
		for _, after := range []int64{0, 1, 256, int64(len(want)), int64(len(want)) + 5} {
			same(t, "log", collect(t, s.Log(ctx, "d1", after)), want[min(after, int64(len(want))):])
		}
		same(t, "log of an unknown district", collect(t, s.Log(ctx, "nowhere", 0)), nil)
	}},
	{Name: "a conflict, a replay and a failure leave no gap", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1")
		bad := change("d1", id(8), 0, 1, cmd(8))
		bad.Row.Outcome = "\x00"
		for i := range 20 {
			commit(t, s,
				change("d1", id(1), 0, 3, cmd(1)),  // wins once, and then replays
				change("d1", id(1), 77, 1, cmd(2)), // stale
				bad,
				change("d1", id(10+i), 0, 1, cmd(10+i)),
			)
		}
		wantGapless(t, s, "d1", 23)
	}},
}

var dueChecks = []Check{
	{Name: "what falls due is found at its instant and not before", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1", "d2")
		for i, wake := range []time.Time{hour(10), hour(20), {}, hour(10), hour(30)} {
			setWake(t, s, "d1", i, 0, wake)
		}
		setWake(t, s, "d2", 9, 0, hour(10))
		wantDue(t, s, hour(10).Add(-time.Microsecond))
		wantDue(t, s, hour(10), 0, 3)
		wantDue(t, s, hour(25), 0, 1, 3)
		wantDue(t, s, hour(99), 0, 1, 3, 4)
		due, _, more, err := s.Due(ctx, "nowhere", store.PageKey{}, hour(99), 5)
		ok(t, err)
		if len(due) != 0 || more {
			t.Errorf("%v due in an unknown district", due)
		}
		_, _, _, err = s.Due(ctx, "d1", store.PageKey{}, hour(99), 0)
		wantError(t, err, store.ErrInvalid)
	}},
	{Name: "a wake that moves is found where it is", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1")
		setWake(t, s, "d1", 1, 0, hour(10))
		setWake(t, s, "d1", 1, 1, hour(20)) // later
		wantDue(t, s, hour(15))
		wantDue(t, s, hour(20), 1)
		setWake(t, s, "d1", 1, 2, hour(12)) // earlier
		wantDue(t, s, hour(11))
		wantDue(t, s, hour(12), 1)
		setWake(t, s, "d1", 1, 3, time.Time{}) // no timer
		wantDue(t, s, hour(99))
		setWake(t, s, "d1", 1, 4, hour(40)) // a new timer
		wantDue(t, s, hour(39))
		wantDue(t, s, hour(40), 1)
	}},
	{Name: "a sweep with a lower mark misses nothing that falls due after it", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1")
		for i := range 6 {
			setWake(t, s, "d1", i, 0, hour(int64(10*(i+1))))
		}
		due, _, _, err := s.Due(ctx, "d1", store.PageKey{At: hour(20), Case: id(999)}, hour(45), 100)
		ok(t, err)
		same(t, "due", ids(due), []uuid.UUID{id(2), id(3)})
		fired := change("d1", id(0), 1, 11, uuid.Nil) // its last entry is at hour 12, after its former wake time
		fired.Row.Wake = hour(50)
		win(t, s, fired)
		due, _, _, err = s.Due(ctx, "d1", store.PageKey{At: hour(40), Case: id(999)}, hour(50), 100)
		ok(t, err)
		same(t, "due", ids(due), []uuid.UUID{id(0), id(4)})
	}},
	{Name: "the next bound is never after what falls due, and catches up", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1")
		next := func(want time.Time) {
			t.Helper()
			for range 10 { // calling Due at an outdated bound corrects the bound
				at := nextSweep(t, s, "d1")
				if at.Equal(want) {
					return
				}

				// A zero bound means never. If want is zero, any other bound is merely early.
				isTooLate := !want.IsZero() && (at.IsZero() || at.After(want))
				if isTooLate {
					t.Fatalf("next bound %v, want at or before %v", at, want)
				}
				wantDue(t, s, at)
			}
			t.Fatalf("the next bound never comes to %v", want)
		}
		next(time.Time{})
		setWake(t, s, "d1", 1, 0, hour(10))
		setWake(t, s, "d1", 2, 0, hour(30))
		next(hour(10))
		setWake(t, s, "d1", 1, 1, hour(20))
		next(hour(20))
		setWake(t, s, "d1", 1, 2, time.Time{})
		next(hour(30))
		setWake(t, s, "d1", 2, 1, time.Time{})
		next(time.Time{})
		if at := nextSweep(t, s, "nowhere"); !at.IsZero() {
			t.Errorf("next bound %v of an unknown district", at)
		}
	}},
	{Name: "a wake at or before its own entry is due at once", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1")
		setWake(t, s, "d1", 1, 0, start.Add(-time.Hour))
		wantDue(t, s, hour(1), 1)
	}},
}

// nextSweep returns the district's NextSweep, the time at which the engine should next look for due timers. It returns
// zero for an unknown district.
func nextSweep(t testing.TB, s store.Store, district string) time.Time {
	t.Helper()
	heads, err := s.Districts(ctx, district)
	ok(t, err)
	if len(heads) == 0 {
		return time.Time{}
	}
	return heads[0].NextSweep
}

// setWake commits one entry to the sample case id(n), and sets the time at which the case's next timer fires. The
// expect parameter is the case's current sequence number, or 0 to open the case.
func setWake(t testing.TB, s store.Store, district string, n int, expect int64, at time.Time) {
	t.Helper()
	c := change(district, id(n), expect, 1, uuid.Nil)
	c.Row.Wake = at
	win(t, s, c)
}

// wantDue fails the test unless exactly the given cases of district "d1" have a timer due at the given time. Each
// number n stands for the case id(n). It tries several page sizes, and also checks that Due returns each case's current
// row.
func wantDue(t testing.TB, s store.Store, now time.Time, cases ...int) {
	t.Helper()
	var want []uuid.UUID
	for _, n := range cases {
		want = append(want, id(n))
	}

	for _, limit := range []int{1, 2, 100} {
		all := sweep(t, s, "d1", now, limit)
		same(t, "due at "+now.String(), ids(all), want)

		for _, due := range all {
			row, err := store.Case(ctx, s, "d1", due.Case)
			ok(t, err)
			same(t, "row", due, row)
		}
	}
}

// sweep returns the rows of all cases that have a timer due at the given time. It calls s.Due page by page, with limit
// as the page size.
func sweep(t testing.TB, s store.Store, district string, now time.Time, limit int) []store.Row {
	t.Helper()
	var all []store.Row
	mark := store.PageKey{}
	for {
		due, next, more, err := s.Due(ctx, district, mark, now, limit)
		ok(t, err)
		if len(due) > limit {
			t.Fatalf("a page of %d, limit %d", len(due), limit)
		}

		all = append(all, due...)
		if !more {
			return all
		}

		// A page may be empty although more follow, but the key must advance, or this loop would never end.
		if next == mark {
			t.Fatal("there is more, and the mark stands still")
		}
		mark = next
	}
}

// ids returns the case ids of the rows, in ascending order.
func ids(due []store.Row) []uuid.UUID {
	var all []uuid.UUID
	for _, w := range due {
		all = append(all, w.Case)
	}
	slices.SortFunc(all, compareIDs)
	return all
}

func compareIDs(a, b uuid.UUID) int { return bytes.Compare(a[:], b[:]) }
