package command

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
)

// assignAutomatically completes the decision in tx if the case needs an officer to be chosen for it.
//
// Some units assign their cases automatically to the least busy officer. The decider may not read other cases, so it
// only lists the candidates. This method then picks one and runs the decider again. The choice is not part of the hash
// that identifies a retry, so a retry is recognised even if workloads have changed.
func (x executor) assignAutomatically(
	ctx context.Context, tx *txn.Txn, cmd *decider.Command, now time.Time,
) (err error) {
	candidates := tx.Candidates()
	if len(candidates) == 0 {
		return nil
	}

	cmd.AssignedOfficer, err = x.leastLoaded(ctx, tx, candidates, now)
	if err != nil {
		return err
	}
	tx.Decide(cmd)
	return nil
}

// leastLoaded returns the candidate officer who holds the fewest open cases, for automatic assignment of the case in
// tx. A tie goes to the candidate who is listed first. It counts the cases of the district and of districts merged into
// it, except confidential cases and the case being assigned.
//
// It takes the district's assignment lock, which is held until tx is closed. The lock does not exclude other engines
// that share the database.
func (x executor) leastLoaded(ctx context.Context, tx *txn.Txn, candidates []string, now time.Time) (string, error) {
	file := tx.Loaded.Case
	lineage, _, err := x.Districts.LineageOf(ctx, file.District)
	if err != nil {
		return "", err
	}
	logs, err := x.Districts.Logs(ctx, lineage)
	if err != nil {
		return "", err
	}

	// Without the lock, concurrent commands would see the same counts and all choose the same officer.
	if err := tx.LockAssignment(ctx, lineage); err != nil {
		return "", err
	}

	load := map[string]int{} // number of open cases, by officer id
	for _, log := range logs {
		state, err := x.Districts.ConfigLog(ctx, log)
		if err != nil {
			return "", err
		}
		officers, err := x.Node.Summaries.Officers(ctx, state, now)
		if err != nil {
			return "", err
		}

		for id, officer := range officers {
			if id.String() != file.ID {
				load[officer]++
			}
		}
	}

	return slices.MinFunc(candidates, func(a, b string) int { return cmp.Compare(load[a], load[b]) }), nil
}
