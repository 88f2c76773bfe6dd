package engine

import (
	"context"
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/store"
)

// withdrawalKind is the kind of the notes that bar a version to all wards, named NAME@VERSION. No
// register can say that of a ward which never had the version. A note in any ward counts.
const withdrawalKind = "withdrawal"

// withdrawals are the notes of withdrawalKind, by name.
type withdrawals map[string][]store.Note

func withdrawalName(procedure string, version int) string {
	return procedure + "@" + strconv.Itoa(version)
}

func (w withdrawals) has(procedure string, version int) bool {
	return len(w[withdrawalName(procedure, version)]) > 0
}

// without returns those versions of a procedure that are not withdrawn. It reuses the slice.
func (w withdrawals) without(procedure string, versions []int) []int {
	return slices.DeleteFunc(versions, func(v int) bool { return w.has(procedure, v) })
}

// withdrawals returns the versions that were withdrawn from all wards, as far as those answer.
func (e *Engine) withdrawals(ctx context.Context) (withdrawals, error) {
	notes, err := e.notesOf(ctx, withdrawalKind, "")
	if _, err := node.Missing(err); err != nil {
		return nil, wrap(err)
	}
	all := withdrawals{}
	for _, n := range notes {
		all[n.Name] = append(all[n.Name], n)
	}
	return all, nil
}

// recordWithdrawal bars a version that is withdrawn from all wards. Adopting it for all, or cancelling
// its withdrawal, lifts that.
func (r *rollout) recordWithdrawal(ctx context.Context) error {
	if !r.isForAll || r.Version == 0 {
		return nil
	}
	var notes []store.Note
	if name := withdrawalName(r.Procedure, r.Version); r.Withdraw {
		for _, w := range r.wards {
			notes = append(notes, store.Note{District: w.district, Kind: withdrawalKind, Name: name, Value: []byte(w.by)})
		}
	} else {
		for _, n := range r.withdrawn[name] {
			n.Value = nil
			notes = append(notes, n)
		}
	}
	for _, n := range notes {
		if err := r.store.PutNotes(ctx, n.District, []store.Note{n}); err != nil {
			return wrap(err)
		}
	}
	return nil
}
