package admin

import (
	"context"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/catalogue"
	"github.com/motcua/motcua/engine/procedure"
)

// checkParts refuses a version that would leave a district with a procedure that cannot open one of its parts. Such a
// part is cancelled, and the applicant is refused for it. A withdrawal is only warned of that, because it may be urgent.
func (x *act) checkParts(ctx context.Context) error {
	rulesHashes, err := x.call.Node.Machines.Mentioning(ctx, "opens")
	if err != nil || x.Calendar != nil {
		return errmap.Wrap(err)
	}
	var parents []string
	for _, rulesHash := range rulesHashes {
		m, err := x.call.Node.Machines.Get(ctx, rulesHash)
		if err != nil {
			return errmap.Wrap(err)
		}
		parents = appendNew(parents, m.Name)
	}
	check := partCheck{x, map[[2]string]bool{}}
	for _, l := range x.concerned {
		for _, t := range l.parts {
			if t.machine.Machine == nil || t.To == t.From {
				continue
			}
			for _, name := range appendNew(slices.Clip(parents), t.Procedure) {
				misfits, err := check.misfits(ctx, t, name)
				switch {
				case err != nil:
					return err
				case x.Withdraw:
					t.warnings = append(t.warnings, misfits...)
				case misfits != nil:
					t.status = RolloutRefused
					t.obstacles.Others = append(t.obstacles.Others, misfits...)
				}
			}
		}
	}
	return nil
}

type partCheck struct {
	*act
	fits map[[2]string]bool // by the rules hashes of parent and part
}

// misfits names the parts that a procedure cannot open in the district of t, where t adopts either the procedure or the part.
func (c partCheck) misfits(ctx context.Context, t *target, name string) (list []i18n.Text, err error) {
	parent, err := c.runsOn(ctx, t.lineage, name, t.on)
	if err != nil || parent.Machine == nil {
		return nil, err
	}
	for _, part := range localParts(t.lineage, parent.Machine) {
		if t.Procedure != name && t.Procedure != part {
			continue
		}
		child, err := c.runsOn(ctx, t.lineage, part, t.on)
		if err != nil {
			return nil, err
		}
		if child.Machine != nil {
			if !c.canOpen(parent, child) {
				list = append(list, i18n.T("version %d of «%s» cannot open version %d of «%s»; adopt a fitting version of the part first, or both together", parent.Version, name, child.Version, part))
			}
		} else if before, err := c.call.Node.Machines.Find(ctx, name, t.From); err == nil && !slices.Contains(localParts(t.lineage, before.Machine), part) {
			list = append(list, i18n.T("version %d of «%s» opens «%s»; adopt that procedure first", parent.Version, name, part))
		}
	}
	return list, nil
}

// localParts returns the written procedures that m may open in the district itself.
func localParts(l *lineage, m *procedure.Machine) (names []string) {
	isLocal := func(unit string) bool { return !strings.Contains(unit, ":") }
	for _, s := range m.States {
		for _, ch := range s.Opens {
			if ch.IsOpinion() {
				continue
			}
			if ch.At == "" || slices.ContainsFunc(l.state.Timeline.Latest().BoundUnits(m.Name, ch.At), isLocal) {
				names = appendNew(names, ch.Procedure)
			}
		}
	}
	return names
}

// runsOn returns the version of a procedure that a district has after the call, on a date or now for 0. It is zero if there is none.
func (x *act) runsOn(ctx context.Context, l *lineage, name string, on calendar.Date) (catalogue.Published, error) {
	if i := slices.IndexFunc(l.parts, func(t *target) bool { return t.Procedure == name && t.on <= on }); i >= 0 && l.parts[i].To != l.parts[i].From {
		return l.parts[i].machine, nil
	}
	version := l.state.Timeline.Latest().Version(name)
	for _, p := range l.adoptions {
		if p.Adoption.Procedure == name && p.Date() <= on {
			version = p.Adoption.To
		}
	}
	if version == 0 {
		return catalogue.Published{}, nil
	}
	return x.call.Districts.Procedure(ctx, name, version)
}

func (c partCheck) canOpen(parent, child catalogue.Published) bool {
	key := [2]string{parent.RulesHash, child.RulesHash}
	if _, isKnown := c.fits[key]; !isKnown {
		_, faults := procedure.Compile(parent.Definition, func(name string) *procedure.Definition {
			if name == child.Name {
				return child.Definition
			}
			return nil
		})
		c.fits[key] = !slices.ContainsFunc(faults, func(f procedure.Fault) bool { return f.Code == "C34" && slices.Contains(f.Args, child.Name) })
	}
	return c.fits[key]
}
