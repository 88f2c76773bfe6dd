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

// Resolve returns the id of the unit, officer, procedure or state that somebody has typed. It looks for staff in a
// district or, for "", in all districts that the caller may see. A procedure or state may be of any published version.
// procedure, unless it is "", limits the states to its own.
func (f *Finder) Resolve(ctx context.Context, noun errs.Noun, district, procedure, typed string) (string, error) {
	isID, err := f.isID(ctx, noun, district, typed)
	if err != nil {
		return "", err
	}
	if isID {
		return typed, nil
	}

	logs, err := f.LogsInScope(ctx, f.Source, district)
	if err != nil {
		return "", err
	}
	logs, err = f.rights.Allowed(ctx, auth.OpDistrictShow, logs)
	if err != nil {
		return "", err
	}

	// First try what the registers have, so that a name means what is in force there. Without a named district that
	// would compile the procedures of every district, so procedures and states are then left to addPublished below.
	var candidates match.Candidates
	isStaff := noun == errs.NounUnit || noun == errs.NounOfficer
	for _, log := range logs {
		if isStaff {
			err = f.addStaff(ctx, &candidates, noun, log)
		} else if district != "" {
			err = f.addInForce(ctx, &candidates, noun, log, procedure)
		}
		if err != nil {
			return "", err
		}
	}

	// A name that is ambiguous here is reported as such. Only one that fits nothing is searched further, or the title of
	// a state, which may be its id in the version that older cases have.
	inForce, inForceErr := candidates.Find(noun, typed)
	fitsNothing := errors.Is(inForceErr, errs.ErrNotFound)
	mayBeFormerID := noun == errs.NounState && procedure != "" && inForce != typed
	if isStaff || (!fitsNothing && !mayBeFormerID) {
		return inForce, inForceErr
	}

	// The published versions cost more to read, and could make a name ambiguous that the registers settle.
	if err := f.addPublished(ctx, &candidates, noun, procedure); err != nil {
		return "", err
	}
	isTyped := func(candidate match.Candidate) bool { return candidate.ID == typed }
	switch {
	case fitsNothing:
		return candidates.Find(noun, typed)
	case slices.ContainsFunc(candidates, isTyped):
		return typed, nil
	default:
		return inForce, inForceErr
	}
}

// Officer is [Finder.Resolve] for an officer.
func (f *Finder) Officer(ctx context.Context, district, typed string) (string, error) {
	return f.Resolve(ctx, errs.NounOfficer, district, "", typed)
}

// isID reports whether a text must be taken as an id. That is the usual case, and cheap to see.
func (f *Finder) isID(ctx context.Context, noun errs.Noun, district, typed string) (bool, error) {
	// Procedures are published for the whole store, so their ids can be checked without a district.
	if noun == errs.NounProcedure {
		published, _ := procedure.SplitRequest(typed) // an opinion is stored within the procedure that asks for it
		versions, err := f.Node.Machines.Versions(ctx, published)
		if err != nil {
			return false, errmap.Wrap(err)
		}
		if len(versions) > 0 {
			return true, nil
		}
	}
	if district == "" { // there is no one register to ask, so Resolve must search
		return false, nil
	}

	reg, err := f.Districts.ConfigLog(ctx, district)
	if errors.Is(err, errs.ErrNotFound) {
		// If the district's file is only planned, its ids are not known yet, so any text may be one. The search in
		// Resolve would fail, because it needs the district's register.
		dates, err := f.Districts.PlannedDates(ctx, district)
		if err != nil {
			return false, err
		}
		return len(dates) > 0, nil
	}
	if err != nil {
		return false, err
	}

	org := reg.Timeline.Latest()
	switch noun {
	case errs.NounUnit:
		return org.Unit(typed) != nil, nil
	case errs.NounOfficer: // the id of an officer who has left is found by the search in Resolve
		return org.IsServing(typed), nil
	default: // a state, or a procedure that is not published, is left to the search in Resolve
		return false, nil
	}
}

// ResolveDistrict resolves a district. People use today's names for the past, too.
func (f *Finder) ResolveDistrict(ctx context.Context, typed string) (string, error) {
	ids, err := f.ForLookup().Node.Directory.Names(ctx)
	if err != nil {
		return "", errmap.Wrap(err)
	}
	if slices.Contains(ids, typed) {
		return typed, nil
	}

	candidates, err := f.districtCandidates(ctx)
	if err != nil {
		return "", err
	}
	return candidates.Find(errs.NounDistrict, typed)
}

// districtCandidates returns all districts, including those that do not answer, under their last known titles, and
// those that are only planned, without a title.
func (f *Finder) districtCandidates(ctx context.Context) (match.Candidates, error) {
	source := f.ForLookup()
	logs, err := source.Node.Districts.Logs(ctx)
	missing, err := directory.Missing(err)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	var candidates match.Candidates
	for _, name := range missing {
		candidates.Add(name, false, source.Districts.LastTitle(name))
	}

	metadata, err := source.Districts.ListMetadata(ctx, logs)
	if err != nil {
		return nil, err
	}
	titleOf := f.Today.Districts.TitleLookup(ctx, len(metadata))
	for _, meta := range metadata {
		isFormer := meta.ContinuedBy != "" // after a merger, a title that two districts share means the current one
		candidates.Add(meta.District, isFormer, titleOf(meta.District))
	}

	// The command that names a planned district may be the one that creates it. A district that does not answer is
	// tolerated, as above, so that the others can still be named.
	plans, err := source.Districts.Items(ctx, kv.Plan, "")
	if _, err := directory.Missing(err); err != nil {
		return nil, errmap.Wrap(err)
	}
	for _, plan := range plans {
		candidates.Add(plan.District, false, i18n.Text{})
	}
	return candidates, nil
}

// ResolveOfficer resolves an officer of the scope's district, or finds the district that has the officer. An id
// identifies a person only within a district, so a name that matches in several districts gives an ErrInvalid that
// lists them.
func (f *Finder) ResolveOfficer(ctx context.Context, typed string) (district, officer string, err error) {
	district = cmp.Or(f.Within, f.Who.District)
	if district == "" { // only the operator has no district of their own
		return f.officerInAnyDistrict(ctx, typed)
	}

	if err := f.rights.Check(ctx, auth.OpDistrictShow, district, ""); err != nil {
		return "", "", err
	}
	officer, err = f.Officer(ctx, district, typed)
	return district, officer, err
}

// officerInAnyDistrict is ResolveOfficer for a scope that has no district.
func (f *Finder) officerInAnyDistrict(ctx context.Context, typed string) (district, officer string, err error) {
	lineages, err := f.Districts.Lineages(ctx)
	if err != nil {
		return "", "", err
	}

	var matches match.Candidates // districts, each named after its matching officer
	for _, lineage := range lineages {
		id, err := f.Officer(ctx, lineage, typed)
		if errors.Is(err, errs.ErrNotFound) {
			continue
		}
		if err != nil {
			return "", "", err
		}

		names, err := f.Districts.DisplayNames(ctx, lineage)
		if err != nil {
			return "", "", err
		}
		district = lineage
		officer = id
		matches.Add(lineage, false, i18n.T("%s, %s", names.Officer(id), names.District))
	}

	switch len(matches) {
	case 0:
		// Ask once more across all districts, for an error that suggests similar names. If that finds somebody, as
		// it may after a concurrent change, their district is not known, so the name still counts as unknown.
		_, err := f.Officer(ctx, "", typed)
		return "", "", cmp.Or(err, match.Candidates{}.Unknown(errs.NounOfficer, typed))
	case 1:
		return district, officer, nil
	default:
		return "", "", &errs.Error{
			Kind:    errs.ErrInvalid,
			Message: i18n.T("«%s» matches several people: %s", typed, matches.List(match.MaxSuggestions)),
			Hint:    i18n.T("name the district"),
			Noun:    errs.NounDistrict,
		}
	}
}

// OfficerFor is ResolveOfficer for an officer on whose work the caller may perform op.
func (f *Finder) OfficerFor(
	ctx context.Context, op auth.Operation, typed string,
) (district, officer string, err error) {
	// Check once before resolving, whose errors reveal names, and again for the officer that was found.
	if err := f.rights.Check(ctx, op, cmp.Or(f.Within, f.Who.District), ""); err != nil {
		return "", "", err
	}

	district, officer, err = f.ResolveOfficer(ctx, typed)
	if err != nil {
		return "", "", err
	}
	return district, officer, f.rights.Check(ctx, op, district, officer)
}

// ResolveFilters replaces the filters of a list or report with their ids. Empty ones stay empty. An unknown one is an
// ErrInvalid, because ErrNotFound would say that the list or report itself does not exist.
func (f *Finder) ResolveFilters(ctx context.Context, district string, procedure, state, unit, officer *string) error {
	filters := []struct {
		noun  errs.Noun
		typed *string
	}{
		{errs.NounProcedure, procedure}, // first, because a state is looked up within the procedure
		{errs.NounState, state},
		{errs.NounUnit, unit},
		{errs.NounOfficer, officer},
	}

	procedureID := ""
	for _, filter := range filters {
		if *filter.typed == "" {
			continue
		}

		id, err := f.Resolve(ctx, filter.noun, district, procedureID, strings.TrimSpace(*filter.typed))
		if err != nil {
			return errmap.AsInvalid(err)
		}
		*filter.typed = id
		procedureID = *procedure
	}
	return nil
}

// addStaff adds the current and former units or officers of a district.
func (f *Finder) addStaff(ctx context.Context, candidates *match.Candidates, noun errs.Noun, district string) error {
	reg, err := f.Districts.ConfigLog(ctx, district)
	if err != nil {
		return err
	}
	names, err := f.Districts.DisplayNames(ctx, district)
	if err != nil {
		return err
	}

	add := func(unit *organisation.Unit, isFormer bool) {
		if noun == errs.NounUnit {
			candidates.Add(unit.ID, isFormer, unit.Title)
			return
		}
		for _, officer := range append([]organisation.Officer{{ID: unit.Head}}, unit.Officers...) {
			if officer.ID == "" { // the unit has no head
				continue
			}
			person := names.Officers[officer.ID]
			candidates.Add(officer.ID, isFormer, i18n.Verbatim(person.Name), person.Login)
		}
	}
	for _, unit := range reg.Timeline.Latest().Units() {
		add(&unit, false)
	}

	// Old cases and reports still name former units and officers. They appear in what a unit was before each change.
	changes, err := f.Districts.ConfigLogChanges(ctx, district)
	if err != nil {
		return err
	}
	for _, change := range changes {
		if change.Kind != string(organisation.UnitFact) || change.Before == "" { // Before is empty for a new unit
			continue
		}

		unit, err := organisation.ParseBody[organisation.Unit](change.Before)
		if err != nil {
			return errmap.Unreadable(err)
		}
		unit.ID = change.Key
		add(&unit, true)
	}
	return nil
}

// addInForce adds the procedures that a district runs, or their states. A procedureName other than "" limits it to
// that procedure.
func (f *Finder) addInForce(
	ctx context.Context, candidates *match.Candidates, noun errs.Noun, district, procedureName string,
) error {
	reg, err := f.Node.ConfigLogs.Refresh(ctx, district)
	if err != nil {
		return errmap.NotFound(err, errmap.NoDistrict(district))
	}

	org := reg.Timeline.Latest()
	for _, name := range org.Procedures() {
		if procedureName != "" && procedureName != name {
			continue
		}

		if noun == errs.NounProcedure { // only a search for states needs the compiled procedure
			summary, err := f.Node.Machines.Summary(ctx, name, org.Version(name))
			if err != nil {
				return errmap.Wrap(err)
			}
			candidates.Add(name, false, summary.Title)
			continue
		}

		published, err := f.Node.Machines.Find(ctx, name, org.Version(name))
		if err != nil {
			return errmap.Wrap(err)
		}
		candidates.AddStates(published.Machine, false)
	}
	return nil
}

// addPublished adds the published procedures or their states, in all versions, because cases may still run under
// them. A procedureName other than "" limits it to that procedure, which may be that of a request.
func (f *Finder) addPublished(
	ctx context.Context, candidates *match.Candidates, noun errs.Noun, procedureName string,
) error {
	published, err := f.Node.Machines.List(ctx)
	if err != nil {
		return errmap.Wrap(err)
	}

	parentName, requestName := procedure.SplitRequest(procedureName)
	for i, version := range published {
		if parentName != "" && parentName != version.Name {
			continue
		}

		// The list is sorted by procedure and version. A title from a superseded version counts only if no current
		// name fits, so that it makes none of those ambiguous.
		isSuperseded := i+1 < len(published) && published[i+1].Name == version.Name
		if noun == errs.NounProcedure { // the list has the title, so only a search for states must compile the version
			candidates.Add(version.Name, isSuperseded, version.Title)
			continue
		}

		m, err := f.Node.Machines.Get(ctx, version.RulesHash)
		if err != nil {
			return errmap.Wrap(err)
		}
		if requestName != "" { // its procedure is stored within the one that asks
			m = m.Request(requestName)
		}
		if m != nil { // nil if this version has no such request
			candidates.AddStates(m, isSuperseded)
		}
	}
	return nil
}
