package httpapi

import (
	"cmp"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/access"
)

// authorise asks whether the caller has the right that the operation needs, in a district and
// about an officer; "" is who asks.
func (c *call) authorise(district, officer string) error {
	return c.Access.Authorise(c.ctx(), c.caller, c.right, access.Target{District: district, Officer: officer})
}

// authoriseDistrict is the district that somebody asks about, their own if they name none.
func (c *call) authoriseDistrict(district string) (string, error) {
	district = cmp.Or(district, c.caller.District)
	return district, c.authorise(district, "")
}

// authoriseOfficer is whose work somebody asks about.
func (c *call) authoriseOfficer(district, officer string) (inDistrict, ofOfficer string, err error) {
	inDistrict, ofOfficer = cmp.Or(district, c.caller.District), cmp.Or(officer, c.caller.Officer)
	return inDistrict, ofOfficer, c.authorise(inDistrict, ofOfficer)
}

// authorisePersonal refuses whoever may not see the personal values of a case.
func (c *call) authorisePersonal(district, id string) error {
	reader, err := c.readerID(district, id)
	if err == nil && reader != "" {
		return newProblem(codeDenied, c.lang)
	}
	return err
}

// actor is the caller as a district knows people: their id, if it is of their ward.
// Elsewhere that id is somebody else's, and they are a stranger.
func (c *call) actor(district string) string {
	ctx, home := c.ctx(), c.caller.District
	if org, err := c.engine.Organisation(ctx, home); err == nil {
		home = cmp.Or(org.ContinuedBy(), home)
	}
	if logs, err := c.engine.Logs(ctx, home); err == nil && slices.Contains(logs, district) {
		return c.caller.Officer
	}
	return c.caller.District + ":" + c.caller.Officer
}

// readerID is who reads a case, as package view knows them: "", from whom nothing is hidden,
// or a stranger.
func (c *call) readerID(district, id string) (string, error) {
	personal, err := c.Access.CanReadPersonal(c.ctx(), c.caller, district, id)
	if personal {
		recordOf(c.r).readPersonal = true
	}
	if personal || err != nil {
		return "", err
	}
	return c.caller.District + ":" + c.caller.Officer, nil
}

// findCase is the district and the id of the case that an address names. One that the caller
// may not see is not there for them, either.
func (c *call) findCase(ref string) (district, id string, err error) {
	district, id, err = c.lookUpCase(ref)
	if err == nil {
		err = c.authorise(district, "")
	}
	if errors.Is(err, engine.ErrNotFound) || errors.Is(err, access.ErrDenied) {
		p := newProblem(codeNotFound, c.lang)
		p.Place = "path.case"
		return "", "", p
	}
	if err == nil {
		recordOf(c.r).caseID = id
	}
	return district, id, err
}

// lookUpCase finds a case by its number, its id or the code that an official system gave it,
// first where the caller works.
func (c *call) lookUpCase(ref string) (district, id string, err error) {
	ctx := c.ctx()
	for _, scope := range []string{c.caller.District, ""} {
		if district, id, err = c.ResolveNumber(ctx, scope, ref); !errors.Is(err, engine.ErrNotFound) {
			return district, id, err
		}
	}
	district, err = c.DistrictOf(ctx, c.caller.District, ref)
	return district, ref, err
}
