package lookup

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/namematch"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/storage/kv"
)

// Resolve converts a typed name or id into the id of a unit, officer, procedure or state. The noun parameter says which
// of these is wanted.
//
// Units and officers are searched in the given district, or in all districts that the caller may see if district is "".
// A procedure or state may belong to any published version. If the procedure parameter is not "", only that procedure's
// states match.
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

	// First search the districts' own staff, or the procedure versions that they currently run. Skip the procedures if
	// no district is named, to avoid compiling those of every district. The second search, below, covers them.
	var candidates namematch.Candidates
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

	// For a procedure or state, search all published versions if nothing matched. Also do so if a state of the given
	// procedure matched only loosely, such as by title. The text may be a state's exact id in an older version, and
	// that takes precedence.
	inForce, inForceErr := candidates.Find(noun, typed)
	fitsNothing := errors.Is(inForceErr, errs.ErrNotFound)
	mayBeFormerID := noun == errs.NounState && procedure != "" && inForce != typed
	if isStaff || (!fitsNothing && !mayBeFormerID) {
		return inForce, inForceErr
	}

	// The published versions come second because they cost more to read, and could make a name ambiguous that is unique
	// in the district.
	if err := f.addPublished(ctx, &candidates, noun, procedure); err != nil {
		return "", err
	}
	isTyped := func(candidate namematch.Candidate) bool { return candidate.ID == typed }
	switch {
	case fitsNothing:
		return candidates.Find(noun, typed)
	case slices.ContainsFunc(candidates, isTyped):
		return typed, nil
	default:
		return inForce, inForceErr
	}
}

// Officer converts a typed name, login or id into the id of an officer of the district. See [Finder.Resolve].
func (f *Finder) Officer(ctx context.Context, district, typed string) (string, error) {
	return f.Resolve(ctx, errs.NounOfficer, district, "", typed)
}

// isID reports whether the text that a user typed can be used unchanged as the id of a procedure, unit or officer. The
// noun parameter says which kind is wanted. isID is the fast path of [Finder.Resolve], because most callers pass ids.
// False means only that a full search is needed.
func (f *Finder) isID(ctx context.Context, noun errs.Noun, district, typed string) (bool, error) {
	// Procedures are published for the whole store, so their ids can be checked without a district.
	if noun == errs.NounProcedure {
		// A name such as "permit--fire_police" denotes a sub-procedure that asks another office for work. It is
		// published as part of its parent, "permit", so check the parent.
		published, _ := procedure.SplitRequest(typed)
		versions, err := f.Node.Machines.Versions(ctx, published)
		if err != nil {
			return false, errmap.Wrap(err)
		}
		if len(versions) > 0 {
			return true, nil
		}
	}
	if district == "" { // there is no single district to check, so Resolve must search
		return false, nil
	}

	configLog, err := f.Districts.ConfigLog(ctx, district)
	if errors.Is(err, errs.ErrNotFound) {
		// If the district is only scheduled to be created, its ids are not known yet, so accept any text. The search in
		// Resolve would fail, because it needs the district's configuration log.
		dates, err := f.Districts.PlannedDates(ctx, district)
		if err != nil {
			return false, err
		}
		return len(dates) > 0, nil
	}
	if err != nil {
		return false, err
	}

	org := configLog.Timeline.Latest()
	switch noun {
	case errs.NounUnit:
		return org.Unit(typed) != nil, nil
	case errs.NounOfficer: // the id of an officer who has left is found by the search in Resolve
		return org.IsServing(typed), nil
	default: // a state, or a procedure that is not published, is left to the search in Resolve
		return false, nil
	}
}

// ResolveDistrict converts a typed title or id into the id of a district. It uses today's titles even in a query about
// the past, because those are what people type.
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

// districtCandidates returns the id and title of every district, for matching against a typed name. An unreachable
// district appears under its last known title. A district that is only scheduled to be created appears without a title.
func (f *Finder) districtCandidates(ctx context.Context) (namematch.Candidates, error) {
	source := f.ForLookup()
	logs, err := source.Node.Districts.Logs(ctx)
	missing, err := directory.Missing(err)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	var candidates namematch.Candidates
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

	// Include scheduled districts, because the command that names one may be the command that creates it. As above,
	// ignore unreachable districts, so that the others can still be named.
	plans, err := source.Districts.Items(ctx, kv.Plan, "")
	if _, err := directory.Missing(err); err != nil {
		return nil, errmap.Wrap(err)
	}
	for _, plan := range plans {
		candidates.Add(plan.District, false, i18n.Text{})
	}
	return candidates, nil
}

// ResolveOfficer converts a typed name, login or id into an officer's district and id. It looks in the district that
// the call is about, or else in the caller's own district.
//
// The server's operator has no district, so if they name none, it searches all districts. If several districts have a
// match, it returns an ErrInvalid that lists them.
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

// officerInAnyDistrict searches all districts for the officer with the typed name, login or id. It returns ErrNotFound
// if there is no match, and ErrInvalid if several districts have one.
func (f *Finder) officerInAnyDistrict(ctx context.Context, typed string) (district, officer string, err error) {
	lineages, err := f.Districts.Lineages(ctx)
	if err != nil {
		return "", "", err
	}

	var matches namematch.Candidates // the districts with a match, each labelled with its officer's name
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
		// Search once more across all districts, to get an error that suggests similar names. After a concurrent
		// change, this search may find somebody. Their district is not known, so still report the name as unknown.
		_, err := f.Officer(ctx, "", typed)
		return "", "", cmp.Or(err, namematch.Candidates{}.Unknown(errs.NounOfficer, typed))
	case 1:
		return district, officer, nil
	default:
		return "", "", &errs.Error{
			Kind:    errs.ErrInvalid,
			Message: i18n.T("“%s” matches several people: %s", typed, matches.List(namematch.MaxSuggestions)),
			Hint:    i18n.T("name the district"),
			Noun:    errs.NounDistrict,
		}
	}
}

// OfficerFor converts a typed name, login or id into an officer's district and id, as [Finder.ResolveOfficer] does. It
// also checks that the caller may perform op for that officer, such as reading their work log.
func (f *Finder) OfficerFor(
	ctx context.Context, op auth.Operation, typed string,
) (district, officer string, err error) {
	// Check once before resolving, because the errors of resolving reveal names. Check again for the officer who was
	// found.
	if err := f.rights.Check(ctx, op, cmp.Or(f.Within, f.Who.District), ""); err != nil {
		return "", "", err
	}

	district, officer, err = f.ResolveOfficer(ctx, typed)
	if err != nil {
		return "", "", err
	}
	return district, officer, f.rights.Check(ctx, op, district, officer)
}

// ResolveFilters converts the names that a user typed in the filters of a list or report to ids, in place. Empty
// filters stay empty. An unknown name gives ErrInvalid, because ErrNotFound would suggest that the list or report
// itself does not exist.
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

// addStaff adds a district's units or its officers, as selected by noun, to the candidates for a typed name. Former
// units and officers are included, and are marked as former.
func (f *Finder) addStaff(ctx context.Context, candidates *namematch.Candidates, noun errs.Noun, district string) error {
	configLog, err := f.Districts.ConfigLog(ctx, district)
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
	for _, unit := range configLog.Timeline.Latest().Units() {
		add(&unit, false)
	}

	// Old cases and reports still name former units and officers. Find them in the configuration history, which has
	// every earlier version of each unit.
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

// addInForce adds the procedures that a district currently runs to the candidates for matching a name that a user
// typed. If the user is looking for a state, as the noun parameter indicates, it adds the states of those procedures
// instead. If procedureName is not "", only that procedure is used.
func (f *Finder) addInForce(
	ctx context.Context, candidates *namematch.Candidates, noun errs.Noun, district, procedureName string,
) error {
	configLog, err := f.Node.ConfigLogs.Refresh(ctx, district)
	if err != nil {
		return errmap.NotFound(err, errmap.NoDistrict(district))
	}

	org := configLog.Timeline.Latest()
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

// addPublished adds every published procedure to the candidates for matching a name that a user typed. If the user is
// looking for a state, as the noun parameter indicates, it adds the states of those procedures instead. It includes old
// versions, because cases may still use them.
//
// If procedureName is not "", only that procedure is used. It may also be the sub-procedure for a request to another
// office.
func (f *Finder) addPublished(
	ctx context.Context, candidates *namematch.Candidates, noun errs.Noun, procedureName string,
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
		// title matches, so that it cannot make a current title ambiguous.
		isSuperseded := i+1 < len(published) && published[i+1].Name == version.Name
		if noun == errs.NounProcedure { // the list has the title, so only a search for states must compile the version
			candidates.Add(version.Name, isSuperseded, version.Title)
			continue
		}

		m, err := f.Node.Machines.Get(ctx, version.RulesHash)
		if err != nil {
			return errmap.Wrap(err)
		}
		if requestName != "" { // a request's procedure is stored within the procedure that sends it
			m = m.Request(requestName)
		}
		if m != nil { // nil if this version has no such request
			candidates.AddStates(m, isSuperseded)
		}
	}
	return nil
}
