package storetest

import (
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

// caller is one of the concurrent clients in the linearizability check. It makes random calls to the store, and records
// them in history.
type caller struct {
	worker  int
	shared  *workload
	rnd     *rand.Rand
	seen    map[store.Key]store.Row // the latest state of each case that this caller has observed
	history []porcupine.Operation
}

// workload is the state that all callers in the linearizability check share.
type workload struct {
	s     store.Store
	begun time.Time

	mu   sync.Mutex
	sent []store.Change // the changes of all callers, so that any caller can send one again
}

// checkLinearizable checks that concurrent commits and reads of a few cases behave as if they had run one at a time.
// Each district's log must also grow without gaps, and contain exactly the acknowledged entries.
//
// This catches a store that reads before it locks, assigns log positions outside the lock, or checks for a conflict
// before it checks for a repeated command.
func checkLinearizable(t testing.TB, s store.Store) {
	history := runCallers(t, s)
	wantLogged(t, s, history)
	if !t.Failed() { // after a failure, skip the slow search for a valid order of the calls
		wantLinearizable(t, history)
	}
}

// runCallers makes random concurrent calls to an empty store, and returns all the calls with their results for the
// linearizability check. Meanwhile it tails each district's log, to catch a temporary gap that a later commit would
// fill.
func runCallers(t testing.TB, s store.Store) []porcupine.Operation {
	enrol(t, s, linearDistricts...)
	shared := &workload{s: s, begun: time.Now()}

	var readers sync.WaitGroup
	stop := make(chan struct{})
	for _, district := range linearDistricts {
		readers.Go(func() { follow(t, s, district, stop) })
	}

	var workers sync.WaitGroup
	callers := make([]*caller, linearWorkers)
	errs := make([]error, linearWorkers)
	for worker := range callers {
		rnd := rand.New(rand.NewSource(int64(worker)))
		callers[worker] = &caller{worker: worker, shared: shared, rnd: rnd, seen: map[store.Key]store.Row{}}
		workers.Go(func() {
			for range linearRounds {
				if err := callers[worker].call(); err != nil {
					errs[worker] = err
					return
				}
			}
		})
	}

	workers.Wait()
	close(stop)
	readers.Wait()
	ok(t, errors.Join(errs...))

	var history []porcupine.Operation
	for _, c := range callers {
		history = append(history, c.history...)
	}
	return history
}

// wantLinearizable fails the test unless the recorded calls are linearizable. For each case, there must be an order of
// the calls in which a sequential store would give the same results. That order must place each call between its start
// and its return.
func wantLinearizable(t testing.TB, history []porcupine.Operation) {
	for _, part := range caseModel.Partition(history) {
		if got := porcupine.CheckOperationsTimeout(caseModel, part, linearTimeout); got != porcupine.Ok {
			k := part[0].Input.(opInput).key
			t.Errorf("no order of the %d calls on case %s of %s explains the answers: %s", len(part), k.Case, k.District, got)
		}
	}
}

// follow tails a district's log while other goroutines commit, and fails the test if a position is skipped. After stop
// is closed, it reads to the end of the log once more and returns.
func follow(t testing.TB, s store.Store, district string, stop <-chan struct{}) {
	seen := int64(0)
	isLastPass := false
	for {
		for entry, err := range s.Log(ctx, district, seen) {
			if err != nil {
				t.Errorf("log of %s after position %d: %v", district, seen, err)
				return
			}
			if entry.Position != seen+1 {
				t.Errorf("log of %s: a reader at %d meets position %d", district, seen, entry.Position)
				return
			}
			seen = entry.Position
		}

		if isLastPass {
			return
		}

		select {
		case <-stop:
			isLastPass = true
		default:
			runtime.Gosched()
		}
	}
}

// wantLogged fails the test unless each district's log contains exactly the entries of the successful commits in
// history. Each entry must be at the position that its commit reported.
func wantLogged(t testing.TB, s store.Store, history []porcupine.Operation) {
	acknowledged := map[string]map[int64]store.Record{}
	for _, district := range linearDistricts {
		acknowledged[district] = map[int64]store.Record{}
	}

	for _, op := range history {
		in := op.Input.(opInput)
		outcome := op.Output.(opOutput).outcome
		// Only a commit with the outcome Won adds entries.
		if in.change != nil && outcome.Kind == store.Won {
			for _, entry := range asStored(in.change, outcome.Position) {
				acknowledged[in.key.District][entry.Position] = entry
			}
		}
	}

	for district, entries := range acknowledged {
		wantGapless(t, s, district, int64(len(entries)))
		for _, entry := range collect(t, s.Log(ctx, district, 0)) {
			same(t, "an entry of "+district, entry, entries[entry.Position])
		}
	}
}

// call makes one random call to the store and records it. Five calls in eight are commits, and the others are reads.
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

// observe records a completed store call, with its start and end times from c.now, for the linearizability check. It
// also saves what the call revealed about the case in c.seen, because this client bases its next change on that.
func (c *caller) observe(in opInput, called int64, out opOutput, returned int64) {
	op := porcupine.Operation{ClientId: c.worker, Input: in, Call: called, Output: out, Return: returned}
	c.history = append(c.history, op)

	known := c.seen[in.key]
	switch {
	case in.command != uuid.Nil: // the lookup of a command
		known.Seq = max(known.Seq, out.entry.Seq)
	case in.change == nil: // a read of the row
		known = out.row
	case out.outcome.Kind == store.Replayed:
		known.Seq = max(known.Seq, out.outcome.First.Seq)
	case out.outcome.Kind == store.Won:
		known = in.change.Row
	default: // a conflict
		known.Seq = out.outcome.Seq
	}
	c.seen[in.key] = known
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
	if err != nil {
		return fmt.Errorf("rows: %w", err)
	}
	if len(rows) != len(keys) {
		return fmt.Errorf("%d rows for %d keys", len(rows), len(keys))
	}
	returned := c.now()

	for i, key := range keys {
		c.observe(opInput{key: key}, called, opOutput{row: rows[i]}, returned)
	}
	return nil
}

// readCommand asks the store for the entry of a recently sent command, and records the call for the linearizability
// check. The command's commit may still be in progress.
func (c *caller) readCommand() error {
	ch, found := c.recentChange()
	command := uuid.Nil
	if found {
		command = lastEntry(&ch).Command
	}
	// Read a row instead if no change has been sent yet, or if the change has no command id.
	if command == uuid.Nil {
		return c.readRow(c.key())
	}

	key := changedKey(&ch)
	called := c.now()
	entry, err := c.shared.s.Command(ctx, key.District, command)
	// ErrNotFound is normal for a command that conflicted or is not yet committed. Record it as the zero entry, and let
	// the model decide whether it was correct.
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return fmt.Errorf("command: %w", err)
	}

	c.observe(opInput{key: key, command: command}, called, opOutput{entry: entry}, c.now())
	return nil
}

// commit sends a batch of one to four random changes to the store, and records their outcomes for the linearizability
// check. The changes are based on the state that this caller last saw, so they often conflict with those of other
// callers.
func (c *caller) commit() error {
	size := 1
	if c.rnd.Intn(3) == 0 { // the changes of a batch can also collide with each other
		size = 2 + c.rnd.Intn(3)
	}
	batch := make([]store.Change, size)
	for i := range batch {
		batch[i] = c.draw()
	}
	if c.rnd.Intn(2) == 0 {
		runtime.Gosched() // give other callers a chance to make the batch stale
	}

	called := c.now()
	outcomes, err := c.shared.s.Commit(ctx, batch)
	if err != nil {
		return fmt.Errorf("commit: %w", err)
	}
	if len(outcomes) != len(batch) {
		return fmt.Errorf("%d outcomes for %d changes", len(outcomes), len(batch))
	}
	returned := c.now()

	for i, outcome := range outcomes {
		// The workload sends only well-formed changes and injects no faults, so the model has no failed outcome.
		if outcome.Kind == store.Failed {
			return fmt.Errorf("failed: %w", outcome.Err)
		}
		ch := &batch[i]
		c.observe(opInput{key: changedKey(ch), change: ch}, called, opOutput{outcome: outcome}, returned)
	}

	// After a conflict, read the case again. This mainly gives the linearizability check one more call to verify.
	if outcomes[0].Kind == store.Conflict {
		return c.readRow(changedKey(&batch[0]))
	}
	return nil
}

func changedKey(c *store.Change) store.Key {
	return store.Key{District: c.Row.District, Case: c.Row.Case}
}

// recentChange picks at random one of the last few changes that any caller has sent. It returns false if no change has
// been sent yet.
func (c *caller) recentChange() (store.Change, bool) {
	c.shared.mu.Lock()
	defer c.shared.mu.Unlock()
	n := len(c.shared.sent)
	if n == 0 {
		return store.Change{}, false
	}
	return c.shared.sent[n-1-c.rnd.Intn(min(n, 2*linearWorkers))], true
}

// draw returns a random change to commit in the linearizability check. One time in five, it repeats a recent change.
// Otherwise it builds a new change from this client's latest view of a case.
//
// Each new change is labelled with a unique value in Row.Follows, so that a later read shows which of two competing
// changes was stored.
func (c *caller) draw() store.Change {
	// Imitate a retry, which may race with the first attempt.
	if c.rnd.Intn(5) == 0 {
		if ch, found := c.recentChange(); found {
			return ch
		}
	}

	c.shared.mu.Lock()
	defer c.shared.mu.Unlock()

	key := c.key()
	command := cmd(1 + len(c.shared.sent))
	if c.rnd.Intn(8) == 0 { // a change without a command id cannot be replayed, so a retry after a win must conflict
		command = uuid.Nil
	}

	ch := change(key.District, key.Case, c.seen[key].Seq, 1+c.rnd.Intn(3), command)
	ch.Row.Follows = id(linearCases + 1 + len(c.shared.sent))
	c.shared.sent = append(c.shared.sent, ch)
	return ch
}

// opInput describes one store call in the linearizability check. The call is a commit if the change field is set, and a
// lookup of a command's entry if the command field is set. Otherwise it is a read of the case's row. Every call
// concerns one case, because the check never uses a command id for two cases.
type opInput struct {
	key     store.Key
	change  *store.Change
	command uuid.UUID
}

// opOutput is the result of one store call in the linearizability check. Only one field is used:
//
//   - outcome, for a commit
//   - entry, for a lookup of a command; zero if not found
//   - row, for a read of a case; zero if not found
type opOutput struct {
	outcome store.Outcome
	entry   store.Record
	row     store.Row
}

// caseState is the state of one case in the linearizability check's model of a correct store. It holds the case's row,
// the log position of its last entry, and the commands accepted so far.
type caseState struct {
	row      store.Row // zero until the case is opened
	position int64
	last     *accepted
}

// accepted is an immutable linked list that holds the journal entry of each committed command, newest first. The
// linearizability check uses it to recognise a repeated command.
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
		v = v.before
		w = w.before
	}
	return true
}

// step is the step function of the linearizability model. It reports whether a correct store could answer the given
// input with the given output. The receiver is the case's state before the call, and the second result is the state
// after it.
func (s caseState) step(in opInput, out opOutput) (bool, caseState) {
	if in.change != nil {
		return s.stepCommit(in.change, in.key.Case, out.outcome)
	}
	if in.command == uuid.Nil {
		return sameRow(&s.row, &out.row), s
	}

	if first := s.last.find(in.command); first != nil {
		return sameEntry(&first.entry, &out.entry), s
	}
	return out.entry.Command == uuid.Nil, s
}

// stepCommit is the part of the linearizability model that handles commits. It reports whether a correct store could
// answer the change with the given outcome. The receiver is the case's state before the commit, and the second result
// is the state after it. In that state, s.last lists the commands accepted so far.
func (s caseState) stepCommit(c *store.Change, caseID uuid.UUID, outcome store.Outcome) (bool, caseState) {
	// Check for a repeated command before checking for a conflict, because the retry of a committed change is also
	// stale.
	last := lastEntry(c)
	if last.Command != uuid.Nil {
		if first := s.last.find(last.Command); first != nil {
			return outcome.Kind == store.Replayed && sameEntry(&first.entry, &outcome.First), s
		}
	}

	// A conflict also reports the length of the district's configuration log, which is always 1 in this test.
	isStale := s.row.Seq != c.Expect || !s.row.At.Equal(c.Since)
	if isStale {
		return outcome.Kind == store.Conflict && outcome.Seq == s.row.Seq && outcome.ConfigLog == 1, s
	}

	next := caseState{row: c.Row, position: outcome.Position + int64(len(c.Entries)) - 1, last: s.last}
	if last.Command != uuid.Nil { // remember the entry, which a retry of this command must get back
		last.Case = caseID
		last.Position = next.position
		next.last = &accepted{entry: last, before: s.last}
	}
	// Other cases share the log, so the model of one case can only require that its positions grow.
	return outcome.Kind == store.Won && outcome.Seq == c.Row.Seq && outcome.Position > s.position, next
}

// lastEntry returns the last entry of a change. In these tests, that is the entry that carries any command id.
func lastEntry(c *store.Change) store.Record { return c.Entries[len(c.Entries)-1] }

func sameEntry(a, b *store.Record) bool {
	samePlace := a.Case == b.Case && a.Position == b.Position && a.Seq == b.Seq
	return samePlace && a.Command == b.Command && a.Hash == b.Hash
}

func sameRow(a, b *store.Row) bool {
	return a.District == b.District && a.Case == b.Case && a.Seq == b.Seq && a.Follows == b.Follows
}

// caseModel tells the linearizability checker Porcupine how a correct store handles commits and reads when they run one
// at a time. Each case is checked separately.
var caseModel = porcupine.Model{
	Partition: partitionByCase,
	Init:      func() any { return caseState{} },
	Step: func(state, input, output any) (bool, any) {
		return state.(caseState).step(input.(opInput), output.(opOutput))
	},
	Equal: func(a, b any) bool {
		v, w := a.(caseState), b.(caseState)
		return sameRow(&v.row, &w.row) && v.position == w.position && v.last.equal(w.last)
	},
	Hash: func(state any) uint64 { return uint64(state.(caseState).row.Seq) },
}

// partitionByCase groups the recorded store calls by case, so that each case can be checked for linearizability
// separately.
func partitionByCase(history []porcupine.Operation) [][]porcupine.Operation {
	var parts [][]porcupine.Operation
	index := map[store.Key]int{}
	for _, op := range history {
		key := op.Input.(opInput).key
		i, found := index[key]
		if !found {
			i = len(parts)
			index[key] = i
			parts = append(parts, nil)
		}
		parts[i] = append(parts[i], op)
	}
	return parts
}
