package engine

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/match"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/procedure"
)

// Scope limits where a name is looked up, besides the client's district. An empty field does not
// limit it.
type Scope struct {
	// Procedure is the procedure of a state.
	Procedure string
	// Case is the ref of the case of a move or finding. Units and officers are those of its district.
	Case string
	// Officer is someone whose district is asked for.
	Officer string
	// Actor is the officer for whom [Engine.Operator] acts, by id or name, or "district:id".
	// Confidential cases that this officer may not read are not found. Other clients ignore Actor.
	Actor string
}

// Resolve returns the id of the thing that someone typed: its id, title or name, with or without
// diacritics, in upper or lower case. Things that exist now take precedence over former ones. A
// case is typed as a ref, or as the end of its number. An unknown name gives an ErrNotFound that suggests the nearest names;
// an ambiguous one gives an ErrInvalid that lists the matches.
//
// If no district is typed, Resolve returns the one that is implied: that of in.Case, that of
// in.Officer, or the one that a method of the client would take.
func (c *Client) Resolve(ctx context.Context, noun errs.Noun, in Scope, typed string) (string, error) {
	ctx, q, err := c.beginRegisterQuery(ctx)
	if err != nil {
		return "", err
	}
	q.isResolving = true
	q.ActAs(in.Actor)
	switch typed = strings.TrimSpace(typed); {
	case noun == errs.NounDistrict:
		if err := q.Check(ctx, auth.OpDistrictList, "", ""); err != nil {
			return "", err
		}
		if typed == "" {
			return q.impliedDistrict(ctx, in)
		}
		return q.resolveDistrict(ctx, typed)
	case noun == errs.NounCase:
		found, err := q.findCase(ctx, typed, auth.OpCaseShow)
		if err != nil {
			return "", err
		}
		return found.id(), nil
	case noun == errs.NounMove || noun == errs.NounFinding:
		return q.resolveInCase(ctx, noun, in.Case, typed)
	case !slices.Contains([]errs.Noun{errs.NounUnit, errs.NounOfficer, errs.NounProcedure, errs.NounState}, noun):
		return "", errs.New(ErrInvalid, "cannot resolve a «%s»", string(noun))
	}
	district := cmp.Or(c.district, c.who.District)
	if in.Case != "" {
		district, err = q.impliedDistrict(ctx, in)
	}
	if err != nil {
		return "", err
	}
	if err := q.Check(ctx, auth.OpDistrictShow, district, ""); err != nil {
		return "", err
	}
	return q.resolve(ctx, noun, district, in.Procedure, typed)
}

func (c *call) impliedDistrict(ctx context.Context, in Scope) (district string, err error) {
	switch {
	case in.Case != "":
		var found foundCase
		found, err = c.findCase(ctx, in.Case, auth.OpCaseShow)
		district = found.District
	case in.Officer != "":
		district, _, err = c.resolveOfficer(ctx, in.Officer)
	default:
		district, err = c.OneDistrict(ctx)
	}
	return district, err
}

// resolveDistrict resolves a district. People use today's names for the past, too.
func (c *call) resolveDistrict(ctx context.Context, typed string) (string, error) {
	e := c.today()
	names, err := e.node.Directory.Names(ctx)
	if err != nil || slices.Contains(names, typed) {
		return typed, errmap.Wrap(err)
	}
	logs, err := e.node.Districts.Logs(ctx)
	missing, err := directory.Missing(err)
	if err != nil {
		return "", errmap.Wrap(err)
	}
	var all match.Candidates
	for _, name := range missing {
		all.Add(name, false, e.districts.LastTitle(name))
	}
	outlines, err := e.districts.Outlines(ctx, logs)
	if err != nil {
		return "", err
	}
	title := c.client.engine.districts.TitleLookup(ctx, len(outlines))
	for _, o := range outlines {
		all.Add(o.District, o.ContinuedBy != "", title(o.District))
	}
	plans, err := e.districts.Items(ctx, kv.Plan, "")
	if _, err := directory.Missing(err); err != nil {
		return "", errmap.Wrap(err)
	}
	for _, n := range plans { // the command that names a planned district may be the one that creates it
		all.Add(n.District, false, i18n.Text{})
	}
	return all.Find(errs.NounDistrict, typed)
}

// resolveInCase resolves a move or a finding.
func (c *call) resolveInCase(ctx context.Context, noun errs.Noun, ref, typed string) (_ string, err error) {
	if c.now, err = c.Now(ctx); err != nil {
		return "", err
	}
	d, err := c.findAndRead(ctx, ref, auth.OpCaseShow)
	if err != nil {
		return "", err
	}
	if noun == errs.NounMove {
		return moveCandidates(d).Find(noun, typed)
	}
	return findingCandidates(d).Find(noun, typed)
}

// resolve resolves a unit, officer, procedure or state in a district or, for "", in all districts that the caller may
// see.
func (c *call) resolve(ctx context.Context, noun errs.Noun, district, procedure, typed string) (string, error) {
	if isID, err := c.isID(ctx, noun, district, typed); err != nil || isID {
		return typed, err
	}
	logs, err := c.logsInScope(ctx, c.Engine, district)
	if err != nil {
		return "", err
	}
	logs, err = c.allowed(ctx, auth.OpDistrictShow, logs)
	if err != nil {
		return "", err
	}
	var all match.Candidates
	isStaff := noun == errs.NounUnit || noun == errs.NounOfficer
	for _, log := range logs {
		if isStaff {
			err = c.addStaff(ctx, &all, noun, log)
		} else if district != "" {
			err = c.addInForce(ctx, &all, noun, log, procedure)
		}
		if err != nil {
			return "", err
		}
	}
	if id, err := all.Find(noun, typed); !errors.Is(err, ErrNotFound) {
		return id, err
	}
	if isStaff {
		err = c.addListed(ctx, &all, noun, logs)
	} else {
		err = c.addPublished(ctx, &all, noun, procedure)
	}
	if err != nil {
		return "", err
	}
	return all.Find(noun, typed)
}

// isID reports whether a text must be taken as an id. That is the usual case, and cheap to see.
func (c *call) isID(ctx context.Context, noun errs.Noun, district, typed string) (bool, error) {
	if noun == errs.NounProcedure {
		stored, _ := procedure.SplitOpinion(typed)
		if versions, err := c.node.Machines.Versions(ctx, stored); err != nil || len(versions) > 0 {
			return true, errmap.Wrap(err)
		}
	}
	if district == "" {
		return false, nil
	}
	state, err := c.districts.Register(ctx, district)
	if errors.Is(err, ErrNotFound) { // if its file is only planned, its ids are not known yet
		dates, err := c.districts.PlannedDates(ctx, district)
		return len(dates) > 0, err
	}
	if err != nil {
		return false, err
	}
	org := state.Timeline.Latest()
	return noun == errs.NounUnit && org.Unit(typed) != nil || noun == errs.NounOfficer && org.IsServing(typed), nil
}

// resolveOfficer resolves an officer of the client's district, or finds the district that has the officer. An id
// identifies a person only within a district, so a name that matches in several districts gives an ErrInvalid that
// lists them.
func (c *call) resolveOfficer(ctx context.Context, typed string) (district, officer string, err error) {
	if district = cmp.Or(c.client.district, c.client.who.District); district != "" {
		if err := c.Check(ctx, auth.OpDistrictShow, district, ""); err != nil {
			return "", "", err
		}
		officer, err = c.resolve(ctx, errs.NounOfficer, district, "", typed)
		return district, officer, err
	}
	districts, err := c.districts.Lineages(ctx)
	if err != nil {
		return "", "", err
	}
	var matches match.Candidates // districts, each named after its matching officer
	for _, candidate := range districts {
		id, err := c.resolve(ctx, errs.NounOfficer, candidate, "", typed)
		if errors.Is(err, ErrNotFound) {
			continue
		}
		if err != nil {
			return "", "", err
		}
		names, err := c.districts.DisplayNames(ctx, candidate)
		if err != nil {
			return "", "", err
		}
		district, officer = candidate, id
		matches.Add(candidate, false, i18n.T("%s, %s", names.Officer(id), names.District))
	}
	switch len(matches) {
	case 0: // for the error with suggestions
		_, err := c.resolve(ctx, errs.NounOfficer, "", "", typed)
		return "", "", cmp.Or(err, match.Candidates{}.Unknown(errs.NounOfficer, typed))
	case 1:
		return district, officer, nil
	}
	return "", "", &Error{
		Kind: ErrInvalid, Message: i18n.T("«%s» matches several people: %s", typed, matches.List(match.MaxSuggestions)),
		Hint: i18n.T("name the district"), Noun: errs.NounDistrict,
	}
}

// OfficerFor is resolveOfficer for an officer on whose work the caller may perform op.
func (c *call) OfficerFor(ctx context.Context, op auth.Operation, typed string) (district, officer string, err error) {
	if err := c.Check(ctx, op, cmp.Or(c.client.district, c.client.who.District), ""); err != nil { // before any name is revealed
		return "", "", err
	}
	if district, officer, err = c.resolveOfficer(ctx, typed); err != nil {
		return "", "", err
	}
	return district, officer, c.Check(ctx, op, district, officer)
}

// ResolveFilters replaces the filters of a list or report with their ids. Empty ones stay empty.
func (c *call) ResolveFilters(ctx context.Context, district string, procedure, state, unit, officer *string) error {
	ofProcedure := ""
	for _, f := range []struct {
		noun  errs.Noun
		typed *string
	}{{errs.NounProcedure, procedure}, {errs.NounState, state}, {errs.NounUnit, unit}, {errs.NounOfficer, officer}} {
		if *f.typed == "" {
			continue
		}
		id, err := c.resolve(ctx, f.noun, district, ofProcedure, strings.TrimSpace(*f.typed))
		if err != nil {
			return errmap.AsInvalid(err)
		}
		*f.typed = id
		ofProcedure = *procedure
	}
	return nil
}

// findOfficer implements [districts.Above].Officer.
func (e *Engine) findOfficer(ctx context.Context, district, typed string) (string, error) {
	return e.Operator().Within(district).Resolve(ctx, errs.NounOfficer, Scope{}, typed)
}
