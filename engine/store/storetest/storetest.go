// Package storetest has the conformance suite for the ports of package store, and [Faulty], a store
// that fails on purpose. It is for tests only. An adapter runs the suite like this:
//
//	func TestFaultyStoreWithoutFaultPassesStoreSuite(t *testing.T) {
//		storetest.Run(t, open, storetest.Capabilities{Reopen: reopen})
//	}
//
// A check that only some stores can pass depends on [Capabilities], never on which store it is.
//
// The API of this package may change in any release.
package storetest

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"iter"
	"reflect"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// Open returns an empty store for one check, with a virtual clock if requested. The suite closes
// it.
type Open func(t testing.TB, virtual bool) store.Store

// Capabilities enables the optional checks. The zero value enables none.
type Capabilities struct {
	// Reopen closes a store and opens its database again. It is nil for a store that is not
	// durable.
	Reopen func(t testing.TB, s store.Store) store.Store
	// Corrupt damages an entry's row, bypassing the store. Reading the entry must then fail with
	// ErrCorrupt. It is nil if the rows cannot be reached.
	Corrupt func(t testing.TB, s store.Store, district string, position int64)
}

// Check tests one guarantee of the ports.
type Check struct {
	// Name reads as a sentence.
	Name string
	// Virtual asks for a store with a virtual clock.
	Virtual bool
	// Random marks a property test, which may write failing cases to testdata.
	Random bool
	// Run fails t unless s meets the guarantee.
	Run func(t testing.TB, s store.Store)
}

// Failures runs the check without failing t, and returns the failures it reported.
// Tests use it to show that the suite catches a store with a planted bug.
func (c Check) Failures(t testing.TB, s store.Store) []string {
	r := &recorder{TB: t}

	// The check runs in a goroutine of its own, because a fatal failure ends the goroutine.
	done := make(chan struct{})
	go func() {
		defer close(done)
		c.Run(r, s)
	}()
	<-done

	r.mu.Lock()
	defer r.mu.Unlock()
	return r.failures
}

// recorder is a test that records its failures instead of reporting them.
type recorder struct {
	testing.TB
	mu       sync.Mutex
	failures []string
}

func (r *recorder) Errorf(format string, args ...any) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.failures = append(r.failures, fmt.Sprintf(format, args...))
}

func (r *recorder) Failed() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.failures) > 0
}

func (r *recorder) Fatalf(format string, args ...any) {
	r.Errorf(format, args...)
	runtime.Goexit()
}

func (r *recorder) Error(args ...any) { r.Errorf("%s", fmt.Sprint(args...)) }
func (r *recorder) Fatal(args ...any) { r.Fatalf("%s", fmt.Sprint(args...)) }
func (r *recorder) FailNow()          { r.Fatalf("failed") }

// Checks returns the checks that need no capability.
func Checks() []Check {
	return slices.Concat(
		commitChecks, replayChecks, batchChecks, readChecks, listChecks, configLogChecks, dueChecks, logChecks,
		privateChecks, itemChecks, definitionChecks, cursorChecks, summaryChecks, numberChecks, leaseChecks,
		loadChecks, headChecks, clockChecks, raceChecks, modelChecks,
	)
}

// Races returns the checks with concurrent callers.
func Races() []Check { return raceChecks }

// Run runs each of [Checks] against its own store from open, and then the further checks that can makes possible.
func Run(t *testing.T, open Open, can Capabilities) {
	for _, c := range Checks() {
		t.Run(c.Name, func(t *testing.T) {
			s := open(t, c.Virtual)
			t.Cleanup(func() { _ = s.Close() })
			c.Run(t, s)
		})
	}

	if can.Reopen != nil {
		t.Run("what was acknowledged is there after reopening", func(t *testing.T) {
			// The clock is virtual because checkReopen advances it. Reopen replaces this store, and checkReopen closes
			// the new one.
			checkReopen(t, open(t, true), can.Reopen)
		})
	}

	if can.Corrupt != nil {
		t.Run("an altered row is corrupt and named", func(t *testing.T) {
			s := open(t, false)
			t.Cleanup(func() { _ = s.Close() })
			checkCorrupt(t, s, can.Corrupt)
		})
		t.Run("an altered entry fails the loading of no other case", func(t *testing.T) {
			s := open(t, false)
			t.Cleanup(func() { _ = s.Close() })
			checkLoadOfCorrupt(t, s, can.Corrupt)
		})
	}
}

var clockChecks = []Check{
	{Name: "a real clock runs and cannot be moved", Run: func(t testing.TB, s store.Store) {
		before := time.Now().Truncate(time.Microsecond)
		now, virtual, err := s.Now(ctx)
		ok(t, err)
		if virtual || now.Before(before) || now.After(time.Now()) || now.Location() != time.UTC {
			t.Errorf("clock %v (virtual %v), want between %v and now, in UTC", now, virtual, before)
		}
		wantError(t, s.Advance(ctx, hour(1)), store.ErrNotVirtual)
	}},
	{Name: "a virtual clock stands at the last instant and never goes back", Virtual: true, Run: func(t testing.TB, s store.Store) {
		at := func(want time.Time) {
			t.Helper()
			now, virtual, err := s.Now(ctx)
			ok(t, err)
			if !virtual || !now.Equal(want) {
				t.Fatalf("clock %v (virtual %v), want %v", now, virtual, want)
			}
		}
		at(time.Time{})
		enrol(t, s, "d1")
		at(start)
		win(t, s, change("d1", id(1), 0, 3, cmd(1)))
		at(hour(3))
		win(t, s, change("d1", id(2), 0, 1, cmd(2)))
		at(hour(3))
		ok(t, s.Advance(ctx, hour(7)))
		at(hour(7))
		ok(t, s.Advance(ctx, hour(5)))
		at(hour(7))
		wantKind(t, commit(t, s, change("d1", id(1), 0, 9, cmd(3)))[0], store.Conflict)
		at(hour(7))
	}},
}

// start is the instant of the first register record of every district here.
var start = time.Date(2026, 3, 2, 1, 0, 0, 0, time.UTC)

// hour returns the instant n hours after start, which [change] gives to a case whose last entry is n.
func hour(n int64) time.Time { return start.Add(time.Duration(n) * time.Hour) }

var ctx = context.Background()

// id returns a case id that sorts by n.
func id(n int) uuid.UUID {
	var u uuid.UUID
	copy(u[:], fmt.Sprintf("case%012d", n))
	return u
}

// cmd returns a command id.
func cmd(n int) uuid.UUID {
	var u uuid.UUID
	copy(u[:], fmt.Sprintf("cmnd%012d", n))
	return u
}

// change returns a change with k entries for a case at seq expect, in a district with one register
// record. The last entry carries the command id, if there is one.
func change(district string, c uuid.UUID, expect int64, k int, command uuid.UUID) store.Change {
	ch := store.Change{Expect: expect, ConfigLog: 1}
	if expect > 0 { // an opening has no previous entry, so its Since must be zero
		ch.Since = hour(expect)
	}

	for i := range k {
		e := store.Record{Seq: expect + int64(i) + 1}
		if i == k-1 && command != uuid.Nil {
			e.Command = command
		}
		checkpoint(&e, district, c)
		ch.Entries = append(ch.Entries, e)
	}

	last := ch.Entries[k-1]
	ch.Row = store.Row{District: district, Case: c, Seq: last.Seq, At: hour(last.Seq)}
	return ch
}

// checkpoint gives an entry unique bytes and their hash.
func checkpoint(e *store.Record, district string, c uuid.UUID) {
	e.Bytes = []byte(fmt.Sprintf("%s\x00%s\x00%d\x00%s", district, c, e.Seq, e.Command))
	e.Hash = sha256.Sum256(e.Bytes)
}

// record returns a register record.
func record(position int64, at time.Time) store.ConfigLogRecord {
	b := []byte(fmt.Sprintf("record %d", position))
	return store.ConfigLogRecord{Position: position, At: at, Kind: "unit", Bytes: b, Hash: sha256.Sum256(b)}
}

// enrol gives districts their first register record, at start.
func enrol(t testing.TB, s store.Store, districts ...string) {
	t.Helper()
	for _, d := range districts {
		ok(t, s.Append(ctx, d, 0, []store.ConfigLogRecord{record(1, start)}))
	}
}

// commit commits changes and returns their outcomes.
func commit(t testing.TB, s store.Store, changes ...store.Change) []store.Outcome {
	t.Helper()
	out, err := s.Commit(ctx, changes)
	ok(t, err)
	if len(out) != len(changes) {
		t.Fatalf("%d outcomes of %d changes", len(out), len(changes))
	}
	return out
}

// win commits changes and fails the test unless all win.
func win(t testing.TB, s store.Store, changes ...store.Change) []store.Outcome {
	t.Helper()
	out := commit(t, s, changes...)
	for i, o := range out {
		wantKind(t, o, store.Won)
		if o.Seq != changes[i].Row.Seq {
			t.Errorf("change %d won at sequence %d, want %d", i, o.Seq, changes[i].Row.Seq)
		}
	}
	return out
}

// wantKind fails unless the outcome is of that kind.
func wantKind(t testing.TB, o store.Outcome, want store.OutcomeKind) {
	t.Helper()
	if o.Kind != want {
		t.Fatalf("outcome %v (%v), want %v", o.Kind, o.Err, want)
	}
	if (o.Err != nil) != (want == store.Failed) {
		t.Errorf("an outcome of kind %v with error %v", o.Kind, o.Err)
	}
}

// asStored returns the change's entries as a store returns them, the first at position first.
func asStored(c *store.Change, first int64) []store.Record {
	var all []store.Record
	for i, entry := range c.Entries {
		entry.Case = c.Row.Case
		entry.Position = first + int64(i)
		all = append(all, entry)
	}
	return all
}

// journal reads all entries of a case.
func journal(t testing.TB, s store.Store, district string, c uuid.UUID) []store.Record {
	t.Helper()
	return collect(t, s.Journal(ctx, district, c, 0))
}

// collect reads a stream to its end.
func collect[T any](t testing.TB, stream iter.Seq2[T, error]) []T {
	t.Helper()
	var all []T
	for v, err := range stream {
		ok(t, err)
		all = append(all, v)
	}
	return all
}

// same fails unless two values are equal. Nil equals empty.
func same[T any](t testing.TB, what string, got, want T) {
	t.Helper()
	if reflect.DeepEqual(got, want) { // much faster than cmp.Diff
		return
	}
	if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
		t.Fatalf("%s (-want +got):\n%s", what, diff)
	}
}

func ok(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// wantError fails unless err is the sentinel.
func wantError(t testing.TB, err, sentinel error) {
	t.Helper()
	if !errors.Is(err, sentinel) {
		t.Fatalf("error %v, want %v", err, sentinel)
	}
}

// fullHex returns 64 hex digits made from a word.
func fullHex(word string) string {
	h := sha256.Sum256([]byte(word))
	return hex.EncodeToString(h[:])
}
