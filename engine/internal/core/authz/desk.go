package authz

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// A desk receives applications for the other districts of its province. Its officers get no post in those districts,
// so Check and Reach give them no right to the cases there. The exception has three conditions, which must all hold:
//
//   - the scope has AdmitsDesks, which only some methods of package engine set;
//   - the operation is among opsForReceivingDesks;
//   - IsAtDeskOf accepts the officer for that very case, by today's registers.
//
// Within such a method, every other case of the district is hidden, as a confidential case is from a stranger.

// opsForReceivingDesks is all that an officer may do to a case which their desk took in for another district.
var opsForReceivingDesks = []auth.Operation{auth.OpCaseShow, auth.OpCasePersonal, auth.OpCaseDo}

// LineageInProvince returns the register of a district's lineage. It returns nil if the district is unknown, names no
// province, or has left the database.
func (c *Checker) LineageInProvince(ctx context.Context, district string) (*configlog.State, error) {
	lineage, org, err := c.Today.Districts.LineageOf(ctx, district)
	if errors.Is(err, errs.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if org.Province() == "" {
		return nil, nil
	}

	reg, err := c.Today.Districts.ConfigLog(ctx, lineage)
	if err != nil {
		return nil, err
	}
	if reg.HasLeft() { // it is closed here, so it can neither take a case in nor be given one
		return nil, nil
	}
	return reg, nil
}

// ReceiverFor returns the register of home's lineage if its desk receives for a district, and otherwise nil.
func (c *Checker) ReceiverFor(ctx context.Context, home, district string) (*configlog.State, error) {
	ours, err := c.LineageInProvince(ctx, home)
	if err != nil {
		return nil, err
	}
	if ours == nil {
		return nil, nil
	}

	theirs, err := c.LineageInProvince(ctx, district)
	if err != nil {
		return nil, err
	}
	if theirs == nil {
		return nil, nil
	}

	// Within one lineage an officer's ordinary post decides, so the exception for desks does not apply.
	isSameLineage := ours.District == theirs.District
	isSameProvince := ours.Timeline.Latest().Province() == theirs.Timeline.Latest().Province()
	if isSameLineage || !isSameProvince {
		return nil, nil
	}
	return ours, nil
}

// IsAtDeskOf reports whether an officer of home is at the desk that took a case in for another district or, if the case
// is not opened yet, at a desk that may take it in. It is false for every confidential case.
func (c *Checker) IsAtDeskOf(
	ctx context.Context, home, officer string, machine *procedure.Machine, file *casefile.Case,
) (bool, error) {
	takenInBy, _ := file.TakenInBy()
	switch {
	case machine.Confidential: // such a case can be received only in its own district
		return false, nil
	case !file.Started() && !machine.IsReceivedAnywhere(): // the procedure is no application that a desk receives
		return false, nil
	case file.Started() && takenInBy == "": // its own district received it
		return false, nil
	}

	ours, err := c.ReceiverFor(ctx, home, file.District)
	if err != nil {
		return false, err
	}
	if ours == nil {
		return false, nil
	}

	// A desk inherits the cases that were taken in by the districts which its own continues.
	org := ours.Timeline.Latest()
	isOurIntake := takenInBy == ours.District || slices.Contains(org.Continues(), takenInBy)
	if file.Started() && !isOurIntake {
		return false, nil
	}
	return HasAnyRole(org, machine.Name, machine.Open.By, officer), nil
}

// TookIn reports whether the caller is at the desk that took a case in, and the method admits such a desk.
func (c *Checker) TookIn(ctx context.Context, m *procedure.Machine, f *casefile.Case) (bool, error) {
	if !c.AdmitsDesks || c.IsOperator || !f.Started() {
		return false, nil
	}
	return c.IsAtDeskOf(ctx, c.Who.District, c.Who.Officer, m, f)
}

// IsOnlyDeskIn reports whether the caller can see nothing of a district's cases, except as a receiving desk.
func (c *Checker) IsOnlyDeskIn(ctx context.Context, district string) (bool, error) {
	if !c.AdmitsDesks {
		return false, nil
	}
	reach, err := c.Reach(ctx, auth.OpCaseShow, district)
	return reach == auth.ReachNothing, err
}

// CheckCase is Check for one case. For opsForReceivingDesks, in a method that admits desks, it also passes if the
// caller's desk took that case in. It does not check whether the case is hidden.
func (c *Checker) CheckCase(ctx context.Context, op auth.Operation, key store.Key) error {
	denial := c.Check(ctx, op, key.District, "")
	if !errors.Is(denial, errs.ErrDenied) {
		return denial // nil, or a failure of the check itself
	}
	if !c.AdmitsDesks || !slices.Contains(opsForReceivingDesks, op) {
		return denial
	}

	// A missing or damaged case gets the same denial as any other, so that the caller cannot learn which exist.
	stored, err := c.Today.Node.Cases.ReadCase(ctx, key)
	if errors.Is(err, store.ErrNotFound) || errors.Is(err, store.ErrCorrupt) {
		return denial
	}
	if err != nil {
		return errmap.Wrap(err)
	}

	tookIn, err := c.TookIn(ctx, stored.Machine, stored.Case)
	if err != nil {
		return err
	}
	if !tookIn {
		return denial
	}
	return nil
}

// OthersInProvince returns the lineages for which the desk of home receives, as far as they answer. It reads no other
// lineage unless that of home names a province.
func (c *Checker) OthersInProvince(ctx context.Context, home string) ([]*configlog.Metadata, error) {
	if others, isKnown := c.provinces[home]; isKnown {
		return others, nil
	}

	ours, err := c.LineageInProvince(ctx, home)
	if err != nil {
		return nil, err
	}
	if ours == nil { // home is unknown, closed or in no province, so its desk receives for nobody
		return nil, nil
	}

	all, err := c.Today.Districts.ReachableMetadata(ctx)
	if err != nil {
		return nil, err
	}
	province := ours.Timeline.Latest().Province()
	// As in ReceiverFor, a desk receives neither for its own lineage nor for one that has left the database.
	others := slices.DeleteFunc(all, func(meta *configlog.Metadata) bool {
		return meta.Province != province || meta.District == ours.District || meta.HasLeft
	})

	if c.provinces == nil {
		c.provinces = map[string][]*configlog.Metadata{}
	}
	c.provinces[home] = others
	return others, nil
}

// LogsInProvince returns the logs of OthersInProvince.
func (c *Checker) LogsInProvince(ctx context.Context, home string) ([]string, error) {
	others, err := c.OthersInProvince(ctx, home)
	if err != nil {
		return nil, err
	}

	var logs []string
	for _, meta := range others {
		logs = append(logs, meta.District)
		logs = append(logs, meta.Continues...)
	}
	return logs, nil
}

// HasAnyRole reports whether an officer has one of a procedure's roles, in a unit that is bound to it.
func HasAnyRole(org *organisation.View, procedureName string, roles []string, officer string) bool {
	for _, role := range roles {
		for _, unit := range org.BoundUnits(procedureName, role) {
			if org.HasRole(officer, unit, role) {
				return true
			}
		}
	}
	return false
}
