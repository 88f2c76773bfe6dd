package engine

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/store"
)

// withdrawals is the set of the names of the items of [kv.Withdrawal].
type withdrawals map[string]bool

func withdrawalName(procedure string, version int) string {
	return procedure + "@" + strconv.Itoa(version)
}

func (w withdrawals) has(procedure string, version int) bool {
	return w[withdrawalName(procedure, version)]
}

// without returns those versions of a procedure that are not withdrawn. It reuses the slice.
func (w withdrawals) without(procedure string, versions []int) []int {
	return slices.DeleteFunc(versions, func(v int) bool { return w.has(procedure, v) })
}

// withdrawals returns the versions that were withdrawn from all wards. Its errors are those of [node.Ask].
func (e *Engine) withdrawals(ctx context.Context) (withdrawals, error) {
	notes, err := node.Ask(ctx, e.node.Directory, kv.WholeStore, func(ctx context.Context, _ []string) ([]store.Note, error) {
		return kv.Withdrawal.Items(ctx, e.store, kv.WholeStore)
	})
	all := withdrawals{}
	for _, n := range notes {
		all[n.Name] = true
	}
	return all, err
}

// withdrawals reads them once. A file that changes no version never asks.
func (o *organisations) withdrawals() withdrawals {
	if o.withdrawn == nil {
		var err error
		o.withdrawn, err = o.engine.withdrawals(o.ctx)
		o.err = cmp.Or(o.err, err)
	}
	return o.withdrawn
}

// recordWithdrawal bars a version that is withdrawn from all wards. Adopting it for all, or cancelling
// its withdrawal, lifts that.
func (r *rollout) recordWithdrawal(ctx context.Context) error {
	if !r.isForAll || r.Version == 0 {
		return nil
	}
	name := withdrawalName(r.Procedure, r.Version)
	switch {
	case r.Withdraw:
		return wrap(kv.Withdrawal.PutBytes(ctx, r.store, kv.WholeStore, name, []byte{1}))
	case r.withdrawn[name]:
		return wrap(kv.Withdrawal.Delete(ctx, r.store, kv.WholeStore, name))
	}
	return nil
}
