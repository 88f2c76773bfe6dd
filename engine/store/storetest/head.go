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

// checkHead gives three districts different logs, cursors, timers, summaries and items, and checks that each head shows
// those of its own district.
func checkHead(t testing.TB, db store.Store) {
	enrol(t, db, "busy", "idle", "other")
	setWake(t, db, "busy", 1, 0, hour(30))
	setWake(t, db, "busy", 2, 0, hour(20))
	win(t, db, change("busy", id(3), 0, 7, uuid.Nil))
	setWake(t, db, "other", 1, 0, hour(10))

	// The head has no field for the cursor "feed", which must not show in any other.
	cursors := map[string]int64{
		store.DeliveryCursor: 2, store.SummaryCursor: 3, store.CorrectionCursor: 4, store.RenewalCursor: 9 << 40,
		"feed": 5,
	}
	for reader, position := range cursors {
		ok(t, db.SetCursor(ctx, "busy", reader, 0, position))
	}
	ok(t, db.SetCursor(ctx, "other", store.SummaryCursor, 0, 1))

	// The head shows the lowest edition and the earliest refresh within it, so the refresh of edition 8 must not count.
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

	// An item without a value deletes the stored one.
	ok(t, db.PutItems(ctx, "busy", []store.Item{{Kind: child.Kind, Name: "a"}, {Kind: child.Kind, Name: "b"}}))
	busy.HasDeferredChildren = false
	wantHeads(t, db, busy, idle, other)
}

// wantHeads reads all heads in each way for which a store may have a statement of its own: without names, with several
// and with one.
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

// checkHeadOfSummaries compares the head with Outdated. The scheduler relies on the head to tell it when to call that.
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
	// Each step adds a summary that changes the head's lowest edition, or the earliest refresh within it. The last has
	// edition 0, which the head must not confuse with having no summary.
	steps := []struct {
		edition   int64
		refreshAt time.Time
	}{{3, hour(10)}, {2, time.Time{}}, {2, hour(20)}, {2, hour(10)}, {0, time.Time{}}}
	for i, step := range steps {
		setRenewal(t, s, "d1", i, step.edition, step.refreshAt)
		compare()
	}
}

// setRenewal writes a summary of case n.
func setRenewal(t testing.TB, s store.Store, district string, n int, edition int64, at time.Time) {
	t.Helper()
	row := summary(n, 1)
	row.Edition = edition
	row.RefreshAt = at
	ok(t, s.Summarise(ctx, district, "", 0, 0, []store.Summary{row}))
}
