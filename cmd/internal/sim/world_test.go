package sim

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/cryptotest"
	"time"

	"github.com/motcua/motcua/adapters/folder"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// The districts of testdata/town.
const (
	city  = "city"
	wardA = "xa-a"
	wardB = "xa-b"
)

// The officers of the city who administer and audit both wards. No step removes them.
const (
	cityAdministrator = "city/quan"
	cityAuditor       = "city/dung"
)

// begin is the time of the first step, a Monday at nine. The districts were loaded two weeks before.
var begin = time.Date(2026, 11, 16, 9, 0, 0, 0, time.FixedZone("", 7*60*60))

// world is the state of one simulation run: a server, its peers (the outside systems), and what the harness remembers
// of them.
type world struct {
	t      *testing.T
	ctx    context.Context
	folder string
	// now is the time. The harness owns it, because a restore rewinds the clock of the database.
	now time.Time

	*installation
	log      syncBuffer
	mail     *mailServer
	receiver *receiver
	worker   mode
	witness  folder.Checkpoints
	// fault is the fault that is injected into the deliveries between cases. It is set only during a step "delay".
	fault fault

	swarm swarm
	// steps are those played so far, and index is that of the current one.
	steps script
	index int
	// times are when each step began.
	times []time.Time
	// surviving holds the indexes of the steps whose effects are in the database. A restore resets it to the steps in
	// the backup.
	surviving []int
	// flawless is set in a paired run to the index of a step that is played without its mistake. Otherwise it is -1.
	flawless int
	// draws counts the seeds that this step has derived for each purpose.
	draws map[string]int

	// cases are the cases by label as the operator sees them, and before are those before the current step.
	cases, before map[string]*view.CaseDetail
	// labels are the names by which scripts call cases, by case id. A child's label is that of its parent and a suffix.
	labels    map[string]string
	districts map[string]*view.District

	sessions map[string]string
	// token is that of the service. It was issued in the step with the index tokenIssued.
	token       string
	tokenIssued int
	// held are the writes that were prepared, but not sent. sent are those that were, in order.
	held map[string]*write
	sent []*write
	// refiled are the markers that were entered in a second case, and so outlive their erasure from the first.
	refiled map[string]bool
	// looks are the responses that each step "look" got, by the index of the step.
	looks    map[int][]glance
	mistakes []mistake

	backups  []*copyFile
	snapshot *copyFile
	// isUnapproved is set from a restore until its approval. restored is the index of the latest restore, or -1.
	isUnapproved bool
	restored     int

	// forgery, if set, is tried on the database at the end.
	forgery *forgery

	invariants map[string]invariant
	violations []violation
	coverage   *coverage // nil if it is not recorded
}

// newWorld returns a town in which nothing has happened. It checks the named invariants.
func newWorld(t *testing.T, invariants []string) *world {
	w := newEmptyWorld(t)
	all := newInvariants()
	for _, name := range invariants {
		if w.invariants[name] = all[name]; all[name] == nil {
			t.Fatalf("there is no invariant %q; there are %v", name, sortedKeys(all))
		}
	}
	if foundedTown == nil {
		foundedTown = foundTown(t)
	}
	w.check(os.WriteFile(w.database(), foundedTown, 0o600))
	w.check(w.start())
	w.observe()
	return w
}

func newEmptyWorld(t *testing.T) *world {
	dir, err := os.MkdirTemp("", "motcua-sim-")
	if err == nil {
		err = os.Mkdir(filepath.Join(dir, "live"), 0o700)
	}
	if err != nil {
		t.Fatal(err)
	}
	w := &world{
		t: t, ctx: t.Context(), folder: dir, now: begin, index: -1, flawless: -1, restored: -1,
		witness: folder.Checkpoints(filepath.Join(dir, "seals")), draws: map[string]int{}, labels: map[string]string{},
		sessions: map[string]string{}, held: map[string]*write{}, refiled: map[string]bool{}, looks: map[int][]glance{},
		invariants: map[string]invariant{},
	}
	w.mail, w.receiver = startMailServer(w), startReceiver(w)
	return w
}

func (w *world) close() {
	w.stop()
	w.mail.close()
	w.receiver.Close()
	_ = os.RemoveAll(w.folder) // it is temporary
}

// foundedTown is the database with which every run begins.
var foundedTown []byte

// foundTown publishes three versions of each procedure, loads the districts, and returns the database.
func foundTown(t *testing.T) []byte {
	w := newEmptyWorld(t)
	defer w.close()
	w.now = begin.AddDate(0, 0, -14)
	w.reseed("founding")
	w.check(w.start())
	operator := admin.For(w.engine.Operator())
	for version := 1; version <= 3; version++ {
		for _, name := range []string{"opinion", "advice", "appraisal", "permit", "survey", "consent", "project", "certificate", "complaint", "copy"} {
			_, err := operator.Publish(w.ctx, w.procedureFile(name, version))
			w.check(err)
		}
	}
	for _, district := range []string{city, wardA, wardB} {
		_, err := operator.LoadDistricts(w.ctx, []source.File{w.townFile(district)}, admin.LoadOptions{})
		w.check(err)
	}
	w.pass(begin.Sub(w.now))
	w.stop()
	database, err := os.ReadFile(w.database())
	w.check(err)
	return database
}

func (w *world) townFile(name string) source.File {
	text, err := os.ReadFile(filepath.Join("testdata", "town", name+".yaml"))
	w.check(err)
	return source.File{Name: name + ".yaml", Text: text}
}

// procedureFile returns a version of a procedure. Versions differ in their time limit, and version 2 needs one more document.
func (w *world) procedureFile(name string, version int) source.File {
	file := w.townFile(name)
	file.Text = []byte(strings.NewReplacer(
		"$VERSION", strconv.Itoa(version), "$DAYS", []string{"5", "3", "8", "6"}[version-1], "$PAPERS", map[int]string{2: ", plan"}[version],
		"$SIGN", signingState(version), "$ROADS", map[bool]string{false: "#"}[isAskedIn(version, "roads")],
	).Replace(string(file.Text)))
	return file
}

// signingState returns the name of the state in which a version of the permit is signed.
func signingState(version int) string {
	if version == 4 {
		return "approve"
	}
	return "sign"
}

// ending is played after every script. The peers recover, and the server gets the time to finish its work.
var ending = script{"recover", "wait for=2h", "wait until=open", "wait for=20m", "wait for=20m"}

// run plays the steps that next returns until it returns "", then plays the ending, and makes the last checks.
func (w *world) run(next func() step) {
	isServing := w.guard(serving, func() {
		for s := next(); s != ""; s = next() {
			w.play(s)
		}
		for _, s := range ending {
			w.play(s)
		}
	})
	if isServing {
		w.checkInvariants(invariant.atEnd)
	}
}

// replay runs a script.
func (w *world) replay(steps script) {
	w.run(func() step {
		if len(w.steps) == len(steps) {
			return ""
		}
		return steps[len(w.steps)]
	})
}

// play plays one step, which takes a second, and checks the invariants.
func (w *world) play(s step) {
	w.index, w.steps, w.draws = len(w.steps), append(w.steps, s), map[string]int{}
	w.times = append(w.times, w.now)
	if isVerbose {
		w.t.Logf("%d. %s", w.index+1, s)
	}
	a := findAction(s.action())
	if a == nil {
		w.fail("there is no action %q", s.action())
	}
	w.reseed("step")
	w.before = w.cases
	a.play(w, s)
	w.surviving = append(w.surviving, w.index)
	w.pass(time.Second)
	w.observe()
	w.coverage.addStored(w)
	w.checkInvariants(invariant.afterStep)
}

// step returns the current step.
func (w *world) step() step { return w.steps[w.index] }

// survives reports whether the database still has the effects of a step.
func (w *world) survives(index int) bool { return slices.Contains(w.surviving, index) }

// pair makes a paired run: it plays steps in a second world, and passes that world to compare. It checks no invariants
// and does not play the ending. The step with the index flawless is played without its mistake.
func (w *world) pair(steps script, flawless int, compare func(pair *world)) {
	pair := newWorld(w.t, nil)
	defer pair.close()
	pair.flawless = flawless
	for _, s := range steps {
		pair.play(s)
	}
	compare(pair)
}

// reseed makes all that crypto/rand returns next depend only on the current step and a purpose. So a case has the
// same id in a paired run, whatever else happened there.
func (w *world) reseed(purpose string) {
	w.draws[purpose]++
	hash := fnv.New64a()
	fmt.Fprint(hash, w.index, purpose, w.draws[purpose])
	cryptotest.SetGlobalRandom(w.t, hash.Sum64())
}

// pass lets time pass, in which the server does its background work.
func (w *world) pass(d time.Duration) {
	if w.now = w.now.Add(d); d >= 10*time.Minute {
		clear(w.sessions) // they may have expired
	}
	w.reseed("background")
	w.checkBackground(w.engine.Advance(w.ctx, w.now))
}

// planFailure matches the error about a scheduled change that later changes have made impossible.
var planFailure = regexp.MustCompile(`^[\w-]+, \d{4}-\d\d-\d\d-`)

// checkBackground fails if the background work has an error that is not expected.
func (w *world) checkBackground(err error) {
	if err != nil && !w.isExpected(err) {
		w.check(err)
	}
}

// isExpected reports whether each cause of an error matches planFailure, or is the delivery fault that is currently
// injected.
func (w *world) isExpected(err error) bool {
	cause := errors.Unwrap(err)
	switch outer := err.(type) { // each level is examined by itself
	case *errs.Error: // it unwraps to its kind too, which is no cause
		cause = outer.Err
	case interface{ Unwrap() []error }:
		return !slices.ContainsFunc(outer.Unwrap(), func(part error) bool { return !w.isExpected(part) })
	}

	switch {
	case planFailure.MatchString(err.Error()):
		return true
	case errors.Is(cause, errDeliveryFails):
		return w.isExpected(cause)
	}
	return w.fault != "" && errors.Is(err, errDeliveryFails)
}

// observe reads the districts, and the cases that have changed.
func (w *world) observe() {
	operator := w.engine.Operator()
	districts, err := operator.Districts(w.ctx)
	w.check(err)
	w.districts = map[string]*view.District{}
	for i, d := range districts.Districts {
		w.districts[d.District] = &districts.Districts[i]
	}
	listed, err := operator.Cases(w.ctx, view.Query{})
	w.check(err)
	known := w.cases
	w.cases = map[string]*view.CaseDetail{}
	slices.SortFunc(listed.Cases, func(a, b view.ListedCase) int { return strings.Compare(a.Number, b.Number) })
	for _, c := range listed.Cases {
		if _, ok := w.labels[c.ID]; !ok {
			w.labels[c.ID] = c.Number
			if c.Parent != nil {
				w.labels[c.ID] = w.labels[*c.Parent] + path.Ext(c.Number)
			} else {
				w.labelSuccessor(c.ID)
			}
		}
		label := w.labels[c.ID]
		detail := deref(known[label])
		if detail.ID != c.ID || detail.Seq != c.Seq || !detail.At.Equal(c.At) || showsOtherSide(&detail) {
			detail = w.readCase(c.ID)
		}
		detail.Case = c.Case
		w.cases[label] = &detail
	}
}

// readCase returns a case as the operator sees it now.
func (w *world) readCase(id string) view.CaseDetail {
	c, err := w.engine.Operator().InLanguage(i18n.EN).Case(w.ctx, id)
	w.check(err)
	return c
}

// labelsOf returns the labels of the cases that keep accepts, sorted.
func (w *world) labelsOf(keep func(*view.CaseDetail) bool) []string {
	return filter(sortedKeys(w.cases), func(label string) bool { return keep(w.cases[label]) })
}

// newEntries returns the entries that a case has got in the current step. A restore adds none.
func (w *world) newEntries(label string) []view.Entry {
	before, after := deref(w.before[label]), w.cases[label]
	switch {
	case w.restored == w.index:
		return nil
	case before.ID != after.ID:
		return after.History
	}
	return after.History[min(len(before.History), len(after.History)):]
}

func isConfidential(c *view.CaseDetail) bool { return c.Procedure == "complaint" }

// answersFor returns the district that is now responsible for a district's cases: the district itself, or its successor
// after a merger.
func (w *world) answersFor(district string) *view.District {
	if d := w.districts[district]; d != nil && d.ContinuedBy == "" {
		return d
	}
	return w.districts[wardA]
}

// nameOf returns what scripts call an officer: "xa-b/phuc", or only the id in ward A.
func nameOf(district, officer string) string {
	return strings.TrimPrefix(district+"/"+officer, wardA+"/")
}

// identityOf is the inverse of nameOf.
func identityOf(name string) view.Identity {
	if district, officer, ok := strings.Cut(name, "/"); ok {
		return view.Identity{District: district, Officer: officer}
	}
	return view.Identity{District: wardA, Officer: name}
}

// staffOf returns the names of the officers of a district who have a role, or any role for "", sorted.
func staffOf(d *view.District, role string) (names []string) {
	for _, unit := range deref(d).Units {
		for officer, roles := range unit.Officers {
			if role == "" || slices.Contains(roles, role) {
				names = append(names, nameOf(d.District, officer))
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// everybody returns the names of the officers of all districts.
func (w *world) everybody() (names []string) {
	for _, district := range sortedKeys(w.districts) {
		names = append(names, staffOf(w.districts[district], "")...)
	}
	return names
}

// syncBuffer is a buffer that is safe for concurrent use.
type syncBuffer struct {
	mu     sync.Mutex
	buffer bytes.Buffer
}

func (b *syncBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.buffer.Write(p)
}

func (b *syncBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.buffer.String()
}
