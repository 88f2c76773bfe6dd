package catalogue

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// ToTransfer returns those definitions in all that another store needs in order to run the versions in isNeeded: their
// own, and those of every version of their children that was stored before them. It adds those children to isNeeded.
// existing are the definitions of the other store. Rules that are among them, with whatever texts, are left out.
//
// It returns a *LockedError if a definition contradicts one that exists, or would compile differently there.
func (m *Machines) ToTransfer(
	ctx context.Context, all, existing []store.Definition, isNeeded map[Version]bool,
) (wanted []store.Definition, err error) {
	// Children are published before their parents, so a backward pass reaches each child after it is marked.
	for i, def := range slices.Backward(all) {
		if !isNeeded[Version{Name: def.Procedure, Number: versionOf(def)}] {
			continue
		}
		// The other store can run these rules already, so it needs no children for them either. Other texts do no
		// harm: see [Machines.WithTexts].
		hasSameRules := func(other store.Definition) bool { return other.RulesHash == def.RulesHash }
		if slices.ContainsFunc(existing, hasSameRules) {
			continue
		}
		wanted = append(wanted, def)

		machine, err := m.Get(ctx, def.RulesHash)
		if err != nil {
			return nil, err
		}
		// The definition is compiled against the highest version of each child before it, which is among those marked.
		markChildren(isNeeded, machine, all[:i])
	}
	slices.Reverse(wanted)

	if err := checkLocked(existing, wanted); err != nil {
		return nil, err
	}
	// An empty store has no other version of a child against which a definition could compile.
	if len(existing) == 0 {
		return wanted, nil
	}
	if err := checkSameRules(existing, wanted); err != nil {
		return nil, err
	}
	return wanted, nil
}

// markChildren adds to isNeeded every version of a machine's children that is among the earlier definitions.
func markChildren(isNeeded map[Version]bool, machine *procedure.Machine, earlier []store.Definition) {
	for _, child := range childProcedures(machine) {
		for _, def := range earlier {
			if def.Procedure == child {
				isNeeded[Version{Name: child, Number: versionOf(def)}] = true
			}
		}
	}
}

// checkSameRules returns a *LockedError for the first of added that no longer compiles to its rules hash when it is
// stored after existing. Its children may be other versions there.
func checkSameRules(existing, added []store.Definition) error {
	together := slices.Concat(existing, added)
	for i, def := range added {
		if _, err := compileStored(together, len(existing)+i); err != nil {
			return &LockedError{Procedure: def.Procedure, Version: versionOf(def)}
		}
	}
	return nil
}
