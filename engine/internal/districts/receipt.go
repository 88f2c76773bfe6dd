package districts

import (
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/procedure"
)

// VersionToMigrateTo returns the version that an open case must take in order to count from a receipt, or nil if it
// keeps its own. It does not return to a version from which it was migrated, and it stays confidential.
func (svc *Service) VersionToMigrateTo(
	ctx context.Context, state *configlog.State, c *casefile.Case, receipt time.Time,
) (*procedure.Machine, error) {
	target, err := svc.Node.Machines.VersionAt(ctx, state, c.Procedure, receipt)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	if target == nil || target.Version == c.Version { // without a version for that receipt, the case keeps its own
		return nil, nil
	}
	// The case was migrated away from that version for a reason, which the date of its receipt must not undo.
	if hasLeftIt := slices.Contains(c.Former, target.RulesHash); hasLeftIt {
		return nil, nil
	}

	// A version that is not confidential would show the case to more people, and a migration to it is refused.
	own, err := svc.Procedure(ctx, c.Procedure, c.Version)
	if err != nil {
		return nil, err
	}
	if own.Confidential && !target.Confidential {
		return nil, nil
	}
	return target, nil
}
