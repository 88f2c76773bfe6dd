package admin

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/catalogue"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// checkParts refuses a version with which a procedure in a district could not open one of its parts, which are its
// child cases; see misfits for what counts. Such a part would be cancelled. A withdrawal is only warned of that,
// because it may be urgent.
func (x *act) checkParts(ctx context.Context) error {
	// Adopting a calendar changes no version.
	if x.req.Calendar != nil {
		return nil
	}

	// Only a procedure whose definition has "opens" can be a parent.
	rulesHashes, err := x.Node.Machines.Mentioning(ctx, "opens")
	if err != nil {
		return errmap.Wrap(err)
	}

	check := partCheck{act: x, fits: map[[2]string]bool{}}
	for _, rulesHash := range rulesHashes {
		parent, err := x.Node.Machines.Get(ctx, rulesHash)
		if err != nil {
			return errmap.Wrap(err)
		}
		check.parents = appendNew(check.parents, parent.Name)
	}

	for _, l := range x.concerned {
		for _, t := range l.targets {
			if err := check.addMisfits(ctx, t); err != nil {
				return err
			}
		}
	}
	return nil
}

// codePartMismatch is the code of the fault that a procedure does not pass a value which one of its parts needs.
const codePartMismatch = "C34"

// partCheck is the state of [act.checkParts].
type partCheck struct {
	*act
	parents []string           // the published procedures that may open parts
	fits    map[[2]string]bool // by the rules hashes of parent and part
}

// addMisfits adds to t the parts that could not be opened after its change: as obstacles, or as warnings for a
// withdrawal.
func (c partCheck) addMisfits(ctx context.Context, t *target) error {
	// A district that keeps its version gets no new misfit. No machine is loaded if only plans change, or if the
	// district is left with no version. Withdrawing the last version of a part therefore gives no warning, even if a
	// parent still opens it.
	if t.machine.Machine == nil || t.To == t.From {
		return nil
	}

	// The new version may be a parent itself, and not published yet.
	for _, name := range appendNew(slices.Clip(c.parents), t.Procedure) {
		misfits, err := c.misfits(ctx, t, name)
		if err != nil {
			return err
		}
		switch {
		case c.req.Withdraw:
			t.warnings = append(t.warnings, misfits...)
		case misfits != nil:
			t.status = RolloutRefused
			t.obstacles.Others = append(t.obstacles.Others, misfits...)
		}
	}
	return nil
}

// misfits names the parts that a procedure cannot open in the district of tgt, where tgt adopts either the procedure
// or the part.
func (c partCheck) misfits(ctx context.Context, tgt *target, name string) (list []i18n.Text, err error) {
	parent, err := c.runsOn(ctx, tgt.lineage, name, tgt.on)
	if err != nil {
		return nil, err
	}
	// The district will not run this parent.
	if parent.Machine == nil {
		return nil, nil
	}

	for _, part := range localParts(tgt.lineage, parent.Machine) {
		// A misfit between two procedures that this target does not change is no reason to refuse it.
		if tgt.Procedure != name && tgt.Procedure != part {
			continue
		}
		child, err := c.runsOn(ctx, tgt.lineage, part, tgt.on)
		if err != nil {
			return nil, err
		}

		if isRun := child.Machine != nil; isRun {
			if !c.canOpen(parent, child) {
				list = append(list, i18n.T("version %d of «%s» cannot open version %d of «%s»; adopt a fitting version of the part first, or both together", parent.Version, name, child.Version, part))
			}
			continue
		}

		// The district will not run the part. That counts against an upgrade that begins to open the part. If the
		// running version opens it too, the upgrade makes nothing worse. A first adoption has no version to compare
		// with, and passes although its cases cannot open the part until that is adopted too.
		// Here tgt is for the parent, because a target for the part would have given the district a version of it.
		isNew, err := c.isNewPart(ctx, tgt, name, part)
		if err != nil {
			return nil, err
		}
		if isNew {
			list = append(list, i18n.T("version %d of «%s» opens «%s»; adopt that procedure first", parent.Version, name, part))
		}
	}
	return list, nil
}

// isNewPart reports whether version t.From of the parent does not open the part. It is false if there is no such
// version, as in a first adoption.
func (c partCheck) isNewPart(ctx context.Context, t *target, parent, part string) (bool, error) {
	before, err := c.Node.Machines.Find(ctx, parent, t.From)
	if errors.Is(err, store.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, errmap.Wrap(err)
	}
	return !slices.Contains(localParts(t.lineage, before.Machine), part), nil
}

// localParts returns the written procedures that m may open in the district itself.
func localParts(l *lineage, m *procedure.Machine) (names []string) {
	isLocal := func(unit string) bool { return !strings.Contains(unit, ":") }
	for _, s := range m.States {
		for _, ch := range s.Opens {
			if ch.IsRequest() {
				continue
			}
			if ch.At == "" || slices.ContainsFunc(l.state.Timeline.Latest().BoundUnits(m.Name, ch.At), isLocal) {
				names = appendNew(names, ch.Procedure)
			}
		}
	}
	return names
}

// runsOn returns the version of a procedure that a district has after the call, on a date or now for 0. It is zero if
// there is none.
func (x *act) runsOn(ctx context.Context, l *lineage, name string, on calendar.Date) (catalogue.Published, error) {
	i := slices.IndexFunc(l.targets, func(t *target) bool { return t.Procedure == name && t.on <= on })
	if i >= 0 && l.targets[i].To != l.targets[i].From { // this call changes the version by then
		return l.targets[i].machine, nil
	}

	version := l.state.Timeline.Latest().Version(name)
	for _, plan := range l.adoptions {
		if plan.Adoption.Procedure == name && plan.Date() <= on {
			version = plan.Adoption.To
		}
	}
	if version == 0 {
		return catalogue.Published{}, nil
	}
	return x.Districts.Procedure(ctx, name, version)
}

// canOpen reports whether the parent passes all values that this version of the child needs. It finds out by compiling
// the parent, and remembers the answer for the other districts.
func (c partCheck) canOpen(parent, child catalogue.Published) bool {
	key := [2]string{parent.RulesHash, child.RulesHash}
	if fits, isKnown := c.fits[key]; isKnown {
		return fits
	}

	_, faults := procedure.Compile(parent.Definition, func(name string) *procedure.Definition {
		if name == child.Name {
			return child.Definition
		}
		return nil
	})
	c.fits[key] = !slices.ContainsFunc(faults, func(f procedure.Fault) bool {
		return f.Code == codePartMismatch && slices.Contains(f.Args, child.Name)
	})
	return c.fits[key]
}
