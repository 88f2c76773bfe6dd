package sim

import (
	"fmt"
	"path/filepath"
	"runtime"
	"runtime/debug"
)

// invariant is something that must hold in every run. It sees the product from outside: through public interfaces,
// through the peers, and in the stored bytes. It reports a violation with [world.fail].
type invariant interface {
	// afterStep is called after each step, once the background work is done.
	afterStep(w *world)
	// atEnd is called after the steps of [ending].
	atEnd(w *world)
}

// newInvariants returns the invariants of one run by name. Each has a file of that name.
func newInvariants() map[string]invariant {
	return map[string]invariant{
		"durability":       &durability{numbers: map[string]string{}},
		"mirror":           &mirror{},
		"mailbox":          &mailbox{},
		"progress":         &progress{refused: map[string]int{}, inherited: map[string]string{}},
		"no-lost-update":   &noLostUpdate{},
		"correctability":   &correctability{},
		"totals":           &totals{},
		"non-interference": &nonInterference{insiders: map[string]bool{}},
		"till":             &till{},
		"wall":             &wall{},
		"erasure":          &erasure{},
		"audit":            &soundAudit{},
		"agreement":        &agreement{},
		"custody":          &custody{checked: map[string]int{}},
		"lateness":         &lateness{},
		"budget":           &budget{},
		"acts":             &namedActs{},
		"hindsight":        &hindsight{},
		"current-request":  &currentRequest{},
		"objection":        &objection{},
		"office":           &office{},
		"opinion":          &opinion{},
		"required-opinion": &requiredOpinion{},
		"right-branch":     &rightBranch{},
		"silence":          &silence{},
		"transfer":         &transfer{},
		"rehearsal":        &rehearsal{},
		"summaries":        &summaries{},
	}
}

// serving is the name under which a failed request or failed background work is reported, as if it were an invariant.
const serving = "serving"

// violation is a broken invariant.
type violation struct {
	invariant string
	// kind is the message's format string. Shrinking a script must preserve it.
	kind    string
	message string
	// step is the index of the step after which it was found.
	step int
}

// String returns the message. It makes the panic readable if guard does not recover it, as during the town's set-up.
func (v violation) String() string { return v.message }

func (v violation) isLike(other violation) bool {
	return v.invariant == other.invariant && v.kind == other.kind
}

// fail reports a violation of the invariant that is being checked, and does not return.
func (w *world) fail(format string, args ...any) {
	panic(violation{kind: format, message: fmt.Sprintf(format, args...), step: w.index})
}

// check fails if there is an error.
func (w *world) check(err error) {
	if err != nil {
		_, file, line, _ := runtime.Caller(1)
		w.fail(fmt.Sprintf("%s:%d: %%v", filepath.Base(file), line), err)
	}
}

// guard calls f, and records the violation with which it fails. It reports whether there was none.
func (w *world) guard(name string, f func()) (ok bool) {
	defer func() {
		switch cause := recover().(type) {
		case nil:
		case violation:
			cause.invariant = name
			w.violations = append(w.violations, cause)
		default:
			w.violations = append(w.violations, violation{name, "panic", fmt.Sprintf("panic: %v\n%s", cause, debug.Stack()), w.index})
		}
	}()
	f()
	return true
}

// checkInvariants makes one check of each invariant. After a violation, the run goes on with the other invariants.
func (w *world) checkInvariants(check func(invariant, *world)) {
	for _, name := range sortedKeys(w.invariants) {
		if !w.guard(name, func() { check(w.invariants[name], w) }) {
			delete(w.invariants, name)
		}
	}
}
