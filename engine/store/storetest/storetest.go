// Package storetest tests implementations of [store.Store]. Each database adapter calls [Run] from its own tests:
//
//	func TestStore(t *testing.T) {
//		storetest.Run(t, open, storetest.Capabilities{Reopen: reopen})
//	}
//
// Checks that only some stores can pass are enabled through [Capabilities]. No check depends on which adapter it is
// testing.
//
// The package also provides [Faulty], which wraps a store and injects failures, for testing code that calls a store.
// Use this package only in tests.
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

// Open is a function that an adapter passes to [Run] to create an empty store for each check. If virtual is true, the
// store must have a virtual clock. Run closes the store.
type Open func(t testing.TB, virtual bool) store.Store

// Capabilities holds optional functions that let [Run] do things outside the store interface, such as reopening the
// database. If a function is nil, Run skips the checks that need it.
type Capabilities struct {
	// Reopen closes s and opens the same database again. Leave it nil for a store that is not durable.
	Reopen func(t testing.TB, s store.Store) store.Store
	// Corrupt writes directly to the database to damage the entry at the given position of a district's log. Reading
	// that entry must then fail with ErrCorrupt. Leave it nil if the test cannot access the stored rows.
	Corrupt func(t testing.TB, s store.Store, district string, position int64)
}

// Check is one conformance test, which verifies one guarantee of [store.Store].
type Check struct {
	// Name states the guarantee as a sentence, and is used as the name of the subtest.
	Name string
	// Virtual means that the check needs a store with a virtual clock.
	Virtual bool
	// Random means that the check is a property test, which may save failing inputs in testdata.
	Random bool
	// Run fails t unless s meets the guarantee. The store must be empty.
	Run func(t testing.TB, s store.Store)
}

// Failures runs the check and returns its failure messages, without failing t. Tests use it to show that the checks
// catch a store with a deliberate bug.
func (c Check) Failures(t testing.TB, s store.Store) []string {
	r := &recorder{TB: t}

	// Run the check in its own goroutine, because a fatal failure ends the goroutine.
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

// recorder is a testing.TB that collects failure messages instead of failing the test. [Check.Failures] uses it.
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

// Checks returns the conformance tests that every store must pass. It excludes the tests that need [Capabilities].
func Checks() []Check {
	return slices.Concat(
		commitChecks, replayChecks, batchChecks, readChecks, listChecks, configLogChecks, dueChecks, logChecks,
		privateChecks, itemChecks, definitionChecks, cursorChecks, summaryChecks, numberChecks, leaseChecks,
		loadChecks, headChecks, clockChecks, raceChecks, modelChecks,
	)
}

// Races returns the subset of [Checks] that looks for race conditions between concurrent callers.
func Races() []Check { return raceChecks }

// Run tests that an implementation of [store.Store] is correct. It runs each of [Checks] as a subtest, and calls the
// [Open] function to get an empty store for each. It then runs the further checks that the given [Capabilities] enable.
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
			// Use a virtual clock, because checkReopen advances it. No cleanup is needed here: Reopen closes this
			// store, and checkReopen closes the new store.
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

// start is the time at which the test districts are created.
var start = time.Date(2026, 3, 2, 1, 0, 0, 0, time.UTC)

// hour returns the time n hours after the test districts were created. A sample case's entry number n is dated hour(n).
func hour(n int64) time.Time { return start.Add(time.Duration(n) * time.Hour) }

var ctx = context.Background()

// id returns a fixed case id for use in tests, a different one for each n. The ids sort in the same order as their
// numbers.
func id(n int) uuid.UUID {
	var u uuid.UUID
	copy(u[:], fmt.Sprintf("case%012d", n))
	return u
}

// cmd returns the id of test command number n.
func cmd(n int) uuid.UUID {
	var u uuid.UUID
	copy(u[:], fmt.Sprintf("cmnd%012d", n))
	return u
}

// change returns a valid sample change that adds k entries to a case. The expect parameter is the case's current
// sequence number, or 0 to open the case. The last entry carries the command id, which may be uuid.Nil. The change
// assumes that the district's configuration log has only the one record that [enrol] writes.
func change(district string, c uuid.UUID, expect int64, k int, command uuid.UUID) store.Change {
	ch := store.Change{Expect: expect, ConfigLog: 1}
	if expect > 0 { // a new case has no previous entry, so its Since must be zero
		ch.Since = hour(expect)
	}

	for i := range k {
		e := store.Record{Seq: expect + int64(i) + 1}
		if i == k-1 && command != uuid.Nil {
			e.Command = command
		}
		fillRecord(&e, district, c)
		ch.Entries = append(ch.Entries, e)
	}

	last := ch.Entries[k-1]
	ch.Row = store.Row{District: district, Case: c, Seq: last.Seq, At: hour(last.Seq)}
	return ch
}

// fillRecord sets e.Bytes and e.Hash to dummy content that is unique to the entry.
func fillRecord(e *store.Record, district string, c uuid.UUID) {
	e.Bytes = []byte(fmt.Sprintf("%s\x00%s\x00%d\x00%s", district, c, e.Seq, e.Command))
	e.Hash = sha256.Sum256(e.Bytes)
}

// record returns a dummy configuration log record with the given position and time.
func record(position int64, at time.Time) store.ConfigLogRecord {
	b := []byte(fmt.Sprintf("record %d", position))
	return store.ConfigLogRecord{Position: position, At: at, Kind: "unit", Bytes: b, Hash: sha256.Sum256(b)}
}

// enrol creates the named districts, by appending a first record to each district's configuration log.
func enrol(t testing.TB, s store.Store, districts ...string) {
	t.Helper()
	for _, d := range districts {
		ok(t, s.Append(ctx, d, 0, []store.ConfigLogRecord{record(1, start)}))
	}
}

// commit calls s.Commit and returns the outcomes. It fails the test on an error, or unless there is one outcome per
// change.
func commit(t testing.TB, s store.Store, changes ...store.Change) []store.Outcome {
	t.Helper()
	out, err := s.Commit(ctx, changes)
	ok(t, err)
	if len(out) != len(changes) {
		t.Fatalf("%d outcomes of %d changes", len(out), len(changes))
	}
	return out
}

// win commits the changes and returns their outcomes. It fails the test unless every outcome is [store.Won] and has the
// expected sequence number.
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

// wantKind fails the test unless o.Kind equals want. It also checks that o.Err is set exactly when the kind is Failed.
func wantKind(t testing.TB, o store.Outcome, want store.OutcomeKind) {
	t.Helper()
	if o.Kind != want {
		t.Fatalf("outcome %v (%v), want %v", o.Kind, o.Err, want)
	}
	if (o.Err != nil) != (want == store.Failed) {
		t.Errorf("an outcome of kind %v with error %v", o.Kind, o.Err)
	}
}

// asStored returns the entries of a change as a store should return them after the commit, with Case and Position
// filled in. The entries get consecutive log positions, starting at the given one.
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

// collect returns all values from an iterator, and fails the test on an error.
func collect[T any](t testing.TB, stream iter.Seq2[T, error]) []T {
	t.Helper()
	var all []T
	for v, err := range stream {
		ok(t, err)
		all = append(all, v)
	}
	return all
}

// same fails the test unless got and want are deeply equal. A nil slice or map equals an empty one. label identifies
// the value in the failure message.
func same[T any](t testing.TB, label string, got, want T) {
	t.Helper()
	if reflect.DeepEqual(got, want) { // much faster than cmp.Diff
		return
	}
	if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
		t.Fatalf("%s (-want +got):\n%s", label, diff)
	}
}

func ok(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantError(t testing.TB, err, sentinel error) {
	t.Helper()
	if !errors.Is(err, sentinel) {
		t.Fatalf("error %v, want %v", err, sentinel)
	}
}

// fullHex returns the SHA-256 hash of word, as 64 hex digits.
func fullHex(word string) string {
	h := sha256.Sum256([]byte(word))
	return hex.EncodeToString(h[:])
}
