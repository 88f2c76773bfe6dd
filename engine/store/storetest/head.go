package storetest

import (
	"slices"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

var headChecks = []Check{
	{Name: "a head has every field, each from its own district", Run: checkHead},
	{Name: "a head shows outdated summaries exactly when there are some", Run: checkHeadOfSummaries},
}

// checkHead checks every field of the [store.District] values that Districts returns. It gives three districts
// different entries, cursors, timers, summaries and items, so that a value taken from the wrong district is noticed.
func checkHead(t testing.TB, db store.Store) {
	enrol(t, db, "busy", "idle", "other")
	setWake(t, db, "busy", 1, 0, hour(30))
	setWake(t, db, "busy", 2, 0, hour(20))
	win(t, db, change("busy", id(3), 0, 7, uuid.Nil))
	setWake(t, db, "other", 1, 0, hour(10))

	// store.District reports the positions of four well-known cursors. Set a fifth, "feed", to check that it is not
	// mistaken for one of them.
	cursors := map[string]int64{
		store.DeliveryCursor: 2, store.SummaryCursor: 3, store.CorrectionCursor: 4, store.RenewalCursor: 9 << 40,
		"feed": 5,
	}
	for reader, position := range cursors {
		ok(t, db.SetCursor(ctx, "busy", reader, 0, position))
	}
	ok(t, db.SetCursor(ctx, "other", store.SummaryCursor, 0, 1))

	// District.Edition is the lowest version number of any summary, and NextRenewal is the earliest time at which a
	// summary of that version needs refreshing. So "busy" must report version 7 and hour 40, not hour 5.
	setRenewal(t, db, "busy", 1, 7, hour(50))
	setRenewal(t, db, "busy", 2, 7, hour(40))
	setRenewal(t, db, "busy", 3, 8, hour(5))
	setRenewal(t, db, "other", 1, 6, time.Time{})

	child := store.Item{Kind: store.DeferredChildKind, Name: "a", Value: []byte("v")}
	secondChild := store.Item{Kind: store.DeferredChildKind, Name: "b", Value: []byte("v")}
	ok(t, db.PutItems(ctx, "busy", []store.Item{child, secondChild}))
	ok(t, db.PutItems(ctx, "other", []store.Item{{Kind: "name", Name: "a", Value: []byte("v")}}))

	busy := store.District{
		Name: "busy", Log: 9, ConfigLog: 1, Last: hour(7),
		Delivered: 2, Summarised: 3, Corrected: 4, Renewed: 9 << 40,
		NextSweep: hour(20), Edition: 7, NextRenewal: hour(40), HasDeferredChildren: true,
	}
	idle := store.District{Name: "idle", ConfigLog: 1, Last: start}
	other := store.District{
		Name: "other", Log: 1, ConfigLog: 1, Last: hour(1), Summarised: 1, NextSweep: hour(10), Edition: 6,
	}
	wantHeads(t, db, busy, idle, other)

	// An item without a value deletes the stored item.
	ok(t, db.PutItems(ctx, "busy", []store.Item{{Kind: child.Kind, Name: "a"}, {Kind: child.Kind, Name: "b"}}))
	busy.HasDeferredChildren = false
	wantHeads(t, db, busy, idle, other)
}

// wantHeads fails the test unless s.Districts returns want, which must list all districts in order of name. It calls
// Districts with no names, with each single name and with all names, because a store may use a different SQL statement
// for each form.
func wantHeads(t testing.TB, s store.Store, want ...store.District) {
	t.Helper()
	all, err := s.Districts(ctx)
	ok(t, err)
	same(t, "all heads", all, want)

	var names []string
	for _, head := range want {
		one, err := s.Districts(ctx, head.Name)
		ok(t, err)
		same(t, "one head", one, []store.District{head})
		names = append(names, head.Name)
	}

	slices.Reverse(names)
	named, err := s.Districts(ctx, names...)
	ok(t, err)
	same(t, "the heads named", named, want)
}

// checkHeadOfSummaries checks that a store gives two consistent answers about whether any case summary must be
// recomputed. [store.District.HasOutdated] is the cheap answer, and must be true exactly when s.Outdated finds a
// summary. The engine skips the call to Outdated if HasOutdated is false.
func checkHeadOfSummaries(t testing.TB, s store.Store) {
	enrol(t, s, "d1")
	compare := func() {
		t.Helper()
		heads, err := s.Districts(ctx, "d1")
		ok(t, err)

		for _, edition := range []int64{1, 2, 3, 4} {
			for _, now := range []time.Time{hour(9), hour(10), hour(19), hour(20)} {
				outdated, err := s.Outdated(ctx, "d1", edition, now, 5)
				ok(t, err)
				if heads[0].HasOutdated(edition, now) != (len(outdated) > 0) {
					t.Fatalf("edition %d at %v: %d outdated, but the head is %+v", edition, now, len(outdated), heads[0])
				}
			}
		}
	}

	compare()
	// Each step adds a summary with another edition or refresh time. The last step has edition 0, which the store must
	// not confuse with having no summaries.
	steps := []struct {
		edition   int64
		refreshAt time.Time
	}{{3, hour(10)}, {2, time.Time{}}, {2, hour(20)}, {2, hour(10)}, {0, time.Time{}}}
	for i, step := range steps {
		setRenewal(t, s, "d1", i, step.edition, step.refreshAt)
		compare()
	}
}

// setRenewal stores a summary for the sample case id(n), with the given Edition and RefreshAt. These two fields
// determine when the summary must be recomputed.
func setRenewal(t testing.TB, s store.Store, district string, n int, edition int64, at time.Time) {
	t.Helper()
	row := summary(n, 1)
	row.Edition = edition
	row.RefreshAt = at
	ok(t, s.Summarise(ctx, district, "", 0, 0, []store.Summary{row}))
}
