package engine

import (
	"context"

	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/tenant"
)

// recordWithdrawal bars a version that is withdrawn from all wards. Adopting it for all, or cancelling
// its withdrawal, lifts that.
func (r *rollout) recordWithdrawal(ctx context.Context) error {
	if !r.isForAll || r.Version == 0 {
		return nil
	}
	name := tenant.WithdrawalName(r.Procedure, r.Version)
	switch {
	case r.Withdraw:
		return tenant.Wrap(kv.Withdrawal.PutBytes(ctx, r.store, kv.WholeStore, name, []byte{1}))
	case r.withdrawn[name]:
		return tenant.Wrap(kv.Withdrawal.Delete(ctx, r.store, kv.WholeStore, name))
	}
	return nil
}
