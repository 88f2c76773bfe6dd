package replay_test

import (
	"cmp"
	"context"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/auditview"
)

// history is a random honest history with its witness's checkpoints. It ends with a checkpoint.
type history struct {
	steps       []step // those that no restore has lost, without the witness steps
	checkpoints archive
	end         time.Time // the time of the last checkpoint
	quiet       time.Time // nothing was written from then until the last checkpoint
}

// newHistory plays a random history, and returns it with its store. One history in three loses its last steps in a
// recorded restore.
func newHistory(t *testing.T, r *rand.Rand) (h history, _ store.Store) {
	w, now := newWard(t, inMemory()), monday
	var cases []string
	play := func(s step) {
		if w.try(s) != nil { // keep a refused step, because it has fired the timers that were due
			s.name = "refused"
		}
		if s.name != "witness" {
			h.steps = append(h.steps, s)
		}
	}
	fireTimersInOrder := func(at time.Time) { // a sweep takes cases in any order, and a forger needs the same log each time
		for _, name := range cases {
			play(transition(at, name, "sign", "binh"))
		}
		play(fireTimers(at))
	}
	work := func(n int) {
		for range n {
			now = now.Add(10*time.Minute + time.Duration(r.Int64N(int64(7*time.Hour))))
			at := now.Add(time.Duration(r.Int64N(int64(2*time.Second))) - time.Second) // by the clock of some node
			switch name, kind := cases[r.IntN(len(cases))], r.IntN(13); {
			case kind < 3:
				cases = append(cases, "case "+strconv.Itoa(len(cases)))
				play(open(at, cases[len(cases)-1]))
			case kind < 6:
				play(transition(at, name, "pass", "an"))
			case kind < 8:
				play(transition(at, name, "sign", "chi"))
			case kind < 9:
				play(erase(at, name, "an"))
			case kind < 10:
				fireTimersInOrder(at)
			case kind < 11:
				play(load(at, "an", strings.Replace(wardFile, "| Office", "| Office "+strconv.Itoa(len(h.steps)), 1)))
			default:
				play(witness(now))
				cases = append(cases, "case "+strconv.Itoa(len(cases)))
				play(open(at, cases[len(cases)-1])) // perhaps a second before the checkpoint
			}
		}
	}
	cases = []string{"case 0"}
	play(load(now.Add(-time.Hour), "an", wardFile))
	play(open(now, cases[0]))
	work(4 + r.IntN(8))
	if r.IntN(3) == 0 {
		survived := slices.Clone(h.steps)
		work(r.IntN(5))
		w.start(inMemory())
		for _, s := range survived {
			_ = w.try(s)
		}
		h.steps, now = survived, now.Add(time.Hour)
		play(recordRestore(now, "chi"))
	}
	work(2 + r.IntN(6))
	play(open(now.Add(time.Hour), "last"))
	fireTimersInOrder(now.Add(time.Hour))
	h.quiet, h.end = now.Add(time.Hour), now.Add(3*time.Hour)
	play(witness(h.end))
	h.checkpoints = w.checkpoints
	return h, w.store
}

// forge plays steps into a new store. It leaves out those that an earlier change has made impossible.
func forge(t *testing.T, steps ...step) *ward {
	w := newWard(t, inMemory())
	for _, s := range steps {
		_ = w.try(s)
	}
	return w
}

// anyStep returns the index of a random step whose name starts with one of the given prefixes.
func (h *history) anyStep(r *rand.Rand, beginnings ...string) int {
	for {
		if i := r.IntN(len(h.steps)); slices.ContainsFunc(beginnings, func(b string) bool { return strings.HasPrefix(h.steps[i].name, b) }) {
			return i
		}
	}
}

// then returns a new ward that has played the whole history, followed by the steps in more.
func (h *history) then(t *testing.T, more ...step) *ward {
	w := forge(t, h.steps...)
	w.play(more...)
	return w
}

// between returns a random instant that is at least ten minutes from both ends.
func between(r *rand.Rand, from, to time.Time) time.Time {
	return from.Add(10*time.Minute + time.Duration(r.Int64N(int64(to.Sub(from)-20*time.Minute))))
}

// virtualClock is a store whose clock has been made virtual.
type virtualClock struct{ store.Store }

func (s virtualClock) Now(context.Context) (time.Time, bool, error) { return time.Now(), true, nil }

var commands = []string{"open", "pass", "sign", "erase"}

// rewrites lists ways to falsify a history. Each returns the store that the attacker hands to the auditor.
var rewrites = []func(t *testing.T, r *rand.Rand, h *history) store.Store{
	func(t *testing.T, r *rand.Rand, h *history) store.Store { // a command gets another time, if only by a microsecond
		steps := slices.Clone(h.steps)
		s := &steps[h.anyStep(r, commands...)]
		s.at = s.at.Add(-time.Microsecond << r.IntN(29))
		return forge(t, steps...).store
	},
	func(t *testing.T, r *rand.Rand, h *history) store.Store { // a command never happened
		i := h.anyStep(r, commands...)
		return forge(t, slices.Delete(slices.Clone(h.steps), i, i+1)...).store
	},
	func(t *testing.T, r *rand.Rand, h *history) store.Store { // the log ends early
		return forge(t, h.steps[:h.anyStep(r, commands...)]...).store
	},
	func(t *testing.T, r *rand.Rand, h *history) store.Store { // a foreign case is slipped in
		i := h.anyStep(r, commands...)
		return forge(t, slices.Insert(slices.Clone(h.steps), i, open(h.steps[i].at, "new"))...).store
	},
	func(t *testing.T, r *rand.Rand, h *history) store.Store { // a command is changed, and a restore of the tail is to explain it
		steps := slices.Clone(h.steps)
		s := &steps[h.anyStep(r, commands...)]
		s.at = s.at.Add(-time.Minute)
		return forge(t, append(steps, recordRestore(h.end.Add(time.Hour), "chi"))...).store
	},
	func(t *testing.T, r *rand.Rand, h *history) store.Store { // somebody else loaded the first file, or it had other names
		first := []step{load(h.steps[0].at, "binh", wardFile), load(h.steps[0].at, "an", strings.Replace(wardFile, "Bình", "Binh", 1))}[r.IntN(2)]
		return forge(t, append([]step{first}, h.steps[1:]...)...).store
	},
	func(t *testing.T, r *rand.Rand, h *history) store.Store { // a command is dated before the last checkpoint
		return h.then(t, transition(between(r, h.quiet, h.end), "last", "pass", "an")).store
	},
	// a configuration record is dated before the last checkpoint
	func(t *testing.T, r *rand.Rand, h *history) store.Store {
		return h.then(t, load(between(r, h.quiet, h.end), "an", closedOn("2026-12-01"))).store
	},
	// a command is dated after the last checkpoint, but before a later entry
	func(t *testing.T, r *rand.Rand, h *history) store.Store {
		later := h.end.Add(time.Hour)
		return h.then(t, open(later, "new"), transition(between(r, h.end, later), "last", "pass", "an")).store
	},
	func(t *testing.T, r *rand.Rand, h *history) store.Store { // a command is dated into the hours that a restore lost
		w, at := h.then(t), between(r, h.end, h.end.Add(time.Hour))
		found, err := w.store.Districts(t.Context(), "ward")
		must(t, err)
		w.play(transition(at, "last", "pass", "an"), recordRestoreTo(h.end.Add(time.Hour), "chi", found[0].Log))
		return w.store
	},
	func(t *testing.T, r *rand.Rand, h *history) store.Store { // a summary, from which lists are read, is altered
		w := h.then(t)
		rows, err := w.store.Summaries(t.Context(), store.SummaryQuery{District: "ward", Limit: 100})
		must(t, err)
		row := rows[r.IntN(len(rows))]
		switch {
		case row.Outcome != "":
			row.ResolvedLate = !row.ResolvedLate
		case r.IntN(2) == 0:
			row.Late = time.Time{}
		default:
			row.Due = row.Due.Add(day)
		}
		must(t, w.store.Summarise(t.Context(), "ward", "", 0, 0, []store.Summary{row}))
		return w.store
	},
	func(t *testing.T, r *rand.Rand, h *history) store.Store { // an officer gets a colleague's name, or none
		w := h.then(t)
		name, err := w.store.Item(t.Context(), kv.Name.Kind(), "ward", "an")
		must(t, err)
		must(t, w.store.PutItems(t.Context(), "ward", []store.Item{{Kind: kv.Name.Kind(), Name: "binh", Value: name[:len(name)*r.IntN(2)]}}))
		return w.store
	},
	func(t *testing.T, _ *rand.Rand, h *history) store.Store { return virtualClock{h.then(t).store} },
	func(t *testing.T, _ *rand.Rand, h *history) store.Store { // another district has taken this one's place
		w := forge(t, load(h.steps[0].at, "an", strings.Replace(wardFile, "district: ward", "district: other", 1)))
		w.now = h.end
		_, err := w.engine.Operator().OpenCase(t.Context(), engine.Opening{
			Procedure: "permit",
			Command:   engine.Command{Actor: "an", Input: map[string]any{"name": "A"}},
		})
		must(t, err)
		return w.store
	},
	func(t *testing.T, _ *rand.Rand, h *history) store.Store { // the operator acts as an officer
		return h.then(t, command(h.end, "last", "binh", auth.CommandLine, engine.Command{Event: "pass"})).store
	},
	func(t *testing.T, _ *rand.Rand, h *history) store.Store { // past days are closed, so that a late case is on time
		at := march(23, 9) // after every history
		return h.then(t, open(at, "slow"), transition(at, "slow", "pass", "an"),
			load(at.Add(3*day), "an", closedOn("2026-03-24")), transition(at.Add(3*day+time.Hour), "slow", "sign", "chi")).store
	},
	// a day is closed beforehand, so that no original due date shows it
	func(t *testing.T, _ *rand.Rand, h *history) store.Store {
		at := march(23, 9)
		return h.then(t, load(at.Add(-time.Hour), "an", closedOn("2026-03-24")),
			open(at, "slow"), transition(at, "slow", "pass", "an"), transition(at.Add(3*day), "slow", "sign", "chi")).store
	},
}

// caughtBy returns the check at which the audit fails. If the audit passes, it returns the first check that lists a
// finding, or "". It ignores restores and erasures, which honest histories have too.
func caughtBy(v auditview.Audit) auditview.Check {
	if v = acceptingAll(v); !v.OK {
		return v.FirstDiscrepancy.Check
	}
	for _, f := range v.Findings {
		if f.Check != auditview.CheckRestore && f.Check != auditview.CheckErasure {
			return f.Check
		}
	}
	return ""
}

// Every rewrite is caught, no honest history is accused, and each check is the first to catch some rewrite.
// MOTCUA_REWRITES sets the number of rewrites.
func TestAuditDetectsRewritesOfCheckpointedHistory(t *testing.T) {
	testenv.NeedFull(t)
	total, err := strconv.Atoi(cmp.Or(os.Getenv("MOTCUA_REWRITES"), "100"))
	must(t, err)
	caught := map[auditview.Check]int{}
	for seed, done := uint64(0), 0; done < total; seed++ {
		r := rand.New(rand.NewPCG(seed, 0))
		h, honest := newHistory(t, r)
		if v := auditOf(t, honest, h.checkpoints); caughtBy(v) != "" || v.Checkpoints == nil {
			t.Fatalf("history %d is honest:\n%s", seed, render.Text(v, i18n.EN))
		}
		if v := auditOf(t, forge(t, h.steps...).store, h.checkpoints); caughtBy(v) != "" { // otherwise forging alone would be caught
			t.Fatalf("history %d is forged without a change:\n%s", seed, render.Text(v, i18n.EN))
		}
		for i, rewrite := range rewrites {
			forged := rewrite(t, r, &h)
			check := caughtBy(auditOf(t, forged, h.checkpoints))
			if check == "" {
				t.Fatalf("history %d: rewrite %d passes", seed, i)
			}
			caught[check]++
			done++
		}
	}
	t.Logf("caught by each check: %v", caught)
	for _, check := range []auditview.Check{
		auditview.CheckClock, auditview.CheckOrder, auditview.CheckSummary, auditview.CheckNames, auditview.CheckClosure, auditview.CheckCommandLine, auditview.CheckRestore,
		auditview.CheckCheckpointLog, auditview.CheckCheckpointConfigLog, auditview.CheckCheckpointTime, auditview.CheckCheckpointOrigin,
	} {
		if caught[check] == 0 {
			t.Errorf("the check %q catches no rewrite", check)
		}
	}
}
