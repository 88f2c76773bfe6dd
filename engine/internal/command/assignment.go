package command

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/internal/node/txn"
)

// decide decides a command in a transaction. If that brings the case to a unit that assigns automatically, it chooses
// the officer and decides again. The choice depends on other cases, so the decision cannot make it (law 1).
//
// The choice is no part of the command's digest, so a retry gets its first result whoever has the fewest cases by then.
func (x executor) decide(ctx context.Context, tx *txn.Txn, cmd *decider.Command, now time.Time) (err error) {
	cmd.AssignedOfficer = "" // an attempt that lost to another writer may have left its choice
	tx.Decide(cmd)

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

// leastLoaded returns the first of the candidates who have the fewest open cases in the lineage of the transaction's
// case. That case does not count, because it is leaving whoever has it. Confidential cases do not count either. Until
// tx is closed, this engine assigns no other case of the lineage automatically.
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

	// Without the lock, commands that arrive together would count the same cases, and all choose the same officer.
	if err := tx.LockAssignment(ctx, lineage); err != nil {
		return "", err
	}

	load := map[string]int{} // by officer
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
