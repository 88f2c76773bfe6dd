package twins

import (
	"slices"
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
//   - The due dates in [world.settledDues] stay.
//   - A step that was due on a stated date gained nothing from an extension, and gains nothing with another limit.
//   - Whether a late claim began a new turn was decided by the old limit (reference/due-dates.md).
//   - A route that was taken is not chosen again. If the versions have led to different routes, only the values are
//     compared.
//   - A request that was sent keeps its due date, on which silence ends it, and stays even
//     if version 2 would not have sent it.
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
	wasClaimedLater := slices.ContainsFunc(before.History, func(e view.Entry) bool {
		return e.Event == engine.Claim && e.At.After(before.History[e.Seq-2].At)
	})
	if w.wasExtendedWhileDated(before) || wasClaimedLater {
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
	intended := slices.Concat(settled, w.settledDues(before), chosenDues(before), []string{"due request"})
	requests := requestNames(before, w.show(native))
	for _, name := range []string{"police", "fire"} {
		if factsIn(before)["request "+name] != want["request "+name] && old.Choices["silence"] == "yes" {
			requests[name]++ // silence has ended the request of only one twin
		}
	}
	for name := range requests {
		intended = append(intended, "request "+name, "word "+name, "state", "next", "due step")
	}
	return differences(want, got, intended...)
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
