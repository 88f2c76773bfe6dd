package storetest

import (
	"testing"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// claiming returns a change that opens case n with command n, and claims name. holder is the command that was seen to
// hold the name, or uuid.Nil.
func claiming(district string, n int, name string, holder uuid.UUID) store.Change {
	c := change(district, id(n), 0, 1, cmd(n))
	c.Claim.Name = name
	if holder != uuid.Nil {
		c.Claim.Seen = holder[:]
	}
	return c
}

func checkClaim(t testing.TB, s store.Store) {
	enrol(t, s, "d1", "d2")
	wantHolder := func(n int) {
		value, err := s.Item(ctx, store.ClaimKind, "d1", "a")
		ok(t, err)
		holder := cmd(n)
		same(t, "claim", value, holder[:])
	}

	first := claiming("d1", 1, "a", uuid.Nil)
	win(t, s, first)
	wantKind(t, commit(t, s, first)[0], store.Replayed)
	wantKind(t, commit(t, s, claiming("d1", 2, "a", uuid.Nil))[0], store.Conflict)
	wantGapless(t, s, "d1", 1)
	win(t, s, claiming("d1", 3, "b", uuid.Nil), claiming("d2", 4, "a", uuid.Nil))

	// A change that conflicts for another reason leaves the claim as it is.
	stale := claiming("d1", 5, "a", cmd(1))
	stale.Row.Case = id(1)
	wantKind(t, commit(t, s, stale)[0], store.Conflict)
	wantHolder(1)

	// Within a batch, each change sees the claims of those before it.
	out := commit(t, s, claiming("d1", 6, "a", cmd(1)), claiming("d1", 7, "a", cmd(1)))
	wantKind(t, out[0], store.Won)
	wantKind(t, out[1], store.Conflict)
	wantHolder(6)
}

func raceClaim(t testing.TB, s store.Store) {
	enrol(t, s, "d1")
	var changes []store.Change
	for n := 1; n <= 16; n++ {
		changes = append(changes, claiming("d1", n, "a", uuid.Nil))
	}
	exactlyOneWins(t, commitConcurrently(t, s, changes), store.Conflict)
	wantGapless(t, s, "d1", 1)
}
