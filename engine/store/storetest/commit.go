package storetest

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

var commitChecks = []Check{
	{Name: "a change that wins is read back byte for byte", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1")
		c := change("d1", id(1), 0, 3, cmd(1))
		c.Row.Wake = hour(9).Add(time.Microsecond)
		c.Row.Follows = id(7)
		c.Row.Outcome = "granted"
		c.Entries[1].Bytes = []byte{0, 1, 0xff, 0}
		o := win(t, s, c)[0]
		if o.Position != 1 {
			t.Errorf("first position %d, want 1", o.Position)
		}
		row, err := store.Case(ctx, s, "d1", id(1))
		ok(t, err)
		same(t, "case row", row, c.Row)
		same(t, "journal", journal(t, s, "d1", id(1)), asStored(&c, 1))
	}},
	{Name: "a claim conflicts unless its item is as it was seen", Run: checkClaim},
	{Name: "a swap is made only if its item is as it was seen", Run: checkSwap},
	{Name: "the row is replaced whole", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1")
		a := change("d1", id(1), 0, 1, cmd(1))
		a.Row.Wake = hour(9)
		a.Row.Follows = id(7)
		b := change("d1", id(1), 1, 2, cmd(2))
		b.Row.Outcome = "refused"
		win(t, s, a)
		win(t, s, b)

		row, err := store.Case(ctx, s, "d1", id(1))
		ok(t, err)
		same(t, "case row", row, b.Row)
		same(t, "journal", journal(t, s, "d1", id(1)), append(asStored(&a, 1), asStored(&b, 2)...))
	}},
	{Name: "a stale expectation conflicts and writes nothing", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1")
		win(t, s, change("d1", id(1), 0, 2, cmd(1)))
		for _, expect := range []int64{0, 1, 3} {
			o := commit(t, s, change("d1", id(1), expect, 1, cmd(9)))[0]
			wantKind(t, o, store.Conflict)
			if o.Seq != 2 || o.ConfigLog != 1 {
				t.Errorf("conflict at sequence %d, configuration log position %d, want 2 and 1", o.Seq, o.ConfigLog)
			}
		}
		if got := journal(t, s, "d1", id(1)); len(got) != 2 {
			t.Errorf("%d entries after conflicts, want 2", len(got))
		}
		_, err := s.Command(ctx, "d1", cmd(9))
		wantError(t, err, store.ErrNotFound)
		win(t, s, change("d1", id(1), 2, 1, cmd(9))) // a command id that met a conflict can still be used
	}},
	{Name: "the right sequence with another instant conflicts", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1")
		win(t, s, change("d1", id(1), 0, 2, cmd(1)))
		for _, since := range []time.Time{hour(1), hour(2).Add(time.Microsecond)} {
			c := change("d1", id(1), 2, 1, cmd(2))
			c.Since = since
			wantKind(t, commit(t, s, c)[0], store.Conflict)
			wantKind(t, commit(t, s, c, change("d1", id(2), 0, 1, uuid.Nil))[0], store.Conflict)
		}
		win(t, s, change("d1", id(1), 2, 1, cmd(2)))
	}},
	{Name: "a change of a case that is not there conflicts at 0", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1")
		o := commit(t, s, change("d1", id(1), 4, 1, cmd(1)))[0]
		wantKind(t, o, store.Conflict)
		if o.Seq != 0 {
			t.Errorf("conflict at sequence %d, want 0", o.Seq)
		}
	}},
	{Name: "one case id in two districts is two cases", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1", "d2")
		a := change("d1", id(1), 0, 1, cmd(1))
		b := change("d2", id(1), 0, 2, cmd(1))
		win(t, s, a, b)
		same(t, "journal of d1", journal(t, s, "d1", id(1)), asStored(&a, 1))
		same(t, "journal of d2", journal(t, s, "d2", id(1)), asStored(&b, 1))
	}},
	{Name: "a change of an unknown district fails", Run: func(t testing.TB, s store.Store) {
		o := commit(t, s, change("nowhere", id(1), 0, 1, cmd(1)))[0]
		wantKind(t, o, store.Failed)
		wantError(t, o.Err, store.ErrNotFound)
	}},
	{Name: "every record before the last entry must have been known", Run: commitAgainstConfigLog},
	{Name: "the bytes given stay the caller's", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1")
		c := change("d1", id(1), 0, 1, cmd(1))
		win(t, s, c)
		want := asStored(&c, 1)[0]
		want.Bytes = append([]byte(nil), c.Entries[0].Bytes...)
		clear(c.Entries[0].Bytes)
		got := journal(t, s, "d1", id(1))
		same(t, "journal", got, []store.Record{want})
		clear(got[0].Bytes)
		same(t, "journal", journal(t, s, "d1", id(1)), []store.Record{want})
	}},
	{Name: "a cancelled context is unavailable", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1")
		gone, cancel := context.WithCancel(ctx)
		cancel()
		_, err := s.Commit(gone, []store.Change{change("d1", id(1), 0, 1, cmd(1))})
		wantError(t, err, store.ErrUnavailable)
	}},
	{Name: "a closed store is unavailable", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1")
		ok(t, s.Close())
		_, err := s.Commit(ctx, []store.Change{change("d1", id(1), 0, 1, cmd(1))})
		wantError(t, err, store.ErrUnavailable)
		_, err = store.Case(ctx, s, "d1", id(1))
		wantError(t, err, store.ErrUnavailable)
		ok(t, s.Close())
	}},
	{Name: "no change at all is answered by nothing", Run: func(t testing.TB, s store.Store) { commit(t, s) }},
}

// commitAgainstConfigLog checks that a store refuses a change that was decided under an outdated configuration.
// Change.ConfigLog says how far the engine had read the configuration log. The change must conflict if an unread record
// is dated before the change's last entry.
func commitAgainstConfigLog(t testing.TB, db store.Store) {
	records := []store.ConfigLogRecord{record(1, hour(1)), record(2, hour(2)), record(3, hour(2)), record(4, hour(4))}
	ok(t, db.Append(ctx, "d1", 0, records))

	tests := []struct {
		name      string
		at        time.Time
		configLog int64
		want      store.OutcomeKind
	}{
		{"at the first", hour(1), 0, store.Won},
		{"at the first, knowing it", hour(1), 1, store.Won},
		{"a tick after the first", hour(1).Add(time.Microsecond), 1, store.Won},
		{"a tick after the first, not knowing it", hour(1).Add(time.Microsecond), 0, store.Conflict},
		{"at two records of one instant", hour(2), 1, store.Won},
		{"after both", hour(3), 3, store.Won},
		{"after both, knowing the first of them", hour(3), 2, store.Conflict},
		{"after both, knowing what came later", hour(3), 4, store.Won},
		{"at the last", hour(4), 3, store.Won},
		{"after the last", hour(5), 4, store.Won},
		{"after the last, behind", hour(5), 3, store.Conflict},
		{"knowing a record that is not there", hour(5), 5, store.Conflict},
	}

	for _, test := range tests {
		ch := change("d1", uuid.New(), 0, 1, uuid.Nil)
		ch.Row.At = test.at
		ch.ConfigLog = test.configLog

		outcome := commit(t, db, ch)[0]
		if outcome.Kind != test.want {
			t.Errorf("%s: %v, want %v", test.name, outcome.Kind, test.want)
		}
		// A conflict must report the end of the configuration log, whatever the change's ConfigLog was.
		if outcome.Kind == store.Conflict && outcome.ConfigLog != 4 {
			t.Errorf("%s: conflict names configuration log position %d, want 4", test.name, outcome.ConfigLog)
		}
	}
}

var batchChecks = []Check{
	{Name: "each change of a batch is answered alone", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1", "d2")
		win(t, s, change("d1", id(1), 0, 1, cmd(1)), change("d1", id(2), 0, 1, cmd(2)))
		out := commit(t, s,
			change("d1", id(1), 0, 1, cmd(1)), // replay
			change("d1", id(2), 0, 1, cmd(3)), // stale
			change("d1", id(3), 0, 2, cmd(4)), // wins
			change("nowhere", id(4), 0, 1, cmd(5)),
			change("d2", id(5), 0, 3, cmd(6)), // wins
			change("d1", id(2), 1, 1, cmd(7)), // wins
		)

		kinds := []store.OutcomeKind{store.Replayed, store.Conflict, store.Won, store.Failed, store.Won, store.Won}
		for i, want := range kinds {
			if out[i].Kind != want {
				t.Errorf("change %d: %v, want %v", i, out[i].Kind, want)
			}
		}
		wantGapless(t, s, "d1", 5)
		wantGapless(t, s, "d2", 3)
	}},
	{Name: "two changes of one case in a batch: one wins", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1")
		exactlyOneWins(t, commit(t, s, change("d1", id(1), 0, 1, cmd(1)), change("d1", id(1), 0, 1, cmd(2))), store.Conflict)
		exactlyOneWins(t, commit(t, s, change("d1", id(1), 1, 1, cmd(3)), change("d1", id(1), 1, 2, cmd(4))), store.Conflict)
		wantGapless(t, s, "d1", int64(len(journal(t, s, "d1", id(1)))))
	}},
	{Name: "a change may follow one of the same case in its batch", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1")
		out := win(t, s,
			change("d1", id(2), 0, 2, cmd(1)),
			change("d1", id(1), 0, 1, cmd(2)),
			change("d1", id(2), 2, 1, cmd(3)),
		)
		same(t, "positions", []int64{out[0].Position, out[1].Position, out[2].Position}, []int64{1, 3, 4})
	}},
	{Name: "one command id twice in a batch: one wins", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1")
		exactlyOneWins(t, commit(t, s, change("d1", id(1), 0, 1, cmd(1)), change("d1", id(2), 0, 1, cmd(1))), store.Replayed)
		wantGapless(t, s, "d1", 1)
	}},
	{Name: "one poison change among 64 harms none of them", Run: checkPoison},
	{Name: "a batch of 300 changes over three districts is one commit", Run: func(t testing.TB, s store.Store) {
		names := []string{"d1", "d2", "d3"}
		enrol(t, s, names...)
		var changes []store.Change
		for i := range 300 {
			changes = append(changes, change(names[i%3], id(i), 0, 2, cmd(i)))
		}
		win(t, s, changes...)
		for _, d := range names {
			wantGapless(t, s, d, 200)
		}
	}},
}

// exactlyOneWins fails the test unless exactly one outcome is [store.Won] and all remaining outcomes have the given
// kind.
func exactlyOneWins(t testing.TB, out []store.Outcome, other store.OutcomeKind) {
	t.Helper()
	won := 0
	for _, o := range out {
		if o.Kind == store.Won {
			won++
		} else {
			wantKind(t, o, other)
		}
	}
	if won != 1 {
		t.Fatalf("%d changes won, want 1", won)
	}
}

// wantGapless fails the test unless the district's log has exactly n entries, at positions 1 to n. The entries of each
// case must also appear in order of sequence number, without gaps.
func wantGapless(t testing.TB, s store.Store, district string, n int64) {
	t.Helper()
	position := int64(0)
	seqs := map[uuid.UUID]int64{}
	for r, err := range s.Log(ctx, district, 0) {
		ok(t, err)

		position++
		seqs[r.Case]++
		if r.Position != position || r.Seq != seqs[r.Case] {
			t.Fatalf("log of %s: entry %d of %s at position %d, want %d at %d", district, r.Seq, r.Case, r.Position, seqs[r.Case], position)
		}
	}

	if position != n {
		t.Fatalf("log of %s ends at %d, want %d", district, position, n)
	}
}

// checkPoison checks that one malformed change does not harm the rest of its batch. For each element of malformations,
// it commits 64 changes of which one is malformed. That change must fail, and the other 63 must be committed without a
// gap in the district's log.
func checkPoison(t testing.TB, s store.Store) {
	enrol(t, s, "d1")

	cases := 0
	entries := int64(0)
	positions := []int{0, 31, 63}
	for turn, name := range slices.Sorted(maps.Keys(malformations)) {
		var batch []store.Change
		for range 64 {
			cases++
			batch = append(batch, change("d1", id(cases), 0, 2, cmd(cases)))
		}
		poisoned := positions[turn%len(positions)]
		malformations[name](&batch[poisoned])

		outcomes := commit(t, s, batch...)
		for i, outcome := range outcomes {
			if i != poisoned && outcome.Kind != store.Won {
				t.Fatalf("%s: its neighbour %d: %v (%v)", name, i, outcome.Kind, outcome.Err)
			}
		}
		wantKind(t, outcomes[poisoned], store.Failed)
		wantError(t, outcomes[poisoned].Err, store.ErrInvalid)
		entries += 63 * 2
	}

	wantGapless(t, s, "d1", entries)
}

// malformations lists ways to make a valid change invalid. The test checkPoison uses them to show that a store rejects
// only the bad change in a batch. Each function expects a change that opens a case with two entries.
var malformations = map[string]func(*store.Change){
	"a NUL in a text":                   func(c *store.Change) { c.Row.Outcome = "a\x00b" },
	"text that is not UTF-8":            func(c *store.Change) { c.Row.Outcome = "\xff" },
	"a past of no case":                 func(c *store.Change) { c.Since = hour(1) },
	"a gap in the sequence":             func(c *store.Change) { c.Entries[1].Seq = 9 },
	"a row behind its entries":          func(c *store.Change) { c.Row.Seq = 1 },
	"an instant that is not UTC":        func(c *store.Change) { c.Row.Wake = hour(9).In(time.FixedZone("", 7*3600)) },
	"an entry without bytes":            func(c *store.Change) { c.Entries[0].Bytes = nil },
	"an instant finer than microsecond": func(c *store.Change) { c.Row.At = hour(2).Add(1) },
	"no instant":                        func(c *store.Change) { c.Row.At = time.Time{} },
	"a negative config log position":    func(c *store.Change) { c.ConfigLog = -1 },
	"no case":                           func(c *store.Change) { c.Row.Case = uuid.Nil },
	"two commands":                      func(c *store.Change) { c.Entries[0].Command = cmd(777) },
	"a private value of no entry":       func(c *store.Change) { c.Private = []store.PrivateValue{{Seq: 3, Name: "x"}} },
	"a private value twice": func(c *store.Change) {
		c.Private = []store.PrivateValue{{Seq: 1, Name: "x"}, {Seq: 1, Name: "x"}}
	},
	"no entry": func(c *store.Change) {
		c.Entries = nil
		c.Row.Seq = 0
	},
	"time that runs backwards": func(c *store.Change) {
		*c = change("d1", c.Row.Case, 3, 1, uuid.Nil)
		c.Row.At = hour(2)
	},
	"a case without a past": func(c *store.Change) {
		*c = change("d1", c.Row.Case, 3, 1, uuid.Nil)
		c.Since = time.Time{}
	},
}

var replayChecks = []Check{
	{Name: "the same command again gets the first answer", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1")
		first := change("d1", id(1), 0, 2, cmd(1))
		win(t, s, first)
		again := func(c store.Change) {
			t.Helper()
			o := commit(t, s, c)[0]
			wantKind(t, o, store.Replayed)
			same(t, "first answer", o.First, asStored(&first, 1)[1])
		}
		again(first)
		win(t, s, change("d1", id(1), 2, 1, cmd(2)))
		again(first)                             // a replay takes precedence over a conflict
		again(change("d1", id(1), 3, 1, cmd(1))) // as if the command had been decided again after a conflict
		if got := journal(t, s, "d1", id(1)); len(got) != 3 {
			t.Errorf("%d entries, want 3", len(got))
		}
	}},
	{Name: "other content under the same command id is shown the first digest", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1")
		first := change("d1", id(1), 0, 1, cmd(1))
		win(t, s, first)
		other := change("d1", id(1), 1, 1, cmd(1))
		other.Entries[0].Bytes = []byte("other")
		o := commit(t, s, other)[0]
		wantKind(t, o, store.Replayed)
		if !bytes.Equal(o.First.Bytes, first.Entries[0].Bytes) {
			t.Error("the entry shown is not the first one")
		}
	}},
	{Name: "a command id belongs to one case of its district", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1", "d2")
		first := change("d1", id(1), 0, 1, cmd(1))
		win(t, s, first)
		o := commit(t, s, change("d1", id(2), 0, 1, cmd(1)))[0]
		wantKind(t, o, store.Replayed)
		if o.First.Case != id(1) {
			t.Errorf("first answer of case %s, want %s", o.First.Case, id(1))
		}
		_, err := store.Case(ctx, s, "d1", id(2))
		wantError(t, err, store.ErrNotFound)
		win(t, s, change("d2", id(2), 0, 1, cmd(1)))
	}},
	{Name: "a change without a command never replays", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1")
		c := change("d1", id(1), 0, 1, [16]byte{})
		win(t, s, c)
		wantKind(t, commit(t, s, c)[0], store.Conflict)
		win(t, s, change("d1", id(2), 0, 1, [16]byte{}))
	}},
	{Name: "the command is found by its id", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1", "d2")
		c := change("d1", id(1), 0, 2, cmd(1))
		win(t, s, c)
		got, err := s.Command(ctx, "d1", cmd(1))
		ok(t, err)
		same(t, "entry", got, asStored(&c, 1)[1])
		_, err = s.Command(ctx, "d1", cmd(2))
		wantError(t, err, store.ErrNotFound)
		_, err = s.Command(ctx, "d2", cmd(1))
		wantError(t, err, store.ErrNotFound)
		_, err = s.Command(ctx, "nowhere", cmd(1))
		wantError(t, err, store.ErrNotFound)
	}},
}

var raceChecks = []Check{
	{Name: "of concurrent claims to one name, one wins", Run: raceClaim},
	{Name: "of concurrent swaps of one item, one wins", Run: raceSwap},
	{Name: "one command sent by several at once wins once and replays for the rest", Run: raceCommand},
	{Name: "concurrent appends to a configuration log: one wins each position", Run: raceConfigLog},
	{Name: "an order of all calls explains the results of concurrent callers, and the logs", Run: checkLinearizable},
}

const (
	raceWorkers = 6
	raceRounds  = 60
)

// raceCommand checks that a command takes effect only once when several callers commit it at the same time. One caller
// must get [store.Won]. The others must get [store.Replayed], and never a conflict.
func raceCommand(t testing.TB, s store.Store) {
	enrol(t, s, "d1")
	for n := range raceRounds {
		c := change("d1", id(n/2), int64(n%2), 1, cmd(n)) // even rounds open a case, and odd rounds add an entry to it
		exactlyOneWins(t, commitConcurrently(t, s, slices.Repeat([]store.Change{c}, raceWorkers)), store.Replayed)
	}
}

// commitConcurrently commits each change from its own goroutine, all at the same time. It returns the outcomes in the
// order of the changes.
func commitConcurrently(t testing.TB, s store.Store, changes []store.Change) []store.Outcome {
	t.Helper()
	outcomes := make([]store.Outcome, len(changes))

	var ready, all sync.WaitGroup
	ready.Add(len(changes))
	for i := range changes {
		all.Go(func() {
			// Wait until every goroutine has started, so that the calls overlap.
			ready.Done()
			ready.Wait()

			out, err := s.Commit(ctx, changes[i:i+1])
			if err != nil {
				t.Errorf("commit: %v", err)
				return
			}
			outcomes[i] = out[0]
		})
	}

	all.Wait()
	return outcomes
}

// raceConfigLog checks concurrent appends to a district's configuration log, by having several callers compete for the
// same positions. For each stored record, exactly one append must have succeeded. The record of every successful append
// must be stored.
func raceConfigLog(t testing.TB, s store.Store) {
	enrol(t, s, "d1")

	var wg sync.WaitGroup
	var mu sync.Mutex
	won := map[int64]int{}
	for range raceWorkers {
		wg.Go(func() {
			for expect := int64(1); expect <= 20; expect++ {
				// Every caller tries every position, so ErrConflict is the expected result for all but the first.
				err := s.Append(ctx, "d1", expect, []store.ConfigLogRecord{record(expect+1, hour(expect))})
				switch {
				case err == nil:
					mu.Lock()
					won[expect+1]++
					mu.Unlock()
				case !errors.Is(err, store.ErrConflict):
					t.Errorf("append after %d: %v", expect, err)
				}
			}
		})
	}
	wg.Wait()

	for _, r := range collect(t, s.ConfigLog(ctx, "d1", 1)) {
		if won[r.Position] != 1 {
			t.Errorf("record %d was acknowledged %d times", r.Position, won[r.Position])
		}
		delete(won, r.Position)
	}
	if len(won) != 0 {
		t.Errorf("acknowledged and not there: %v", won)
	}
}
