package replay_test

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
)

// See [office.lists] for the notation of findings.

// listsAt is like lists, for an audit that is made at the given time.
func (o *office) listsAt(now time.Time, want ...string) {
	o.Helper()
	honest := o.store
	o.store = stoppedClock{honest, now}
	o.lists(want...)
	o.store = honest
}

// A large case has five working days for its step, and ten in all. The closure moves the step's due date from the 16th
// to the 17th, and the case's from the 23rd to the 24th.
func TestClosureIsListedForAnOpenCaseOnlyWhileItKeepsTheStepOrTheCaseFromBeingOverdue(t *testing.T) {
	o := newOfficeInMemory(t)
	o.play(load(march(6, 10), "chi", closedOn("2026-03-10")))
	o.open(march(9, 9), "large", func(x *engine.Opening) { x.Input["large"] = "true" })

	o.listsAt(march(16, 9))
	o.listsAt(march(17, 9), "closure by chi: large")
	o.listsAt(march(18, 9))
	o.listsAt(march(24, 9), "closure by chi: large")
	o.listsAt(march(25, 9))
}

// The cases would be due on the 16th. The closures give them until the 18th, and the lax version until the 30th.
func TestActsThatWouldEachHaveSavedACaseAreListedTogether(t *testing.T) {
	o := newOfficeInMemory(t)
	o.play(load(march(6, 10), "chi", closedOn("2026-03-10")))
	o.play(load(march(6, 11), "binh", closedOn("2026-03-10", "2026-03-11")))
	o.adopt(march(6, 12), "licence", 2, fifteenDays...)
	for _, name := range []string{"prompt", "saved by any", "saved by the version"} {
		o.open(march(9, 9), name)
	}
	o.do(march(16, 9), "prompt", "an", "grant")
	o.do(march(17, 9), "saved by any", "an", "grant")
	o.do(march(20, 9), "saved by the version", "an", "grant")

	o.listsAt(march(23, 9), "closure by chi: saved by any", "closure by binh: saved by any",
		"adoption by command line: saved by any, saved by the version")
}

// The lookup times out on the 9th, and returns the case to a step that the closure moves from the 16th to the 17th.
func TestClosureIsListedEvenIfTheTimeoutThatBeginsTheSavedStepIsNotRecordedYet(t *testing.T) {
	o := newOfficeInMemory(t)
	o.play(load(march(6, 10), "chi", closedOn("2026-03-10")))
	o.open(march(9, 9), "large", func(x *engine.Opening) { x.Input["large"] = "true" })
	o.do(march(9, 9), "large", "an", "look_up")

	o.listsAt(march(17, 9), "closure by chi: large")
}
