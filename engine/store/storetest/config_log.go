package storetest

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

var configLogChecks = []Check{
	{Name: "records are read back in order, from anywhere", Run: func(t testing.TB, s store.Store) {
		var want []store.ConfigLogRecord
		for i := range int64(300) {
			want = append(want, record(i+1, hour(i/3)))
		}
		ok(t, s.Append(ctx, "d1", 0, want[:1]))
		ok(t, s.Append(ctx, "d1", 1, want[1:]))
		for _, after := range []int64{0, 1, 255, 256, 299, 300, 400} {
			same(t, "register", collect(t, s.ConfigLog(ctx, "d1", after)), want[min(after, 300):])
		}
		same(t, "configuration log of an unknown district", collect(t, s.ConfigLog(ctx, "nowhere", 0)), nil)
	}},
	{Name: "an append stores its records and its items together, or neither", Run: func(t testing.TB, s store.Store) {
		item := func(name, value string) store.Item {
			return store.Item{District: "d1", Kind: "name", Name: name, Value: []byte(value)}
		}
		wantItems := func(want ...store.Item) {
			t.Helper()
			got, err := s.Items(ctx, "name", "d1")
			ok(t, err)
			same(t, "items", got, want)
		}
		first := []store.ConfigLogRecord{record(1, hour(1))}
		second := []store.ConfigLogRecord{record(2, hour(2))}
		ok(t, s.Append(ctx, "d1", 0, first, item("a", "An"), item("b", "Binh")))

		wantError(t, s.Append(ctx, "d1", 0, first, item("a", "Conflict")), store.ErrConflict)
		wantError(t, s.Append(ctx, "d1", 1, []store.ConfigLogRecord{record(2, start)}, item("a", "Past")), store.ErrPast)
		wantError(t, s.Append(ctx, "d1", 1, second, item("a", "Once"), item("a", "Twice")), store.ErrInvalid)
		wantItems(item("a", "An"), item("b", "Binh"))

		ok(t, s.Append(ctx, "d1", 1, second, item("a", ""), item("b", "Bao")))
		wantItems(item("b", "Bao"))
		same(t, "configuration log", collect(t, s.ConfigLog(ctx, "d1", 0)), append(first, second...))
	}},
	{Name: "an append elsewhere than at the end conflicts", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1")
		wantError(t, s.Append(ctx, "d1", 0, []store.ConfigLogRecord{record(1, hour(9))}), store.ErrConflict)
		wantError(t, s.Append(ctx, "d1", 2, []store.ConfigLogRecord{record(3, hour(9))}), store.ErrConflict)
		wantError(t, s.Append(ctx, "d2", 1, []store.ConfigLogRecord{record(2, hour(9))}), store.ErrConflict)
		same(t, "register", collect(t, s.ConfigLog(ctx, "d1", 0)), []store.ConfigLogRecord{record(1, start)})
		got, err := s.Districts(ctx)
		ok(t, err)
		if len(got) != 1 {
			t.Errorf("districts %v, want d1 only", got)
		}
	}},
	{Name: "a record takes no effect before it is recorded", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1", "d2")
		win(t, s, change("d1", id(1), 0, 3, cmd(1))) // its last entry is at hour 3
		early := func(at time.Time) {
			t.Helper()
			err := s.Append(ctx, "d1", 1, []store.ConfigLogRecord{record(2, at)})
			wantError(t, err, store.ErrPast)
			var past *store.PastError
			if !errors.As(err, &past) || !past.NotBefore.Equal(hour(3)) || past.District != "d1" {
				t.Errorf("error %#v, want a PastError of d1 at %v", err, hour(3))
			}
		}
		early(start)
		early(hour(3).Add(-time.Microsecond))
		ok(t, s.Append(ctx, "d1", 1, []store.ConfigLogRecord{record(2, hour(3))}))
		// entries of other districts do not matter
		ok(t, s.Append(ctx, "d2", 1, []store.ConfigLogRecord{record(2, start)}))
	}},
	{Name: "a change conflicts in any epoch but its own", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1", "d2")
		before := change("d1", id(1), 0, 1, cmd(1))
		win(t, s, before)
		epoch := record(2, hour(2))
		epoch.Kind = store.EpochKind
		ok(t, s.Append(ctx, "d1", 1, []store.ConfigLogRecord{epoch, record(3, hour(2))}))
		ok(t, s.Append(ctx, "d1", 3, []store.ConfigLogRecord{record(4, hour(2))}))

		early := change("d1", id(2), 0, 1, cmd(2)) // would win if the record at hour 2 did not begin an epoch
		lost := early
		lost.ConfigLog = 4
		lost.Epoch = hour(1)
		own := change("d1", id(1), 1, 2, cmd(3))
		own.ConfigLog = 4
		own.Epoch = hour(2)

		wantKind(t, commit(t, s, early)[0], store.Conflict)
		wantKind(t, commit(t, s, lost)[0], store.Conflict)
		out := commit(t, s, early, lost, before, own, change("d2", id(3), 0, 1, cmd(4)))
		for i, want := range []store.OutcomeKind{store.Conflict, store.Conflict, store.Replayed, store.Won, store.Won} {
			wantKind(t, out[i], want)
		}
	}},
	{Name: "records that run backwards are refused whole", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1")
		wantError(
			t, s.Append(ctx, "d1", 1, []store.ConfigLogRecord{record(2, hour(5)), record(3, hour(4))}), store.ErrPast,
		)
		wantError(t, s.Append(ctx, "d1", 1, []store.ConfigLogRecord{record(2, start.Add(-1*time.Hour))}), store.ErrPast)
		same(t, "register", len(collect(t, s.ConfigLog(ctx, "d1", 0))), 1)
		win(t, s, change("d1", id(1), 0, 1, cmd(1)))
	}},
	{Name: "malformed records are invalid", Run: func(t testing.TB, s store.Store) {
		for name, spoil := range map[string]func(*store.ConfigLogRecord){
			"position": func(r *store.ConfigLogRecord) { r.Position = 2 },
			"kind":     func(r *store.ConfigLogRecord) { r.Kind = "\xff" },
			"bytes":    func(r *store.ConfigLogRecord) { r.Bytes = nil },
			"instant":  func(r *store.ConfigLogRecord) { r.At = time.Time{} },
		} {
			r := record(1, start)
			spoil(&r)
			if err := s.Append(ctx, "d1", 0, []store.ConfigLogRecord{r}); !errors.Is(err, store.ErrInvalid) {
				t.Errorf("%s: error %v, want invalid", name, err)
			}
		}
		wantError(t, s.Append(ctx, "d1", 0, nil), store.ErrInvalid)
		wantError(t, s.Append(ctx, "", 0, []store.ConfigLogRecord{record(1, start)}), store.ErrInvalid)
	}},
	{Name: "a record that overtakes a decision makes it conflict", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1")
		decided := change("d1", id(1), 0, 1, cmd(1)) // dated hour 1, and based only on configuration record 1
		ok(t, s.Append(ctx, "d1", 1, []store.ConfigLogRecord{record(2, hour(1).Add(-time.Second))}))
		o := commit(t, s, decided)[0]
		wantKind(t, o, store.Conflict)
		if o.ConfigLog != 2 || o.Seq != 0 {
			t.Errorf("conflict at sequence %d, configuration log position %d, want 0 and 2", o.Seq, o.ConfigLog)
		}
		_, err := store.Case(ctx, s, "d1", id(1))
		wantError(t, err, store.ErrNotFound)
	}},
}

var cursorChecks = []Check{
	{Name: "a cursor moves only forward, from its position", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1", "d2")
		at := func(district, reader string, want int64) {
			t.Helper()
			got, err := s.Cursor(ctx, district, reader)
			ok(t, err)
			same(t, "cursor", got, want)
		}
		at("d1", "deliverer", 0)
		ok(t, s.SetCursor(ctx, "d1", "deliverer", 0, 5))
		ok(t, s.SetCursor(ctx, "d1", "deliverer", 5, 6))
		wantError(t, s.SetCursor(ctx, "d1", "deliverer", 5, 7), store.ErrConflict)
		wantError(t, s.SetCursor(ctx, "d1", "deliverer", 0, 7), store.ErrConflict)
		wantError(t, s.SetCursor(ctx, "d1", "deliverer", 6, 6), store.ErrInvalid)
		wantError(t, s.SetCursor(ctx, "d1", "deliverer", 6, 5), store.ErrInvalid)
		wantError(t, s.SetCursor(ctx, "d1", "feed", 3, 5), store.ErrConflict)
		wantError(t, s.SetCursor(ctx, "nowhere", "feed", 0, 5), store.ErrNotFound)
		at("d1", "deliverer", 6)
		at("d1", "feed", 0)
		at("d2", "deliverer", 0)
		at("nowhere", "deliverer", 0)
		ok(t, s.SetCursor(ctx, "d1", "feed", 0, 2))
		ok(t, s.SetCursor(ctx, "d2", "feed", 0, 3))
		all, err := s.Cursors(ctx)
		ok(t, err)
		same(t, "cursors", all, map[string]map[string]int64{"d1": {"deliverer": 6, "feed": 2}, "d2": {"feed": 3}})
		for _, names := range [][]string{{"d2"}, {"nowhere", "d2"}} {
			named, err := s.Cursors(ctx, names...)
			ok(t, err)
			same(t, "cursors of d2", named, map[string]map[string]int64{"d2": {"feed": 3}})
		}
	}},
}

var leaseChecks = []Check{
	{Name: "a lease belongs to one owner and fences the one before", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1", "d2")
		lease := func(owner int, lifetime time.Duration) int64 {
			t.Helper()
			f, err := s.Lease(ctx, "d1", id(owner), lifetime)
			ok(t, err)
			return f
		}
		first := lease(1, time.Hour)
		if first < 1 || lease(1, time.Hour) != first {
			t.Fatalf("a renewed lease keeps its fence, at least 1; got %d", first)
		}
		_, err := s.Lease(ctx, "d1", id(2), time.Hour)
		wantError(t, err, store.ErrFenced)
		fenced := func(n int, fence int64) store.Change {
			c := change("d1", id(n), 0, 1, cmd(n))
			c.Fence = fence
			return c
		}
		win(t, s, fenced(10, first), fenced(11, 0))
		lease(1, 0) // release the lease
		second := lease(2, time.Hour)
		if second <= first {
			t.Fatalf("fence %d after %d, want more", second, first)
		}
		out := commit(t, s, fenced(12, first), fenced(13, second), fenced(14, 0), fenced(15, second+1))
		for i, want := range []store.OutcomeKind{store.Failed, store.Won, store.Won, store.Failed} {
			if out[i].Kind != want {
				t.Errorf("change %d: %v, want %v", i, out[i].Kind, want)
			}
		}
		wantError(t, out[0].Err, store.ErrFenced)
		wantGapless(t, s, "d1", 4)
		if _, err := s.Lease(ctx, "d2", id(1), time.Hour); err != nil {
			t.Errorf("the lease of another district: %v", err)
		}
		_, err = s.Lease(ctx, "nowhere", id(1), time.Hour)
		wantError(t, err, store.ErrNotFound)
		_, err = s.Lease(ctx, "d1", uuid.Nil, time.Hour)
		wantError(t, err, store.ErrInvalid)
		_, err = s.Lease(ctx, "d1", id(1), -1)
		wantError(t, err, store.ErrInvalid)
	}},
}

// itemChecks tests a store's key-value storage, [store.Items].
//
//i18n:keep sample
var itemChecks = []Check{
	{Name: "items are replaced and erased by kind and name", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1")
		item := func(district, kind, name, value string) store.Item {
			return store.Item{District: district, Kind: kind, Name: name, Value: []byte(value)}
		}
		a := item("d1", "name", "an", "Nguyễn Văn An")
		b := item("d1", "name", "binh", "Bình")
		plan := item("d1", "plan", "an", "x")
		early := item("d2", "name", "an", "An") // in a district that does not exist yet
		ok(t, s.PutItems(ctx, "d1", []store.Item{b, plan, a}))
		ok(t, s.PutItems(ctx, "d2", []store.Item{early}))
		left := func(kind, district string, want ...store.Item) {
			t.Helper()
			got, err := s.Items(ctx, kind, district)
			ok(t, err)
			isOfStore := func(item store.Item) bool { return item.Kind == store.FileKind }
			same(t, "items", slices.DeleteFunc(got, isOfStore), want)
		}
		left("name", "d1", a, b)
		left("name", "", a, b, early)
		left("plan", "", plan)
		value, err := s.Item(ctx, "name", "d1", "an")
		ok(t, err)
		same(t, "value", string(value), string(a.Value))
		for _, at := range [][3]string{{"name", "d1", "chi"}, {"name", "d2", "binh"}, {"plan", "d1", "binh"}} {
			_, err := s.Item(ctx, at[0], at[1], at[2])
			wantError(t, err, store.ErrNotFound)
		}
		left("name", "nowhere")
		left("other", "")
		left("", "", a, b, plan, early)

		a.Value = []byte("An")
		b.Value = nil
		ok(t, s.PutItems(ctx, "d1", []store.Item{a, b}))
		left("name", "d1", a)
		left("plan", "d1", plan)
		ok(t, s.PutItems(ctx, "d1", []store.Item{b})) // deleting an item again is not an error
		ok(t, s.PutItems(ctx, "d1", nil))
		left("name", "", a, early)
	}},
	{Name: "malformed items are invalid, and none of them is kept", Run: func(t testing.TB, s store.Store) {
		good := store.Item{Kind: "name", Name: "an", Value: []byte("x")}
		for _, spoil := range []func(*store.Item){
			func(n *store.Item) { n.Kind = "" },
			func(n *store.Item) { n.District = "d2" },
			func(n *store.Item) { n.Name = "\xff" },
			func(*store.Item) {}, // the same item twice
		} {
			bad := good
			spoil(&bad)
			wantError(t, s.PutItems(ctx, "d1", []store.Item{good, bad}), store.ErrInvalid)
		}
		wantError(t, s.PutItems(ctx, "", []store.Item{good}), store.ErrInvalid)
		got, err := s.Items(ctx, "name", "")
		ok(t, err)
		same(t, "items", got, nil)
	}},
}

// opening returns a change that opens the sample case id(c). The store will give the case the next number in the given
// series, which is a prefix such as "A-".
func opening(district string, c int, series string) store.Change {
	ch := change(district, id(c), 0, 1, cmd(c))
	ch.Row.Number.Series = series
	return ch
}

var numberChecks = []Check{
	{Name: "openings that win are counted in their series, without a gap", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1", "d2")
		counts := func(out []store.Outcome, want ...int64) {
			t.Helper()
			var got []int64
			for _, o := range out {
				got = append(got, o.Count)
			}
			same(t, "counts", got, want)
		}
		counts(win(t, s, opening("d1", 1, "A-261201-")), 1)
		part := opening("d2", 3, "A-261201-0001.")
		part.Row.Number.Count = 2
		taken := opening("d1", 1, "A-261201-") // another command opens the same case
		taken.Entries[0].Command = cmd(99)
		batch := []store.Change{
			opening("d1", 2, "A-261201-"),
			taken,
			part,
			opening("d1", 4, "A-261202-"),
			opening("d2", 5, "A-261201-"),
			opening("d1", 6, "A-261201-"),
			opening("d1", 7, ""),
			change("d1", id(1), 1, 1, cmd(8)),
			opening("d1", 9, "A-261201-"),
		}
		out := commit(t, s, batch...)
		counts(out, 2, 0, 2, 1, 1, 3, 0, 0, 4)
		wantKind(t, out[1], store.Conflict)
		wantKind(t, commit(t, s, opening("d1", 2, "A-261201-"))[0], store.Replayed)
		counts(win(t, s, opening("d1", 10, "A-261201-")), 5)

		numbers := map[int]string{
			1: "A-261201-0001", 2: "A-261201-0002", 4: "A-261202-0001", 6: "A-261201-0003", 7: "", 10: "A-261201-0005",
		}
		for c, want := range numbers {
			row, err := store.Case(ctx, s, "d1", id(c))
			ok(t, err)
			same(t, "number", row.Number.String(), want)
			if want != "" {
				found, err := s.CaseByNumber(ctx, "d1", row.Number)
				ok(t, err)
				same(t, "case "+want, found, id(c))
			}
		}
		row, err := store.Case(ctx, s, "d2", id(3))
		ok(t, err)
		same(t, "number of a part", row.Number.String(), "A-261201-0001.2")
		ending := func(end store.Number, limit int, want ...uuid.UUID) {
			t.Helper()
			got, err := s.CasesByNumberEnd(ctx, "d1", end, limit)
			ok(t, err)
			same(t, "ending", got, want)
		}
		ending(store.Number{Count: 1}, 9, id(4), id(1))
		ending(store.Number{Count: 1}, 1, id(4))
		ending(store.Number{Series: "1201-", Count: 1}, 9, id(1))
		ending(store.Number{Series: "x", Count: 1}, 9)
		ending(store.Number{Count: 77}, 9)

		unknown := []store.Number{{Series: "A-261201-", Count: 6}, {Series: "A-261203-", Count: 1}, row.Number, {}}
		for _, number := range unknown {
			_, err := s.CaseByNumber(ctx, "d1", number)
			wantError(t, err, store.ErrNotFound)
		}

		for _, bad := range []store.Number{{Count: 1}, {Series: "A-", Count: 1}, {Series: "A."}, {Series: "A-", Count: -1}} {
			ch := opening("d1", 20, "")
			ch.Row.Number = bad
			wantError(t, commit(t, s, ch)[0].Err, store.ErrInvalid)
		}
	}},
	{Name: "an opening in a full series fails alone", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1")
		for done := 0; done < store.MaxPerSeries; {
			var batch []store.Change
			for ; len(batch) < 1111 && done < store.MaxPerSeries; done++ {
				batch = append(batch, opening("d1", done, "A-"))
			}
			win(t, s, batch...)
		}
		out := commit(t, s, opening("d1", 10001, "B-"), opening("d1", 10002, "A-"), opening("d1", 10003, "B-"))
		wantKind(t, out[0], store.Won)
		wantError(t, out[1].Err, store.ErrFull)
		wantKind(t, out[2], store.Won)
		same(t, "the next of another series", out[2].Count, int64(2))
		wantError(t, commit(t, s, opening("d1", 10004, "A-"))[0].Err, store.ErrFull)
		_, err := store.Case(ctx, s, "d1", id(10002))
		wantError(t, err, store.ErrNotFound)
		last, err := s.CaseByNumber(ctx, "d1", store.Number{Series: "A-", Count: store.MaxPerSeries})
		ok(t, err)
		same(t, "the last", last, id(store.MaxPerSeries-1))
	}},
	{Name: "concurrent openings get distinct numbers", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1")
		const each, callers = 10, 10
		wait := make(chan error, callers)
		for w := range callers {
			go func() { wait <- openInSeries(s, "A-", w*each, each) }()
		}
		for range callers {
			ok(t, <-wait)
		}

		seen := map[uuid.UUID]bool{}
		for n := range int64(each * callers) {
			c, err := s.CaseByNumber(ctx, "d1", store.Number{Series: "A-", Count: n + 1})
			ok(t, err)
			seen[c] = true
		}
		same(t, "cases", len(seen), each*callers)
	}},
}

// openInSeries opens count cases in district "d1", each in its own commit, and has the store number them in the given
// series. The case ids are id(first), id(first+1) and so on. It returns an error as soon as a case is not opened.
func openInSeries(s store.Store, series string, first, count int) error {
	for i := range count {
		out, err := s.Commit(ctx, []store.Change{opening("d1", first+i, series)})
		if err != nil {
			return err
		}
		if out[0].Kind != store.Won {
			return fmt.Errorf("%v: %w", out[0].Kind, out[0].Err)
		}
	}
	return nil
}
