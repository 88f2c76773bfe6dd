package authz

import (
	"context"
	"errors"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// isHeldBack reports whether a case is hidden from the caller because a restore may have lost an exclusion from it.
// Until the restore is approved, that applies to every confidential case from before the restore, and to its child
// cases. It does not apply to the command line or to a program that embeds the engine, which can repeat the exclusion.
func (c *Checker) isHeldBack(ctx context.Context, machine *procedure.Machine, file *casefile.Case) (bool, error) {
	if !c.isRemote() || !machine.Confidential || !file.Started() {
		return false, nil
	}

	state, err := c.Today.Districts.ConfigLog(ctx, file.District)
	if err != nil {
		return false, err
	}
	restore := state.LastRestore()
	if state.IsApproved(restore) {
		return false, nil
	}

	// A child case that is due to be opened, but is not stored yet, has no journal.
	stored, err := c.Today.Node.Store.Load(ctx, []store.Key{record.CaseKey(file.District, file.ID)})
	if err != nil {
		return false, errmap.Wrap(err)
	}
	if journal := stored[0].Journal; len(journal) > 0 && journal[0].Position <= restore.Position {
		return true, nil
	}
	if file.Parent.Case == "" {
		return false, nil
	}

	// A newer child has its parent's values, and would have inherited the lost exclusion.
	parent, err := c.ForLookup().LoadCase(ctx, record.CaseKey(file.Parent.District, file.Parent.Case))
	if errors.Is(err, errs.ErrNotFound) { // the parent's district is in another database
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return c.isHeldBack(ctx, parent.Machine, parent.Case)
}

// isRemote reports whether the caller has come through the pages or the HTTP API.
func (c *Checker) isRemote() bool { return c.IsRemote || c.Applicant.IsReceipt() }
