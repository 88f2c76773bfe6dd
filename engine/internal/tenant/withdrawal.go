package tenant

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/store"
)

// Withdrawals is the set of the procedure versions that are withdrawn from all districts. Its keys come
// from [WithdrawalName].
type Withdrawals map[string]bool

// WithdrawalName returns the name of the item that withdraws a version: PROCEDURE@VERSION.
func WithdrawalName(procedure string, version int) string {
	return procedure + "@" + strconv.Itoa(version)
}

// Has reports whether a version of a procedure is withdrawn from all districts.
func (w Withdrawals) Has(procedure string, version int) bool {
	return w[WithdrawalName(procedure, version)]
}

// Without returns those versions of a procedure that are not withdrawn. It reuses the slice.
func (w Withdrawals) Without(procedure string, versions []int) []int {
	return slices.DeleteFunc(versions, func(v int) bool { return w.Has(procedure, v) })
}

// Withdrawals returns the versions that are withdrawn from all districts. Its errors are those of [node.Ask].
func (r *Registry) Withdrawals(ctx context.Context) (Withdrawals, error) {
	items, err := node.Ask(ctx, r.Node.Directory, kv.WholeStore, func(ctx context.Context, _ []string) ([]store.Item, error) {
		return kv.Withdrawal.Items(ctx, r.Store, kv.WholeStore)
	})
	all := Withdrawals{}
	for _, item := range items {
		all[item.Name] = true
	}
	return all, err
}

// withdrawals reads the withdrawn versions on first use, so a file that changes no version does not depend on them.
func (o *organisations) withdrawals() Withdrawals {
	if o.withdrawn == nil {
		var err error
		o.withdrawn, err = o.registry.Withdrawals(o.ctx)
		o.err = cmp.Or(o.err, err)
	}
	return o.withdrawn
}
