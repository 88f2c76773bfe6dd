package districts

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
)

// Withdrawals is the set of the procedure versions that are withdrawn from all districts. Its keys come
// from [WithdrawalName].
type Withdrawals map[string]bool

// WithdrawalName returns the key of the record that withdraws a version: PROCEDURE@VERSION.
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

// Withdrawals returns the versions that are withdrawn from all districts. A withdrawal is recorded in every register
// that the database then has in use, so the result does without the districts that do not answer.
func (svc *Service) Withdrawals(ctx context.Context) (Withdrawals, error) {
	present := svc.present()
	logs, err := present.Node.Districts.Logs(ctx)
	if _, err := directory.Missing(err); err != nil {
		return nil, err
	}

	metadata, err := present.ListMetadata(ctx, logs)
	if err != nil {
		// A partial result is used, because one damaged register must not stop the others. If ctx has ended, the read
		// may have stopped anywhere, and the caller has given up.
		if len(metadata) == 0 || ctx.Err() != nil {
			return nil, err
		}
	}

	var recorded []register.Withdrawal
	for _, meta := range metadata {
		recorded = append(recorded, meta.Withdrawals...)
	}
	// A withdrawal can be lifted and made again, so the latest record of any register must decide.
	slices.SortStableFunc(recorded, func(a, b register.Withdrawal) int { return a.At.Compare(b.At) })
	return foldWithdrawals(recorded), nil
}

// foldWithdrawals applies records, the earliest first.
func foldWithdrawals(recorded []register.Withdrawal) Withdrawals {
	all := Withdrawals{}
	for _, w := range recorded {
		name := WithdrawalName(w.Procedure, w.Version)
		if w.IsLifted {
			delete(all, name)
		} else {
			all[name] = true
		}
	}
	return all
}

// withdrawalItems returns the index that [Service.IndexWithdrawals] writes.
func (svc *Service) withdrawalItems(ctx context.Context) ([]store.Item, error) {
	read := func(ctx context.Context, _ []string) ([]store.Item, error) {
		return kv.Withdrawal.Items(ctx, svc.Store, kv.WholeStore)
	}
	return directory.Ask(ctx, svc.Node.Directory, kv.WholeStore, read)
}

// IndexWithdrawals adds withdrawals to [kv.Withdrawal]. It must precede their records.
func (svc *Service) IndexWithdrawals(ctx context.Context, withdrawals []register.Withdrawal) error {
	var items []store.Item
	for _, w := range withdrawals {
		items = append(items, kv.Withdrawal.JSON(WithdrawalName(w.Procedure, w.Version), true))
	}
	return errmap.Wrap(kv.Write(ctx, svc.Store, kv.WholeStore, items...))
}

// RecordWithdrawals adds to a district's register those withdrawals that it does not state yet. by is their author.
func (svc *Service) RecordWithdrawals(
	ctx context.Context, district, by string, withdrawals []register.Withdrawal,
) error {
	return svc.AppendEvidence(ctx, district, by, func(state *register.State) ([]register.Record, error) {
		var records []register.Record
		for _, w := range withdrawals {
			isStated := slices.ContainsFunc(state.Withdrawals(), func(stated register.Withdrawal) bool {
				return stated.Procedure == w.Procedure && stated.Version == w.Version && stated.IsLifted == w.IsLifted
			})
			if !isStated {
				key := WithdrawalName(w.Procedure, w.Version)
				records = append(records, register.Evidence(register.WithdrawalKind, key, w))
			}
		}
		return records, nil
	})
}

// withdrawals reads the withdrawn versions on first use. It keeps the store's error in o.err.
func (o *organisations) withdrawals() Withdrawals {
	if o.withdrawn != nil {
		return o.withdrawn
	}

	o.withdrawn = Withdrawals{}
	items, err := o.service.withdrawalItems(o.ctx)
	if len(items) > 0 { // otherwise there is no need to read the other districts
		o.withdrawn, err = o.service.Withdrawals(o.ctx)
	}
	o.err = cmp.Or(o.err, err)
	return o.withdrawn
}
