package storetest

import (
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

var loadChecks = []Check{
	{Name: "cases of several districts are loaded in the order asked, with whole journals", Run: checkLoad},
	{Name: "a loaded row and its journal are of one moment", Run: checkLoadIsOfOneMoment},
	{Name: "the private values of many cases are those of each, sorted", Run: checkPrivateOfMany},
}

// checkLoad checks that Load returns one result per key, in the order of the keys and with the whole journal. The keys
// include a duplicate, and some keys of cases that do not exist.
func checkLoad(t testing.TB, db store.Store) {
	enrol(t, db, "d1", "d2")
	moved := change("d1", id(1), 2, 1, cmd(2))
	moved.Row.Follows = id(2)
	moved.Row.Wake = hour(9)
	ended := change("d2", id(1), 0, 1, uuid.Nil) // the same id in another district is another case
	ended.Row.Outcome = "granted"
	ended.Row.Number.Series = "A-"
	long := change("d1", id(3), 0, 300, uuid.Nil) // longer than the pages in which a store reads a journal
	win(t, db, change("d1", id(1), 0, 2, uuid.Nil), change("d1", id(2), 0, 1, cmd(1)), long)
	win(t, db, moved, ended)
	ended.Row.Number.Count = 1 // the store has assigned the first number of the series

	keys := []store.Key{
		{District: "d1", Case: id(3)},
		{District: "d2", Case: id(1)},
		{District: "d2", Case: id(3)},
		{District: "nowhere", Case: id(1)},
		{District: "d1", Case: id(1)},
		{District: "d2", Case: id(1)},
	}
	whole := func(row store.Row) store.Loaded {
		return store.Loaded{Row: row, Journal: journal(t, db, row.District, row.Case)}
	}
	want := []store.Loaded{whole(long.Row), whole(ended.Row), {}, {}, whole(moved.Row), whole(ended.Row)}
	got, err := db.Load(ctx, keys)
	ok(t, err)
	same(t, "cases", got, want)

	clear(got[0].Journal[0].Bytes) // the returned bytes belong to the caller, so this must not affect the store
	got, err = db.Load(ctx, keys)
	ok(t, err)
	same(t, "cases that are loaded again", got, want)

	none, err := db.Load(ctx, nil)
	ok(t, err)
	same(t, "cases", len(none), 0)
}

// checkLoadIsOfOneMoment checks that Load reads a case's row and journal atomically, by loading the case while another
// goroutine adds entries. The engine would treat a row that disagrees with its journal as corrupt data.
func checkLoadIsOfOneMoment(t testing.TB, s store.Store) {
	const transitions = 60
	enrol(t, s, "d1")

	var writer sync.WaitGroup
	defer writer.Wait()
	written := make(chan struct{})
	writer.Go(func() {
		defer close(written)
		for seq := range int64(transitions) {
			if _, err := s.Commit(ctx, []store.Change{change("d1", id(1), seq, 1, uuid.Nil)}); err != nil {
				t.Error(err)
				return
			}
			time.Sleep(100 * time.Microsecond) // a store in memory could otherwise finish before the first read
		}
	})

	for {
		loaded, err := s.Load(ctx, []store.Key{{District: "d1", Case: id(1)}})
		ok(t, err)
		same(t, "entries beside the row's seq", int64(len(loaded[0].Journal)), loaded[0].Seq)

		select {
		case <-written:
			return
		default:
		}
	}
}

// checkPrivateOfMany checks that Private returns the personal values of several cases in the order of the given ids.
// Each case's values must be sorted by Seq and Name. The result must be empty for a case without values, and for a case
// of another district.
func checkPrivateOfMany(t testing.TB, s store.Store) {
	enrol(t, s, "d1", "d2")
	value := func(seq int64, name, text string) store.PrivateValue {
		return store.PrivateValue{Seq: seq, Name: name, Salt: []byte{1}, Value: []byte(text)}
	}
	open := func(district string, n int, values ...store.PrivateValue) {
		opening := change(district, id(n), 0, 2, uuid.Nil)
		opening.Private = values
		win(t, s, opening)
	}
	open("d1", 1, value(2, "a", "Mai"), value(1, "b", "Lan"), value(1, "a", "Hoa"))
	open("d1", 2)
	open("d1", 3, value(1, "a", "Minh"))
	open("d1", 4, value(1, "a", "not asked for"))
	open("d2", 5, value(1, "a", "of another district"))

	got, err := s.Private(ctx, "d1", []uuid.UUID{id(3), id(5), id(1), id(2)})
	ok(t, err)
	same(t, "private values", got, [][]store.PrivateValue{
		{value(1, "a", "Minh")},
		nil,
		{value(1, "a", "Hoa"), value(1, "b", "Lan"), value(2, "a", "Mai")},
		nil,
	})

	none, err := s.Private(ctx, "d1", nil)
	ok(t, err)
	same(t, "private values", len(none), 0)
}

// checkLoadOfCorrupt checks that one corrupt journal entry does not make Load fail. It corrupts the entry with the
// given function, which comes from [Capabilities]. The affected case must come back with its earlier entries and an
// error in Loaded.Damage. Another case must come back intact.
func checkLoadOfCorrupt(t *testing.T, s store.Store, damage func(testing.TB, store.Store, string, int64)) {
	enrol(t, s, "d1")
	broken := change("d1", id(1), 0, 3, cmd(1))
	sound := change("d1", id(2), 0, 2, cmd(2))
	win(t, s, broken)
	win(t, s, sound)
	damage(t, s, "d1", 2)

	got, err := s.Load(ctx, store.Keys("d1", []uuid.UUID{id(1), id(2)}))
	ok(t, err)
	same(t, "the row of the damaged case", got[0].Row, broken.Row)
	same(t, "the entries before the damage", got[0].Journal, asStored(&broken, 1)[:1])
	same(t, "the other case", got[1], store.Loaded{Row: sound.Row, Journal: asStored(&sound, 4)})

	corrupt, isCorrupt := errors.AsType[*store.CorruptError](got[0].Damage)
	if !isCorrupt || corrupt.Case != id(1) || corrupt.Seq != 2 || corrupt.District != "d1" {
		t.Errorf("damage %#v, want an error that names entry 2 of case %s", got[0].Damage, id(1))
	}
}
