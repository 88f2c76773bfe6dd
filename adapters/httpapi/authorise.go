package httpapi

import (
	"cmp"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/access"
)

// authorise returns an error unless the caller has the operation's right in a district,
// with regard to an officer. An empty district means all districts; an empty officer
// means the caller.
func (c *call) authorise(district, officer string) error {
	return c.Access.Authorise(c.ctx(), c.caller, c.right, access.Target{District: district, Officer: officer})
}

// authoriseDistrict checks the caller's right in a district, their own by default, and
// returns that district.
func (c *call) authoriseDistrict(district string) (string, error) {
	district = cmp.Or(district, c.caller.District)
	return district, c.authorise(district, "")
}

// authoriseOfficer checks the caller's right to see an officer's work. District and
// officer default to the caller's and are returned.
func (c *call) authoriseOfficer(district, officer string) (inDistrict, ofOfficer string, err error) {
	inDistrict, ofOfficer = cmp.Or(district, c.caller.District), cmp.Or(officer, c.caller.Officer)
	return inDistrict, ofOfficer, c.authorise(inDistrict, ofOfficer)
}

// authorisePersonal returns an error unless the caller may see the personal values of a
// case.
func (c *call) authorisePersonal(district, id string) error {
	reader, err := c.readerID(district, id)
	if err == nil && reader != "" {
		return newProblem(codeDenied, c.lang)
	}
	return err
}

// actor returns the id under which the caller acts in a district. Outside their own ward
// the plain officer id could name someone else, so it is qualified with their district.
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

// readerID returns the reader to pass to package view for a case: "", which hides
// nothing, if the caller may see its personal values, and otherwise an id that matches
// no officer.
func (c *call) readerID(district, id string) (string, error) {
	personal, err := c.Access.CanReadPersonal(c.ctx(), c.caller, district, id)
	if personal {
		stateOf(c.r).readPersonal = true
	}
	if personal || err != nil {
		return "", err
	}
	return c.caller.District + ":" + c.caller.Officer, nil
}

// findCase resolves a reference to a case and checks the caller's right. A case that
// they may not see is reported as not found, so that its existence is not revealed.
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
		stateOf(c.r).caseID = id
	}
	return district, id, err
}

// lookUpCase resolves a case number, a case id or the code of a watched dossier. It
// tries the caller's district first.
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
