package twins

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/internal/test/generate"
	"github.com/motcua/motcua/engine/view"
)

// A case that migrates to version 2 has the same values, fees, running due dates, requests and possible actions as one
// that opened under version 2. A migration that is refused gives its true reason.
//
// The intended differences are in rollout.md:
//
//   - The due dates in [world.settledDues] and [missedDues] stay, and those in [chosenDues] may differ. In the
//     short form, a step's limit is a share of the case's. If the case's due date stays, the step's may differ too.
//   - A fee that is paid in full does not rise.
//   - Whether a late claim began a new turn was decided by the old limit (reference/due-dates.md).
//   - A route that was taken is not chosen again. If the versions have led to different routes, only the values are
//     compared.
//   - A request that was sent keeps its due date, on which silence ends it. It stays even if version 2 would not have
//     sent it.
func TestMigration(t *testing.T) { law(migrationLaw).check(t) }

func migrationLaw(r *rapid.T, isPlanted bool) string {
	w := newWorld(r, nil, west)
	old, next := w.procedure, w.procedure.Next(r, func(choice string) bool {
		return hasPrefix(choice, []string{"formula", "limit", "warning", "name of", "condition"})
	})
	w.adopt(west, next)
	application := w.application()
	native, migrant := w.open(west, application), w.open(east, application)
	isOnSameRoute := w.play(w.onSameRoute(native, migrant), native, migrant)

	before := w.show(migrant)
	settled := w.settledDues(before)
	if wasClaimedLate(before) {
		settled = append(settled, "due step")
	}
	w.procedure = next
	if before.Ended != nil {
		return ""
	}
	if isPlanted { // the bug is a migration that keeps the old fee
		w.correct(migrant, engine.Correct, input{"fee_due": 1})
	}
	result := w.migrate(east, old, next)
	if !result.Migrated {
		changes := func(choice string) bool { return old.Choices[choice] != next.Choices[choice] }
		if result.Code == "condition" && !changes("condition") && !changes("formula of the size") {
			return "no condition has changed, but " + *result.Reason
		}
		return ""
	}

	want, got := w.factsOf(native), w.factsOf(migrant)
	if !isOnSameRoute {
		return differences(want.only("value is_", "value size", "value deposit"), got.only("value is_", "value size", "value deposit"))
	}
	twin, had := w.show(native), factsIn(before)
	maps.Copy(want, had.only("due request"))
	if isCovered(before) && !isCovered(twin) {
		maps.Copy(want, had.only("value fee_due"))
	}
	intended := slices.Concat(settled, w.settledDues(before), missedDues(twin), chosenDues(before, twin))
	if old.Choices["short form"] == "yes" && slices.Contains(settled, "due legal") {
		intended = append(intended, "due step")
	}
	requests := requestNames(before, twin)
	for _, name := range []string{"police", "fire"} {
		hasOtherDate := dueOfRequest(before, name) != dueOfRequest(twin, name)
		if hasOtherDate && old.Choices["silence"] == "yes" && had["request "+name] != want["request "+name] {
			requests[name]++ // silence has ended the request of only one twin
		}
	}
	for name := range requests {
		intended = append(intended, "request "+name, "due request "+name, "word "+name, "state", "next", "due step")
	}
	return differences(want, got, intended...)
}

// isCovered reports whether c has a payment that covers its fee.
func isCovered(c *view.CaseDetail) bool {
	paid, _ := strconv.Atoi(c.Values.Text("fee_paid"))
	return paid > 0 && paid >= feeOf(c)
}

func feeOf(c *view.CaseDetail) int {
	fee, _ := strconv.Atoi(c.Values.Text("fee_due"))
	return fee
}

// wasClaimedLate reports whether c has waited in the queue of its present step before somebody claimed it.
func wasClaimedLate(c *view.CaseDetail) bool {
	var state string
	for i, e := range c.History {
		state = cmp.Or(e.To, state)
		if e.Event == engine.Claim && state == c.State && e.At.After(c.History[i-1].At) {
			return true
		}
	}
	return false
}

// dueOfRequest returns the due date of the latest request of that name, even if it has ended.
func dueOfRequest(c *view.CaseDetail, name string) (due string) {
	for _, child := range c.Children {
		if child.Name == name {
			due = timeText(child.Due)
		}
	}
	return due
}

// adopt puts a version in force in a ward.
func (w *world) adopt(ward string, version *generate.Procedure) {
	w.logf("%s adopts %v", ward, version.Choices)
	file := source.File{Name: generate.Name + ".yaml", Text: []byte(version.Text)}
	_, err := admin.For(w.in(ward)).Adopt(w.r.Context(), admin.Adoption{Files: []source.File{file}})
	w.must(err)
	w.advance(w.now.Add(time.Minute))
}

// migrate moves the open cases of a ward from one version to the next, and returns the result for the first of them.
func (w *world) migrate(ward string, from, to *generate.Procedure) view.MigrationCase {
	w.adopt(ward, to)
	migration := engine.Migration{Procedure: generate.Name, From: from.Version, To: to.Version, Reason: "A mistake"}
	if was, is := from.Choices["name of the check"], to.Choices["name of the check"]; was != is {
		migration.States = map[string]string{was: is}
	}

	result, err := w.in(ward).Migrate(w.r.Context(), migration)
	w.must(err)
	w.settle()
	if len(result.Cases) == 0 {
		return view.MigrationCase{}
	}
	w.logf("migration: %+v", result.Reasons)
	return result.Cases[0]
}
