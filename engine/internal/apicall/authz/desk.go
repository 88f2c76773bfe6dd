package authz

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/store"
)

// A district's front desk can receive ("take in") applications on behalf of the other districts of its province. Its
// officers have no job in those districts, so Check and Reach give them no permissions there. This file grants them an
// exception for the cases that their desk received. Three conditions must all hold:
//
//   - The API method allows the exception, by setting AdmitsDesks in its scope. Only some methods of package engine do.
//   - The operation is in opsForReceivingDesks.
//   - IsAtDeskOf accepts the officer for that particular case, according to today's configuration.
//
// In such a method, all other cases of the district are hidden from the officer, as if they did not exist.

// opsForReceivingDesks lists the only operations that an officer may perform on a case which their front desk received
// on behalf of another district.
var opsForReceivingDesks = []auth.Operation{auth.OpCaseShow, auth.OpCasePersonal, auth.OpCaseDo}

// LineageInProvince returns a district's current configuration, provided that the district belongs to a province. Only
// districts in a province can receive applications for each other.
//
// If the district was merged into another, the result is its successor's configuration. The result is nil if the
// district is unknown, has no province, or was relocated to another database.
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

	configLog, err := c.Today.Districts.ConfigLog(ctx, lineage)
	if err != nil {
		return nil, err
	}
	if configLog.HasLeft() { // relocated to another database, so no cases can be received by it or for it
		return nil, nil
	}
	return configLog, nil
}

// ReceiverFor checks whether the front desk of the first given district may receive applications for the second. They
// must be different districts of the same province. A district that was merged counts as its successor.
//
// ReceiverFor returns the current configuration of the desk's district if the check passes, and nil otherwise.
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

	// If both now belong to one district, the officer's ordinary permissions apply, and no exception is needed.
	isSameLineage := ours.District == theirs.District
	isSameProvince := ours.Timeline.Latest().Province() == theirs.Timeline.Latest().Province()
	if isSameLineage || !isSameProvince {
		return nil, nil
	}
	return ours, nil
}

// IsAtDeskOf reports whether an officer works at the front desk that received a case for another district. If the case
// is not opened yet, it reports whether the officer's desk may receive it. The home parameter is the officer's own
// district.
func (c *Checker) IsAtDeskOf(
	ctx context.Context, home, officer string, machine *procedure.Machine, file *casefile.Case,
) (bool, error) {
	takenInBy, _ := file.TakenInBy()
	switch {
	case machine.Confidential: // a confidential case can be received only in its own district
		return false, nil
	// this procedure accepts applications only in the case's own district
	case !file.Started() && !machine.IsReceivedAnywhere():
		return false, nil
	case file.Started() && takenInBy == "": // the case was received in its own district
		return false, nil
	}

	ours, err := c.ReceiverFor(ctx, home, file.District)
	if err != nil {
		return false, err
	}
	if ours == nil {
		return false, nil
	}

	// After a merger, a desk also inherits the cases that its predecessors received.
	org := ours.Timeline.Latest()
	isOurIntake := takenInBy == ours.District || slices.Contains(org.Continues(), takenInBy)
	if file.Started() && !isOurIntake {
		return false, nil
	}
	return HasAnyRole(org, machine.Name, machine.Open.By, officer), nil
}

// TookIn reports whether the caller works at the front desk that received the given case for another district. An
// applicant may apply at a desk outside the district that handles the case, and that desk then gets limited access to
// the case.
//
// TookIn returns false unless the current API method allows such access (c.AdmitsDesks).
func (c *Checker) TookIn(ctx context.Context, m *procedure.Machine, f *casefile.Case) (bool, error) {
	if !c.AdmitsDesks || c.IsOperator || !f.Started() {
		return false, nil
	}
	return c.IsAtDeskOf(ctx, c.Who.District, c.Who.Officer, m, f)
}

// IsOnlyDeskIn reports whether the caller has only a front desk's limited access to a district. A desk may receive
// applications for another district, and may then see those cases but no others there.
//
// It returns false if the caller has ordinary access to the district's cases. It also returns false if c.AdmitsDesks is
// unset, which means that the current API method gives desks no such access.
func (c *Checker) IsOnlyDeskIn(ctx context.Context, district string) (bool, error) {
	if !c.AdmitsDesks {
		return false, nil
	}
	reach, err := c.Reach(ctx, auth.OpCaseShow, district)
	return reach == auth.ReachNothing, err
}

// CheckCase returns ErrDenied unless the caller may perform op on the case with the given key. It does not check
// whether the case is hidden; use [Checker.Hides] for that.
//
// Unlike [Checker.Check], it also accepts an officer of another district whose front desk received the case. That
// exception applies only to opsForReceivingDesks, and only if c.AdmitsDesks is set.
func (c *Checker) CheckCase(ctx context.Context, op auth.Operation, key store.Key) error {
	denial := c.Check(ctx, op, key.District, "")
	if !errors.Is(denial, errs.ErrDenied) {
		return denial // nil, or a failure of the check itself
	}
	if !c.AdmitsDesks || !slices.Contains(opsForReceivingDesks, op) {
		return denial
	}

	// Return the same denial for a missing or corrupt case, so that the caller cannot learn which cases exist.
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

// OthersInProvince returns the other districts in the same province as the given district. A front desk may receive
// applications for any of them.
//
// It omits districts that are unreachable or have been merged into another. It returns nil if the given district has no
// province.
func (c *Checker) OthersInProvince(ctx context.Context, home string) ([]*configlog.Metadata, error) {
	if others, isKnown := c.provinces[home]; isKnown {
		return others, nil
	}

	ours, err := c.LineageInProvince(ctx, home)
	if err != nil {
		return nil, err
	}
	if ours == nil { // home is unknown, relocated or in no province
		return nil, nil
	}

	all, err := c.Today.Districts.ReachableMetadata(ctx)
	if err != nil {
		return nil, err
	}
	province := ours.Timeline.Latest().Province()
	// As in ReceiverFor, exclude home itself and any district that was relocated to another database.
	others := slices.DeleteFunc(all, func(meta *configlog.Metadata) bool {
		return meta.Province != province || meta.District == ours.District || meta.HasLeft
	})

	if c.provinces == nil {
		c.provinces = map[string][]*configlog.Metadata{}
	}
	c.provinces[home] = others
	return others, nil
}

// LogsInProvince returns the ids of the other districts in the same province as the given district. A front desk may
// receive applications for those districts, so they must be searched to find the desk's cases. The result includes
// former districts that were merged into them, because those still store their old cases.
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

// HasAnyRole reports whether an officer can act in any of the given roles of a procedure. A district assigns each role
// of a procedure to certain units, and the officer must hold the role in one of those units.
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
