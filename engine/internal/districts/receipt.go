package districts

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/procedure"
)

// VersionAt returns the version of a procedure for an application that a district received at an instant, or nil
// if there is none. It is the version that was in force then, even if it has been superseded or abolished since.
// If that version was withdrawn as faulty, or the district ran none, it is the next one. If that one applies only
// from a later date, any other that the district has run is preferred, an earlier one first.
func (svc *Service) VersionAt(ctx context.Context, state *register.State, name string, receipt time.Time) (*procedure.Machine, error) {
	barred := foldWithdrawals(state.Withdrawals())
	versions := state.Timeline.Versions(name)
	isFaulty := func(version int) bool { // a district that drops a procedure finds no fault with it
		last := len(versions) - 1
		for versions[last] != version {
			last--
		}
		isUndone := last+1 < len(versions) && 0 < versions[last+1] && versions[last+1] < version
		return version == 0 || isUndone || barred.Has(name, version)
	}
	at := max(0, len(state.Timeline.VersionsBefore(name, receipt))-1)
	for at < len(versions) && isFaulty(versions[at]) {
		at++
	}
	if at == len(versions) {
		return nil, nil
	}
	candidates := slices.Clone(versions)
	slices.Reverse(candidates[:at+1])
	var chosen *procedure.Machine
	for _, version := range slices.DeleteFunc(candidates, isFaulty) {
		p, err := svc.Procedure(ctx, name, version)
		if err != nil || p.Legal.From <= state.LatestCalendar().DateOf(receipt) {
			return p.Machine, err
		}
		chosen = cmp.Or(chosen, p.Machine)
	}
	return chosen, nil
}

// VersionToMigrateTo returns the version that an open case must take in order to count from a receipt, or nil if it
// keeps its own. It does not return to a version from which it was migrated, and it stays confidential.
func (svc *Service) VersionToMigrateTo(ctx context.Context, state *register.State, c *casefile.Case, receipt time.Time) (*procedure.Machine, error) {
	m, err := svc.VersionAt(ctx, state, c.Procedure, receipt)
	if err != nil || m == nil || m.Version == c.Version || slices.Contains(c.Former, m.RulesHash) {
		return nil, err
	}
	if own, err := svc.Procedure(ctx, c.Procedure, c.Version); err != nil || own.Confidential && !m.Confidential {
		return nil, err
	}
	return m, nil
}
