package catalogue

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/store"
)

// ToTransfer selects the procedure definitions to copy when districts are copied to another store. It takes this
// store's definitions in order of publication, the destination's definitions, and the set of versions that the
// districts use.
//
// The result has those versions and their child procedures, which are also added to isNeeded. A definition is omitted
// if the destination already has its rules, even with different wording.
//
// It returns a *LockedError if a definition conflicts with a version in the destination, or would compile to different
// rules there.
func (m *Machines) ToTransfer(
	ctx context.Context, all, existing []store.Definition, isNeeded map[Version]bool,
) (wanted []store.Definition, err error) {
	// Children are published before their parents, so a backward pass reaches each child after its parent has added it
	// to isNeeded.
	for i, def := range slices.Backward(all) {
		if !isNeeded[Version{Name: def.Procedure, Number: versionOf(def)}] {
			continue
		}
		// The destination can already run these rules, so it does not need their children either. Different wording
		// does no harm; see [Machines.WithTexts].
		hasSameRules := func(other store.Definition) bool { return other.RulesHash == def.RulesHash }
		if slices.ContainsFunc(existing, hasSameRules) {
			continue
		}
		wanted = append(wanted, def)

		machine, err := m.Get(ctx, def.RulesHash)
		if err != nil {
			return nil, err
		}
		// The parent was compiled against child versions that were published before it, so copy all of those too.
		markChildren(isNeeded, machine, all[:i])
	}
	slices.Reverse(wanted)

	if err := checkLocked(existing, wanted); err != nil {
		return nil, err
	}
	// An empty destination has no other version of a child that could change how a definition compiles.
	if len(existing) == 0 {
		return wanted, nil
	}
	if err := checkSameRules(existing, wanted); err != nil {
		return nil, err
	}
	return wanted, nil
}

// markChildren adds a procedure's child procedures to isNeeded, the set of versions to copy to another store. earlier
// holds the definitions that were published before the parent. Every version of a child among them is added.
func markChildren(isNeeded map[Version]bool, machine *procedure.Machine, earlier []store.Definition) {
	for _, child := range childProcedures(machine) {
		for _, def := range earlier {
			if def.Procedure == child {
				isNeeded[Version{Name: child, Number: versionOf(def)}] = true
			}
		}
	}
}

// checkSameRules checks that copying procedures to another store does not change their rules. The rules can change if
// the destination has a different version of a child procedure.
//
// It takes the destination's definitions and the definitions to copy. It returns a *LockedError for the first copied
// definition that would not compile to the same rules.
func checkSameRules(existing, added []store.Definition) error {
	together := slices.Concat(existing, added)
	for i, def := range added {
		if _, err := compileStored(together, len(existing)+i); err != nil {
			return newLockedError(together, def)
		}
	}
	return nil
}
