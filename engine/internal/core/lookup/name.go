package lookup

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
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// Resolve resolves a unit, officer, procedure or state in a district or, for "", in all districts that the caller may
// see.
func (f *Finder) Resolve(ctx context.Context, noun errs.Noun, district, procedure, typed string) (string, error) {
	if isID, err := f.isID(ctx, noun, district, typed); err != nil || isID {
		return typed, err
	}
	logs, err := f.LogsInScope(ctx, f.Source, district)
	if err != nil {
		return "", err
	}
	logs, err = f.rights.Allowed(ctx, auth.OpDistrictShow, logs)
	if err != nil {
		return "", err
	}
	var all match.Candidates
	isStaff := noun == errs.NounUnit || noun == errs.NounOfficer
	for _, log := range logs {
		if isStaff {
			err = f.addStaff(ctx, &all, noun, log)
		} else if district != "" {
			err = f.addInForce(ctx, &all, noun, log, procedure)
		}
		if err != nil {
			return "", err
		}
	}
	if id, err := all.Find(noun, typed); !errors.Is(err, errs.ErrNotFound) {
		return id, err
	}
	if isStaff {
		err = f.addListed(ctx, &all, noun, logs)
	} else {
		err = f.addPublished(ctx, &all, noun, procedure)
	}
	if err != nil {
		return "", err
	}
	return all.Find(noun, typed)
}

// Officer is [Finder.Resolve] for an officer.
func (f *Finder) Officer(ctx context.Context, district, typed string) (string, error) {
	return f.Resolve(ctx, errs.NounOfficer, district, "", typed)
}

// isID reports whether a text must be taken as an id. That is the usual case, and cheap to see.
func (f *Finder) isID(ctx context.Context, noun errs.Noun, district, typed string) (bool, error) {
	if noun == errs.NounProcedure {
		stored, _ := procedure.SplitOpinion(typed)
		if versions, err := f.Node.Machines.Versions(ctx, stored); err != nil || len(versions) > 0 {
			return true, errmap.Wrap(err)
		}
	}
	if district == "" {
		return false, nil
	}
	state, err := f.Districts.Register(ctx, district)
	if errors.Is(err, errs.ErrNotFound) { // if its file is only planned, its ids are not known yet
		dates, err := f.Districts.PlannedDates(ctx, district)
		return len(dates) > 0, err
	}
	if err != nil {
		return false, err
	}
	org := state.Timeline.Latest()
	return noun == errs.NounUnit && org.Unit(typed) != nil || noun == errs.NounOfficer && org.IsServing(typed), nil
}

// ResolveDistrict resolves a district. People use today's names for the past, too.
func (f *Finder) ResolveDistrict(ctx context.Context, typed string) (string, error) {
	from := f.ForLookup()
	names, err := from.Node.Directory.Names(ctx)
	if err != nil || slices.Contains(names, typed) {
		return typed, errmap.Wrap(err)
	}
	logs, err := from.Node.Districts.Logs(ctx)
	missing, err := directory.Missing(err)
	if err != nil {
		return "", errmap.Wrap(err)
	}
	var all match.Candidates
	for _, name := range missing {
		all.Add(name, false, from.Districts.LastTitle(name))
	}
	metadata, err := from.Districts.ListMetadata(ctx, logs)
	if err != nil {
		return "", err
	}
	title := f.Today.Districts.TitleLookup(ctx, len(metadata))
	for _, meta := range metadata {
		all.Add(meta.District, meta.ContinuedBy != "", title(meta.District))
	}
	plans, err := from.Districts.Items(ctx, kv.Plan, "")
	if _, err := directory.Missing(err); err != nil {
		return "", errmap.Wrap(err)
	}
	for _, n := range plans { // the command that names a planned district may be the one that creates it
		all.Add(n.District, false, i18n.Text{})
	}
	return all.Find(errs.NounDistrict, typed)
}

// ResolveOfficer resolves an officer of the request's district, or finds the district that has the officer. An id
// identifies a person only within a district, so a name that matches in several districts gives an ErrInvalid that
// lists them.
func (f *Finder) ResolveOfficer(ctx context.Context, typed string) (district, officer string, err error) {
	if district = cmp.Or(f.Within, f.Who.District); district != "" {
		if err := f.rights.Check(ctx, auth.OpDistrictShow, district, ""); err != nil {
			return "", "", err
		}
		officer, err = f.Resolve(ctx, errs.NounOfficer, district, "", typed)
		return district, officer, err
	}
	districts, err := f.Districts.Lineages(ctx)
	if err != nil {
		return "", "", err
	}
	var matches match.Candidates // districts, each named after its matching officer
	for _, candidate := range districts {
		id, err := f.Resolve(ctx, errs.NounOfficer, candidate, "", typed)
		if errors.Is(err, errs.ErrNotFound) {
			continue
		}
		if err != nil {
			return "", "", err
		}
		names, err := f.Districts.DisplayNames(ctx, candidate)
		if err != nil {
			return "", "", err
		}
		district, officer = candidate, id
		matches.Add(candidate, false, i18n.T("%s, %s", names.Officer(id), names.District))
	}
	switch len(matches) {
	case 0: // for the error with suggestions
		_, err := f.Resolve(ctx, errs.NounOfficer, "", "", typed)
		return "", "", cmp.Or(err, match.Candidates{}.Unknown(errs.NounOfficer, typed))
	case 1:
		return district, officer, nil
	}
	return "", "", &errs.Error{
		Kind: errs.ErrInvalid, Message: i18n.T("«%s» matches several people: %s", typed, matches.List(match.MaxSuggestions)),
		Hint: i18n.T("name the district"), Noun: errs.NounDistrict,
	}
}

// OfficerFor is ResolveOfficer for an officer on whose work the caller may perform op.
func (f *Finder) OfficerFor(ctx context.Context, op auth.Operation, typed string) (district, officer string, err error) {
	if err := f.rights.Check(ctx, op, cmp.Or(f.Within, f.Who.District), ""); err != nil { // before any name is revealed
		return "", "", err
	}
	if district, officer, err = f.ResolveOfficer(ctx, typed); err != nil {
		return "", "", err
	}
	return district, officer, f.rights.Check(ctx, op, district, officer)
}

// ResolveFilters replaces the filters of a list or report with their ids. Empty ones stay empty.
func (f *Finder) ResolveFilters(ctx context.Context, district string, procedure, state, unit, officer *string) error {
	ofProcedure := ""
	for _, filter := range []struct {
		noun  errs.Noun
		typed *string
	}{{errs.NounProcedure, procedure}, {errs.NounState, state}, {errs.NounUnit, unit}, {errs.NounOfficer, officer}} {
		if *filter.typed == "" {
			continue
		}
		id, err := f.Resolve(ctx, filter.noun, district, ofProcedure, strings.TrimSpace(*filter.typed))
		if err != nil {
			return errmap.AsInvalid(err)
		}
		*filter.typed = id
		ofProcedure = *procedure
	}
	return nil
}

// addStaff adds the current and former units or officers of a district.
func (f *Finder) addStaff(ctx context.Context, all *match.Candidates, noun errs.Noun, district string) error {
	reg, err := f.Districts.Register(ctx, district)
	if err != nil {
		return err
	}
	people, err := f.Districts.DisplayNames(ctx, district)
	if err != nil {
		return err
	}
	add := func(u *organisation.Unit, gone bool) {
		if noun == errs.NounUnit {
			all.Add(u.ID, gone, u.Title)
			return
		}
		for _, o := range append([]organisation.Officer{{ID: u.Head}}, u.Officers...) {
			if o.ID != "" {
				p := people.Officers[o.ID]
				all.Add(o.ID, gone, i18n.Verbatim(p.Name), p.Login)
			}
		}
	}
	for _, u := range reg.Timeline.Latest().Units() {
		add(&u, false)
	}
	changes, err := f.Districts.RegisterChanges(ctx, district)
	for _, ch := range changes {
		if ch.Kind != string(organisation.UnitFact) || ch.Before == "" {
			continue
		}
		u, err := organisation.ParseBody[organisation.Unit](ch.Before)
		if err != nil {
			return errmap.Wrap(err)
		}
		u.ID = ch.Key
		add(&u, true)
	}
	return err
}

// addInForce adds the procedures that a district runs, or their states.
func (f *Finder) addInForce(ctx context.Context, all *match.Candidates, noun errs.Noun, district, procedureName string) error {
	state, err := f.Node.Registers.Refresh(ctx, district)
	if err != nil {
		return errmap.NotFound(err, errmap.NoDistrict(district))
	}
	org := state.Timeline.Latest()
	for _, name := range org.Procedures() {
		if procedureName != "" && procedureName != name {
			continue
		}
		m, err := f.Node.Machines.Find(ctx, name, org.Version(name))
		if err != nil {
			return errmap.Wrap(err)
		}
		all.AddProcedure(noun, m.Machine, false)
	}
	return nil
}

// addPublished adds all published procedures or their states, in all versions, because
// cases may still run under them.
func (f *Finder) addPublished(ctx context.Context, all *match.Candidates, noun errs.Noun, procedureName string) error {
	published, err := f.Node.Machines.List(ctx)
	if err != nil {
		return errmap.Wrap(err)
	}
	for i, p := range published {
		if procedureName != "" && procedureName != p.Name {
			continue
		}
		gone := i+1 < len(published) && published[i+1].Name == p.Name
		if noun == errs.NounProcedure {
			all.Add(p.Name, gone, p.Title)
			continue
		}
		m, err := f.Node.Machines.Get(ctx, p.RulesHash)
		if err != nil {
			return errmap.Wrap(err)
		}
		all.AddProcedure(noun, m, gone)
	}
	return nil
}

// addListed adds the units or officers that the lists of official systems name.
func (f *Finder) addListed(ctx context.Context, all *match.Candidates, noun errs.Noun, logs []string) error {
	externalCases, err := f.visibleExternalCases(ctx, func() ([]string, error) { return logs, nil })
	for i := range externalCases {
		holder := externalCases[i].Summary().Holder
		switch {
		case holder == nil:
		case noun == errs.NounUnit && holder.Unit != "":
			all.Add(holder.Unit, false, i18n.Text{})
		case noun == errs.NounOfficer && holder.Officer != nil:
			all.Add(*holder.Officer, false, i18n.Text{})
		}
	}
	return err
}
