package districtconfig

import (
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
)

// VersionToMigrateTo returns the procedure version that an open case needs after a correction of its time of receipt. A
// case runs under the version that was in force when it was received. The state parameter is the configuration log of
// the case's district.
//
// The result is nil if the case should keep its version. A case never returns to a version that it was migrated from,
// and never goes from a confidential version to a non-confidential one.
func (svc *Service) VersionToMigrateTo(
	ctx context.Context, state *configlog.State, c *casefile.Case, receipt time.Time,
) (*procedure.Machine, error) {
	target, err := svc.Node.Machines.VersionAt(ctx, state, c.Procedure, receipt)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	if target == nil || target.Version == c.Version { // no version applied at that time, or c already has it
		return nil, nil
	}
	// The case was deliberately migrated away from that version, and a corrected time of receipt must not undo that.
	if hasLeftIt := slices.Contains(c.Former, target.RulesHash); hasLeftIt {
		return nil, nil
	}

	// A migration from a confidential to a non-confidential version is refused, because more people would see the case.
	own, err := svc.Procedure(ctx, c.Procedure, c.Version)
	if err != nil {
		return nil, err
	}
	if own.Confidential && !target.Confidential {
		return nil, nil
	}
	return target, nil
}
