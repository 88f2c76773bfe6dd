package storetest

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

const (
	linearWorkers = 6
	linearRounds  = 60
	linearCases   = 2 // per district; few, so that callers collide
	// linearTimeout limits the search for a linearization, which normally takes milliseconds.
	linearTimeout = 20 * time.Second
)

var linearDistricts = []string{"d1", "d2"}

// caller is one of the concurrent clients.
type caller struct {
	worker  int
	shared  *workload
	rnd     *rand.Rand
	seen    map[store.Key]store.Row // the latest state it knows of each case
	history []porcupine.Operation
}

// workload is the state that the callers share.
type workload struct {
	s     store.Store
	begun time.Time

	mu   sync.Mutex
	sent []store.Change // by any caller, for resending
}

// checkLinearizable has concurrent callers commit and read a few cases. Each log must grow without
// gaps and end up with exactly the acknowledged entries, and the calls must be linearizable. This
// catches a commit that reads before it locks, assigns positions outside the lock, or checks for
// conflicts before replays.
func checkLinearizable(t testing.TB, s store.Store) {
	history := runCallers(t, s)
	wantLogged(t, s, history)
	if !t.Failed() { // with a wrong log the search would only fail slowly
		wantLinearizable(t, history)
	}
}

// runCallers runs the callers against an empty store and returns the history of their calls.
func runCallers(t testing.TB, s store.Store) []porcupine.Operation {
	enrol(t, s, linearDistricts...)
	o := &workload{s: s, begun: time.Now()}
	callers := make([]*caller, linearWorkers)
	errs := make([]error, linearWorkers)
	var all, readers sync.WaitGroup
	stop := make(chan struct{})
	for _, d := range linearDistricts {
		readers.Go(func() { follow(t, s, d, stop) })
	}
	for w := range callers {
		callers[w] = &caller{worker: w, shared: o, rnd: rand.New(rand.NewSource(int64(w))), seen: map[store.Key]store.Row{}}
		all.Go(func() {
			for range linearRounds {
				if errs[w] = callers[w].call(); errs[w] != nil {
					return
				}
			}
		})
	}
	all.Wait()
	close(stop)
	readers.Wait()
	ok(t, errors.Join(errs...))
	var history []porcupine.Operation
	for _, c := range callers {
		history = append(history, c.history...)
	}
	return history
}

// wantLinearizable fails unless the calls can be ordered, each between its start and its return, so
// that a sequential store would give the same results.
func wantLinearizable(t testing.TB, history []porcupine.Operation) {
	for _, part := range caseModel.Partition(history) {
		if got := porcupine.CheckOperationsTimeout(caseModel, part, linearTimeout); got != porcupine.Ok {
			k := part[0].Input.(opInput).key
			t.Errorf("no order of the %d calls on case %s of %s explains the answers: %s", len(part), k.Case, k.District, got)
		}
	}
}

// follow reads a log as it grows, and fails if it sees a gap.
func follow(t testing.TB, s store.Store, district string, stop <-chan struct{}) {
	seen := int64(0)
	for last := false; ; {
		for e, err := range s.Log(ctx, district, seen) {
			if err != nil || e.Position != seen+1 {
				t.Errorf("log of %s: a reader at %d meets position %d (%v)", district, seen, e.Position, err)
				return
			}
			seen = e.Position
		}
		if last {
			return
		}
		select {
		case <-stop:
			last = true
		default:
			runtime.Gosched()
		}
	}
}

// wantLogged fails unless the logs hold exactly the acknowledged entries, at the acknowledged
// positions.
func wantLogged(t testing.TB, s store.Store, history []porcupine.Operation) {
	acknowledged := map[string]map[int64]store.Record{}
	for _, d := range linearDistricts {
		acknowledged[d] = map[int64]store.Record{}
	}
	for _, op := range history {
		in, out := op.Input.(opInput), op.Output.(opOutput).outcome
		if in.change != nil && out.Kind == store.Won {
			for _, e := range asStored(in.change, out.Position) {
				acknowledged[in.key.District][e.Position] = e
			}
		}
	}
	for d, entries := range acknowledged {
		wantGapless(t, s, d, int64(len(entries)))
		for _, e := range collect(t, s.Log(ctx, d, 0)) {
			same(t, "an entry of "+d, e, entries[e.Position])
		}
	}
}

// call makes one random call, usually a commit.
func (c *caller) call() error {
	switch c.rnd.Intn(8) {
	case 0:
		return c.readRow(c.key())
	case 1:
		return c.readRows()
	case 2:
		return c.readCommand()
	}
	return c.commit()
}

func (c *caller) key() store.Key {
	return store.Key{District: linearDistricts[c.rnd.Intn(len(linearDistricts))], Case: id(c.rnd.Intn(linearCases))}
}

func (c *caller) now() int64 { return int64(time.Since(c.shared.begun)) }

// observe adds a call to the history and updates what the caller knows.
func (c *caller) observe(in opInput, called int64, out opOutput, returned int64) {
	c.history = append(c.history, porcupine.Operation{ClientId: c.worker, Input: in, Call: called, Output: out, Return: returned})
	now := c.seen[in.key]
	switch {
	case in.command != uuid.Nil:
		now.Seq = max(now.Seq, out.entry.Seq)
	case in.change == nil:
		now = out.row
	case out.outcome.Kind == store.Replayed:
		now.Seq = max(now.Seq, out.outcome.First.Seq)
	case out.outcome.Kind == store.Won:
		now = in.change.Row
	default:
		now.Seq = out.outcome.Seq
	}
	c.seen[in.key] = now
}

func (c *caller) readRow(k store.Key) error {
	called := c.now()
	row, err := store.Case(ctx, c.shared.s, k.District, k.Case)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return fmt.Errorf("read: %w", err)
	}
	c.observe(opInput{key: k}, called, opOutput{row: row}, c.now())
	return nil
}

func (c *caller) readRows() error {
	keys := []store.Key{c.key(), c.key()}
	called := c.now()
	rows, err := c.shared.s.Rows(ctx, keys)
	if err != nil || len(rows) != len(keys) {
		return fmt.Errorf("%d rows of %d: %w", len(rows), len(keys), err)
	}
	returned := c.now()
	for i, k := range keys {
		c.observe(opInput{key: k}, called, opOutput{row: rows[i]}, returned)
	}
	return nil
}

// readCommand looks up a command that was sent recently, or is still in flight.
func (c *caller) readCommand() error {
	ch, found := c.recentChange()
	command := uuid.Nil
	if found {
		command = lastEntry(&ch).Command
	}
	if command == uuid.Nil {
		return c.readRow(c.key())
	}
	k := store.Key{District: ch.Row.District, Case: ch.Row.Case}
	called := c.now()
	entry, err := c.shared.s.Command(ctx, k.District, command)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return fmt.Errorf("command: %w", err)
	}
	c.observe(opInput{key: k, command: command}, called, opOutput{entry: entry}, c.now())
	return nil
}

// commit sends one to four changes based on what the caller knows.
func (c *caller) commit() error {
	n := 1
	if c.rnd.Intn(3) == 0 {
		n = 2 + c.rnd.Intn(3)
	}
	batch := make([]store.Change, n)
	for i := range batch {
		batch[i] = c.draw()
	}
	if c.rnd.Intn(2) == 0 {
		runtime.Gosched() // let the knowledge grow stale
	}
	called := c.now()
	outs, err := c.shared.s.Commit(ctx, batch)
	if err != nil || len(outs) != len(batch) {
		return fmt.Errorf("commit: %d outcomes of %d changes: %w", len(outs), len(batch), err)
	}
	returned := c.now()
	for i, o := range outs {
		ch := &batch[i]
		if o.Kind == store.Failed {
			return fmt.Errorf("failed: %w", o.Err)
		}
		c.observe(opInput{key: store.Key{District: ch.Row.District, Case: ch.Row.Case}, change: ch}, called, opOutput{outcome: o}, returned)
	}
	if ch := &batch[0]; outs[0].Kind == store.Conflict { // refresh the stale row
		return c.readRow(store.Key{District: ch.Row.District, Case: ch.Row.Case})
	}
	return nil
}

// recentChange picks a change that some caller sent recently.
func (c *caller) recentChange() (store.Change, bool) {
	c.shared.mu.Lock()
	defer c.shared.mu.Unlock()
	n := len(c.shared.sent)
	if n == 0 {
		return store.Change{}, false
	}
	return c.shared.sent[n-1-c.rnd.Intn(min(n, 2*linearWorkers))], true
}

// draw returns a change based on what the caller knows, or sometimes an earlier change again. Every
// new change has a unique Doc.
func (c *caller) draw() store.Change {
	if c.rnd.Intn(5) == 0 {
		if ch, found := c.recentChange(); found {
			return ch
		}
	}
	c.shared.mu.Lock()
	defer c.shared.mu.Unlock()
	k, command := c.key(), cmd(1+len(c.shared.sent))
	if c.rnd.Intn(8) == 0 {
		command = uuid.Nil
	}
	ch := change(k.District, k.Case, c.seen[k].Seq, 1+c.rnd.Intn(3), command)
	ch.Row.Doc = fmt.Appendf(nil, "change %d", len(c.shared.sent))
	c.shared.sent = append(c.shared.sent, ch)
	return ch
}

// opInput is a commit if change is set, else a lookup if command is set, else a read of the row. A
// command id is only ever used for one case.
type opInput struct {
	key     store.Key
	change  *store.Change
	command uuid.UUID
}

// opOutput is the outcome of a commit, the entry of a command, or a row. The last two are zero if
// not found.
type opOutput struct {
	outcome store.Outcome
	entry   store.Record
	row     store.Row
}

// caseState is the model of a case: its row, the position of its last entry, and its accepted
// commands.
type caseState struct {
	row      store.Row // zero before the opening
	position int64
	last     *accepted
}

// accepted is an immutable list of the entries of accepted commands, newest first.
type accepted struct {
	entry  store.Record
	before *accepted
}

func (v *accepted) find(command uuid.UUID) *accepted {
	for v != nil && v.entry.Command != command {
		v = v.before
	}
	return v
}

func (v *accepted) equal(w *accepted) bool {
	for v != w {
		if v == nil || w == nil || !sameEntry(&v.entry, &w.entry) {
			return false
		}
		v, w = v.before, w.before
	}
	return true
}

// step reports whether a sequential store could return out for in, and returns the next state.
func (s caseState) step(in opInput, out opOutput) (bool, caseState) {
	if in.change == nil && in.command == uuid.Nil {
		return sameRow(&s.row, &out.row), s
	}
	if in.change == nil {
		if v := s.last.find(in.command); v != nil {
			return sameEntry(&v.entry, &out.entry), s
		}
		return out.entry.Command == uuid.Nil, s
	}
	c, o := in.change, out.outcome
	last := lastEntry(c)
	if last.Command != uuid.Nil {
		if v := s.last.find(last.Command); v != nil {
			return o.Kind == store.Replayed && sameEntry(&v.entry, &o.First), s
		}
	}
	if s.row.Seq != c.Expect || !s.row.At.Equal(c.Since) {
		return o.Kind == store.Conflict && o.Seq == s.row.Seq && o.Register == 1, s
	}
	next := caseState{c.Row, o.Position + int64(len(c.Entries)) - 1, s.last}
	if last.Command != uuid.Nil {
		last.Case, last.Position = in.key.Case, next.position
		next.last = &accepted{last, s.last}
	}
	return o.Kind == store.Won && o.Seq == c.Row.Seq && o.Position > s.position, next
}

// lastEntry returns the last entry of a change, which carries its command id, if any.
func lastEntry(c *store.Change) store.Record { return c.Entries[len(c.Entries)-1] }

func sameEntry(a, b *store.Record) bool {
	return a.Case == b.Case && a.Position == b.Position && a.Seq == b.Seq && a.Command == b.Command && a.Hash == b.Hash
}

func sameRow(a, b *store.Row) bool {
	return a.District == b.District && a.Case == b.Case && a.Seq == b.Seq && bytes.Equal(a.Doc, b.Doc)
}

// caseModel is the sequential model of the ports Committer and Cases, partitioned by case.
var caseModel = porcupine.Model{
	Partition: func(history []porcupine.Operation) [][]porcupine.Operation {
		var parts [][]porcupine.Operation
		index := map[store.Key]int{}
		for _, op := range history {
			k := op.Input.(opInput).key
			n, found := index[k]
			if !found {
				n, index[k] = len(parts), len(parts)
				parts = append(parts, nil)
			}
			parts[n] = append(parts[n], op)
		}
		return parts
	},
	Init: func() any { return caseState{} },
	Step: func(state, input, output any) (bool, any) {
		return state.(caseState).step(input.(opInput), output.(opOutput))
	},
	Equal: func(a, b any) bool {
		v, w := a.(caseState), b.(caseState)
		return sameRow(&v.row, &w.row) && v.position == w.position && v.last.equal(w.last)
	},
	Hash: func(state any) uint64 { row := state.(caseState).row; return uint64(row.Seq) },
}
