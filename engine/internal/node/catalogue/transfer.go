package catalogue

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/store"
)

// ToTransfer returns the definitions that another store needs in order to run some versions: those of all that are
// needed, and the children that they were compiled against. It adds those children to isNeeded. It leaves out what
// the other store has already with any texts, which is existing.
//
// The error is a *LockedError if a definition contradicts one that exists, or would compile differently there.
func (m *Machines) ToTransfer(
	ctx context.Context, all, existing []store.Definition, isNeeded map[Version]bool,
) (wanted []store.Definition, err error) {
	for i, d := range slices.Backward(all) {
		if !isNeeded[Version{d.Procedure, versionOf(d)}] || slices.ContainsFunc(existing, func(o store.Definition) bool { return o.RulesHash == d.RulesHash }) {
			continue
		}
		wanted = append(wanted, d)
		machine, err := m.Get(ctx, d.RulesHash)
		if err != nil {
			return nil, err
		}
		for _, child := range childProcedures(machine) {
			for _, earlier := range all[:i] {
				if earlier.Procedure == child {
					isNeeded[Version{child, versionOf(earlier)}] = true
				}
			}
		}
	}
	slices.Reverse(wanted)
	if err := checkLocked(existing, wanted); err != nil || len(existing) == 0 {
		return wanted, err
	}
	together := slices.Concat(existing, wanted)
	for i := len(existing); i < len(together); i++ { // its children may be other versions there
		if machine, err := Compile(together, i); err != nil || machine.RulesHash != together[i].RulesHash {
			return nil, &LockedError{Procedure: together[i].Procedure, Version: versionOf(together[i])}
		}
	}
	return wanted, nil
}
