package storetest

import (
	"errors"
	"maps"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/google/uuid"
	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/store"
)

var modelChecks = []Check{
	{Name: "any sequence of operations agrees with a simple model", Random: true, Run: checkAgainstModel},
}

// checkAgainstModel is a property test. It applies random operations both to the store and to a simple in-memory model,
// and fails if their results differ.
func checkAgainstModel(t testing.TB, s store.Store) {
	run := 0
	rapid.Check(t, func(r *rapid.T) {
		run++ // each run has its own districts, because the store is not emptied
		m := &model{s: s, districts: map[string]*modelDistrict{}}
		for _, name := range []string{"a", "b"} {
			// Add a hash, so that the name differs from those of other runs.
			name += string(rune('0'+run%10)) + fullHex(string(rune(run)))[:8]
			ok(rapidTB{t, r}, s.Append(ctx, name, 0, []store.ConfigLogRecord{record(1, start)}))

			m.names = append(m.names, name)
			m.districts[name] = &modelDistrict{
				configLog: []time.Time{start},
				last:      start,
				cases:     map[uuid.UUID]*modelCase{},
				commands:  map[uuid.UUID]store.Record{},
			}
		}

		r.Repeat(map[string]func(*rapid.T){
			"commit": m.commit, "append": m.append, "due": m.due, "erase": m.erase, "compare": m.compare,
		})
		m.compare(r)
	})
}

// rapidTB is a testing.TB that reports failures to the property testing library rapid, so that rapid can shrink the
// failing sequence of operations.
type rapidTB struct {
	testing.TB
	r *rapid.T
}

func (x rapidTB) Helper()                   { x.r.Helper() }
func (x rapidTB) Fatal(a ...any)            { x.r.Fatal(a...) }
func (x rapidTB) Fatalf(f string, a ...any) { x.r.Fatalf(f, a...) }
func (x rapidTB) Errorf(f string, a ...any) { x.r.Errorf(f, a...) }
func (x rapidTB) Error(a ...any)            { x.r.Error(a...) }

// model pairs the store under test with a simple in-memory copy of what the store should contain. Its methods commit,
// append, due, erase and compare are the random operations of checkAgainstModel.
type model struct {
	s         store.Store
	names     []string
	districts map[string]*modelDistrict
}

type modelDistrict struct {
	configLog []time.Time
	last      time.Time
	log       []store.Record
	cases     map[uuid.UUID]*modelCase
	commands  map[uuid.UUID]store.Record
}

type modelCase struct {
	row     store.Row
	private []store.PrivateValue
}

func (m *model) district(r *rapid.T) (string, *modelDistrict) {
	name := rapid.SampledFrom(m.names).Draw(r, "district")
	return name, m.districts[name]
}

// commit sends a batch of one to four random changes to the store, and checks that the outcomes are those that the
// model predicts. Some of the changes are stale, repeat a command, use an outdated configuration or are malformed.
func (m *model) commit(r *rapid.T) {
	t := rapidTB{nil, r}

	var batch []store.Change
	var want []store.Outcome
	for range rapid.IntRange(1, 4).Draw(r, "changes") {
		name, district := m.district(r)
		ch := m.draw(r, name, district)
		batch = append(batch, ch)
		want = append(want, district.decide(&ch))
	}

	got, err := m.s.Commit(ctx, batch)
	ok(t, err)

	// The model predicts only the sentinel error, so compare errors with errors.Is and then clear them.
	for i := range got {
		if !errors.Is(got[i].Err, want[i].Err) {
			t.Fatalf("change %d: error %v, want %v", i, got[i].Err, want[i].Err)
		}
		got[i].Err = nil
		want[i].Err = nil
	}
	same(t, "outcomes", got, want)
}

// draw returns a random change to one of five cases in the named district, for the property test. Some changes are
// deliberately stale, repeat a command id, use an outdated configuration or are malformed.
func (m *model) draw(rt *rapid.T, name string, district *modelDistrict) store.Change {
	caseID := id(rapid.IntRange(1, 5).Draw(rt, "case"))
	expect := district.row(caseID).Seq
	if rapid.IntRange(0, 4).Draw(rt, "stale") == 0 {
		expect = int64(rapid.IntRange(0, int(expect)+1).Draw(rt, "expect"))
	}

	command := uuid.Nil
	// Choose from only a few command ids, so that some commands are repeated.
	if rapid.Bool().Draw(rt, "by command") {
		command = cmd(rapid.IntRange(1, 12).Draw(rt, "command"))
	}

	ch := change(name, caseID, expect, rapid.IntRange(1, 3).Draw(rt, "entries"), command)
	ch.Row.At = district.last.Add(time.Duration(rapid.IntRange(-3, 5).Draw(rt, "minutes")) * time.Minute)
	// About one time in five (a draw of 8 or 9), pretend that the engine has not yet read the latest configuration
	// record.
	ch.ConfigLog = int64(len(district.configLog) - rapid.IntRange(0, 9).Draw(rt, "behind the configuration log")/8)
	if wake := rapid.IntRange(-2, 20).Draw(rt, "wake"); wake >= 0 {
		ch.Row.Wake = ch.Row.At.Add(time.Duration(wake) * time.Minute)
	}
	// A change conflicts unless ch.Since is the time of the case's last entry. Usually set it correctly.
	if expect > 0 && rapid.IntRange(0, 9).Draw(rt, "another past") > 0 {
		ch.Since = district.row(caseID).At
	}

	// Repair any invalid times that were drawn above, because the model would not predict that the store rejects them.
	// The only defect that the model recognises is a NUL in Outcome, which is added below.
	if ch.Since.IsZero() != (expect == 0) || ch.Row.At.Before(ch.Since) {
		ch.Since = hour(expect)
		ch.Row.At = hour(expect + 1)
	}

	if rapid.IntRange(0, 3).Draw(rt, "private") == 0 {
		ch.Private = []store.PrivateValue{{Seq: ch.Row.Seq, Name: "name", Salt: []byte{1}, Value: []byte("Lan")}}
	}
	if rapid.IntRange(0, 19).Draw(rt, "malformed") == 0 {
		ch.Row.Outcome = "\x00"
	}
	return ch
}

// row returns the row that the store should have for the case, or the zero Row if the case has not been opened.
func (d *modelDistrict) row(c uuid.UUID) (row store.Row) {
	if mc := d.cases[c]; mc != nil {
		row = mc.row
	}
	return row
}

// decide returns the outcome that a correct store must report for a change. If the outcome is Won, decide also applies
// the change to the model.
func (d *modelDistrict) decide(ch *store.Change) store.Outcome {
	if ch.Row.Outcome == "\x00" { // the only malformed change that the test generates
		return store.Outcome{Kind: store.Failed, Err: store.ErrInvalid}
	}
	// A change without a command id is not found here, because apply does not record uuid.Nil.
	if first, known := d.commands[lastEntry(ch).Command]; known {
		return store.Outcome{Kind: store.Replayed, First: first}
	}

	// Report a conflict if the writer's data was stale: either the case has been modified since it was read, or the
	// writer had not seen a configuration record dated before this write.
	was := d.row(ch.Row.Case)
	isStale := was.Seq != ch.Expect || !was.At.Equal(ch.Since)
	unknownRecords := d.configLog[ch.ConfigLog:]
	missesRecord := slices.ContainsFunc(unknownRecords, func(at time.Time) bool { return at.Before(ch.Row.At) })
	if isStale || missesRecord {
		return store.Outcome{Kind: store.Conflict, Seq: was.Seq, ConfigLog: int64(len(d.configLog))}
	}

	position := d.apply(ch)
	return store.Outcome{Kind: store.Won, Seq: ch.Row.Seq, Position: position}
}

// apply updates the model with a successfully committed change. It returns the position of the change's first entry in
// the district's log.
func (d *modelDistrict) apply(ch *store.Change) int64 {
	first := int64(len(d.log)) + 1
	for _, entry := range asStored(ch, first) {
		d.log = append(d.log, entry)
		if entry.Command != uuid.Nil {
			d.commands[entry.Command] = entry
		}
	}

	if d.cases[ch.Row.Case] == nil {
		d.cases[ch.Row.Case] = &modelCase{}
	}
	stored := d.cases[ch.Row.Case]
	stored.row = ch.Row
	stored.private = append(stored.private, ch.Private...)

	// d.last is the latest time in the district, so a change with an earlier time leaves it alone.
	if ch.Row.At.After(d.last) {
		d.last = ch.Row.At
	}
	return first
}

// append tries to add a random record to a district's configuration log, and checks that the store responds as the
// model predicts. Some records must be refused, because they have an outdated position or are dated in the past.
func (m *model) append(r *rapid.T) {
	t := rapidTB{nil, r}
	name, district := m.district(r)
	at := district.last.Add(time.Duration(rapid.IntRange(-1, 3).Draw(r, "minutes")) * time.Minute)
	expect := int64(len(district.configLog) - rapid.IntRange(0, 4).Draw(r, "behind")/4)

	err := m.s.Append(ctx, name, expect, []store.ConfigLogRecord{record(expect+1, at)})
	switch {
	case expect != int64(len(district.configLog)):
		wantError(t, err, store.ErrConflict)
	case at.Before(district.last):
		wantError(t, err, store.ErrPast)
	default:
		ok(t, err)
		district.configLog = append(district.configLog, at)
		district.last = at
	}
}

// due checks that the store and the model agree on which cases have a timer due at a random time.
func (m *model) due(r *rapid.T) {
	t := rapidTB{nil, r}
	name, district := m.district(r)
	now := district.last.Add(time.Duration(rapid.IntRange(-5, 20).Draw(r, "minutes")) * time.Minute)

	got := sweep(t, m.s, name, now, rapid.IntRange(1, 3).Draw(r, "limit"))
	slices.SortFunc(got, func(a, b store.Row) int { return compareIDs(a.Case, b.Case) })

	var want []store.Row
	for _, caseID := range district.ids() {
		row := district.cases[caseID].row
		// A case is never due before its last entry, even if its wake time is earlier.
		if !row.Wake.IsZero() && !row.Wake.After(now) && !row.At.After(now) {
			want = append(want, row)
		}
	}
	same(t, "due", got, want)
}

// erase erases all personal values of a random case, and checks that the store erased as many values as the model
// holds.
func (m *model) erase(r *rapid.T) {
	t := rapidTB{nil, r}
	name, district := m.district(r)
	caseID := id(rapid.IntRange(1, 5).Draw(r, "case"))

	erased, err := m.s.Erase(ctx, name, caseID, 1, math.MaxInt64)
	ok(t, err)

	want := 0
	if stored := district.cases[caseID]; stored != nil {
		want = len(stored.private)
		stored.private = nil
	}
	same(t, "erased", erased, want)
}

// compare checks each district's log, case rows, personal values and NextSweep against the model. It runs as one of the
// random operations, because running it after every operation would be slow on a database server.
func (m *model) compare(r *rapid.T) {
	t := rapidTB{nil, r}
	for _, name := range m.names {
		district := m.districts[name]
		same(t, "log", collect(t, m.s.Log(ctx, name, 0)), district.log)

		var want []store.Row
		for _, caseID := range district.ids() {
			want = append(want, district.cases[caseID].row)
			private, err := store.PrivateOf(ctx, m.s, name, caseID)
			ok(t, err)
			same(t, "private", private, district.cases[caseID].private)
		}

		got, err := m.s.List(ctx, store.Query{District: name, Limit: 100})
		ok(t, err)
		same(t, "rows", got, want)

		// NextSweep is when the engine next looks for due timers. It may be early, but must not be late. Zero means
		// never.
		next := nextSweep(t, m.s, name)
		for _, row := range want {
			if row.Wake.IsZero() { // the case has no timer
				continue
			}
			isTooLate := next.After(row.Wake) && next.After(row.At) // a timer is never due before the case's last entry
			if next.IsZero() || isTooLate {
				t.Fatalf("next bound %v, after the wake %v of %s", next, row.Wake, row.Case)
			}
		}
	}
}

func (d *modelDistrict) ids() []uuid.UUID { return slices.SortedFunc(maps.Keys(d.cases), compareIDs) }
