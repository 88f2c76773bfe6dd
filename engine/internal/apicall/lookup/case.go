package lookup

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/apicall/authz"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/namematch"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/store"
)

// Finder converts user input, such as case numbers and officers' names, into ids. A Finder serves one API call.
type Finder struct {
	*snapshot.Snapshot
	// IsResolving allows abbreviated case numbers, even in a call from a program. It is set by the API call that
	// resolves text typed by a person.
	IsResolving bool

	rights *authz.Checker
}

// New returns a Finder for one API call. It reads from s, and uses rights to hide what the caller may not see.
func New(s *snapshot.Snapshot, rights *authz.Checker) Finder {
	return Finder{Snapshot: s, rights: rights}
}

// Case finds the case that ref names, and checks that the caller may perform op on it. The ref is a case's id, its
// number, or the key that a client chose when opening it. A person may also give just the end of a number.
//
// A case that the caller may not see gives the same error as a case that does not exist. If ref matches several cases,
// Case returns ErrInvalid.
func (f *Finder) Case(ctx context.Context, ref string, op auth.Operation) (store.Key, error) {
	ref = strings.TrimSpace(ref)
	matches, err := f.bestMatches(ctx, ref)
	if err != nil {
		return store.Key{}, err
	}
	if len(matches) == 1 {
		if err := f.rights.CheckCase(ctx, op, matches[0]); err != nil {
			return store.Key{}, err
		}
		return matches[0], nil
	}
	if len(matches) > 1 {
		return store.Key{}, f.ambiguousCase(ctx, ref, matches)
	}

	// A desk can take in applications for a district in which its officers have no other access. The search above
	// misses those cases.
	takenIn, err := f.casesTakenIn(ctx, ref, op)
	if err != nil {
		return store.Key{}, err
	}
	switch len(takenIn) {
	case 0:
		return store.Key{}, f.unknownCase(ctx, ref)
	case 1: // casesTakenIn has checked the right to perform op
		return takenIn[0], nil
	default:
		return store.Key{}, f.ambiguousCase(ctx, ref, takenIn)
	}
}

// bestMatches returns the cases that best match ref, the text by which the caller has named a case. It omits cases that
// the caller may not see. It tries exact matches on id, number and client-chosen key first, and abbreviations last. The
// first attempt that finds anything wins.
//
// Each attempt searches the district that the call is about, and then all districts unless f.IsConfined is set.
func (f *Finder) bestMatches(ctx context.Context, ref string) ([]store.Key, error) {
	const allDistricts = ""
	scopes := []string{f.Within}
	if !f.IsConfined && f.Within != allDistricts {
		scopes = append(scopes, allDistricts)
	}

	// Try id, number and key together, so that a key in the requested district wins over a number in another district.
	for _, scope := range scopes {
		matches, err := f.visibleMatches(ctx, firstOf(f.casesByID, f.casesByNumber, f.casesByKeyIn(scope)), ref, scope)
		if err != nil {
			return nil, err
		}
		if len(matches) > 0 {
			return matches, nil
		}
	}

	// childrenByNumber comes later, because it looks for the parent in every district.
	finders := []caseFinder{f.childrenByNumber}
	firstPartial := len(finders) // the finders from here on treat ref as part of a number or id
	finders = append(finders, f.casesByAbbreviation)
	// casesByPartialID reads every row, which is too costly to offer to officers or programs.
	if f.IsOperator && f.isTyped() {
		finders = append(finders, f.casesByPartialID)
	}

	for i, find := range finders {
		for _, scope := range scopes {
			matches, err := f.visibleMatches(ctx, find, ref, scope)
			if err != nil {
				return nil, err
			}

			// A partial ref might also match a case in an unreachable district. A single match could then be the wrong
			// case, so fail instead.
			if i >= firstPartial && scope == allDistricts {
				if err := f.UnlessMissing(); err != nil {
					return nil, err
				}
			}
			if len(matches) > 0 {
				return matches, nil
			}
		}
	}
	return nil, nil
}

// isTyped reports whether a person, rather than a program, supplied the text that is being looked up. Lookups are more
// lenient for a person, who may abbreviate a case number, for example.
func (f *Finder) isTyped() bool {
	if f.IsResolving {
		return true
	}
	isInteractive := f.Who.Channel == auth.SignedIn || f.Who.Channel == auth.CommandLine
	return isInteractive && f.Who.Service == nil
}

// logLister returns the ids of the districts whose cases are to be searched. It is a function because listing them may
// read the store. A caseFinder avoids that read if the text is obviously not of the form that it handles.
type logLister func() ([]string, error)

// caseFinder is one way to look up a case, such as by id or by number. It returns the cases that match ref in the
// listed districts. Finding none is not an error.
type caseFinder func(ctx context.Context, ref string, logs logLister) ([]store.Key, error)

// firstOf returns a caseFinder that tries the given finders in order, and stops at the first that finds a case or
// fails.
func firstOf(finders ...caseFinder) caseFinder {
	return func(ctx context.Context, ref string, logs logLister) ([]store.Key, error) {
		for _, find := range finders {
			found, err := find(ctx, ref, logs)
			if err != nil {
				return nil, err
			}
			if len(found) > 0 {
				return found, nil
			}
		}
		return nil, nil
	}
}

// visibleMatches calls find to look up ref, and returns only the matches that the caller may see. It searches the given
// district, or all districts if district is "".
func (f *Finder) visibleMatches(ctx context.Context, find caseFinder, ref, district string) ([]store.Key, error) {
	logs := func() ([]string, error) { return f.LogsInScope(ctx, f.ForLookup(), district) }
	matches, err := find(ctx, ref, logs)
	if err != nil {
		return nil, err
	}

	var visible []store.Key
	for _, found := range matches {
		reach, err := f.rights.Reach(ctx, auth.OpCaseShow, found.District)
		if err != nil {
			return nil, err
		}
		if reach == auth.ReachNothing { // the caller may see no case of that district
			continue
		}

		// A case can be hidden even from somebody who may see its district. If Hides finds the case damaged,
		// NameDamaged adds the case's number to the error, provided that the caller may learn it.
		isHidden, err := f.rights.Hides(ctx, found)
		if err != nil {
			return nil, f.rights.NameDamaged(ctx, err)
		}
		if !isHidden {
			visible = append(visible, found)
		}
	}
	return visible, nil
}

// casesByID returns the cases whose full id is ref, or nil if ref is not a UUID. The given function lists the districts
// to search.
func (f *Finder) casesByID(ctx context.Context, ref string, logs logLister) ([]store.Key, error) {
	id, err := uuid.Parse(ref)
	if err != nil { // ref is not an id
		return nil, nil
	}

	names, err := logs()
	if err != nil {
		return nil, err
	}
	return f.ExistingCases(ctx, names, func(string) uuid.UUID { return id })
}

// ExistingCases looks for a case by id in each of the given districts, and returns the cases that exist. The idIn
// function gives the id to try in each district, because an id that is derived from a client's key differs between
// districts.
//
// ExistingCases does not check permissions. If some districts are unreachable, it returns the cases of the others
// together with the error.
func (f *Finder) ExistingCases(ctx context.Context, logs []string, idIn func(log string) uuid.UUID) ([]store.Key, error) {
	source := f.ForLookup()
	readRows := func(ctx context.Context, names []string) ([]store.Row, error) {
		keys := make([]store.Key, len(names))
		for i, name := range names {
			keys[i] = store.Key{District: name, Case: idIn(name)}
		}

		// A read-only query will load the case next, and caches what it loads. If there is only one candidate, load it
		// now to save a read. This does not help a query about the past, because this lookup reads the present data.
		if f.IsQuery() && !f.IsPast && len(logs) == 1 {
			loaded, err := source.Store.Load(ctx, keys)
			if err != nil {
				return nil, err
			}
			return []store.Row{loaded[0].Row}, nil
		}
		return source.Node.Cases.Rows(ctx, keys)
	}
	parts, err := directory.Gather(ctx, source.Node.Directory, logs, readRows)

	var found []store.Key
	for _, row := range slices.Concat(parts...) {
		if exists := row.Seq > 0; exists {
			found = append(found, store.Key{District: row.District, Case: row.Case})
		}
	}
	return found, errmap.Wrap(err)
}

// visibleLogs gets a list of district ids from the logs function, and returns those in which the caller may see cases.
func (f *Finder) visibleLogs(ctx context.Context, logs logLister) ([]string, error) {
	names, err := logs()
	if err != nil {
		return nil, err
	}
	return f.rights.Allowed(ctx, auth.OpCaseShow, names)
}

// casesByPartialID returns the cases whose id begins or ends with ref. It scans every case of the listed districts, so
// it is used only as a last resort, and only for the server's operator.
func (f *Finder) casesByPartialID(ctx context.Context, ref string, logs logLister) ([]store.Key, error) {
	_, parseErr := uuid.Parse(ref)
	isWholeID := parseErr == nil
	// casesByID has already tried a full id, and a very short text would match ids by accident.
	part := i18n.Fold(ref) // without punctuation
	if isWholeID || len(part) < MinIDLength {
		return nil, nil
	}
	names, err := logs()
	if err != nil {
		return nil, err
	}

	var found []store.Key
	for _, log := range names {
		for row, err := range store.All(ctx, f.Store, store.Query{District: log}) {
			if err != nil {
				return nil, errmap.Wrap(err)
			}
			id := i18n.Fold(row.Case.String())
			if strings.HasPrefix(id, part) || strings.HasSuffix(id, part) {
				found = append(found, store.Key{District: log, Case: row.Case})
			}
		}
	}
	return found, nil
}

// ambiguousCase returns the ErrInvalid for a ref that matches several cases. The message lists the first few cases by
// number and district.
func (f *Finder) ambiguousCase(ctx context.Context, ref string, matches []store.Key) error {
	var labels []string
	for _, found := range matches {
		row, err := f.ForLookup().Node.Cases.CaseRow(ctx, found)
		if err != nil {
			return errmap.Wrap(err)
		}
		labels = append(labels, row.Number.String()+" ("+found.District+")")
	}

	slices.Sort(labels)
	if len(labels) > namematch.MaxSuggestions {
		labels = append(labels[:namematch.MaxSuggestions], "…")
	}
	err := &errs.Error{Kind: errs.ErrInvalid, Message: i18n.T("“%s” matches several cases: %s", ref, strings.Join(labels, ", "))}

	// Districts that share an office code can have the same number. Only the district tells those cases apart.
	if isFullNumber := strings.HasPrefix(labels[0], ref+" "); isFullNumber {
		return err.WithHint("name the district").About(errs.NounDistrict)
	}
	return err.WithHint("specify one by its full number").About(errs.NounCase)
}

// unknownCase returns the error for a lookup that has found no case. If the caller is not a current officer, the error
// is ErrDenied, because that is probably why nothing was found. Otherwise it is ErrNotFound.
func (f *Finder) unknownCase(ctx context.Context, ref string) error {
	if err := f.rights.CheckServing(ctx); err != nil {
		return err
	}
	return new(namematch.Candidates).Unknown(errs.NounCase, ref)
}

// casesTakenIn finds cases that the caller's front desk accepted on behalf of another district in its province. The
// caller may have no other access to that district, so the ordinary search misses these cases.
//
// The ref must be a full id or number. Only the cases on which the caller may perform op are returned.
func (f *Finder) casesTakenIn(ctx context.Context, ref string, op auth.Operation) ([]store.Key, error) {
	// AdmitsDesks is set only in the methods that such a desk may call. The operator sees every district, so the
	// ordinary search has already found any match.
	if !f.AdmitsDesks || f.IsOperator {
		return nil, nil
	}

	logs, err := f.rights.LogsInProvince(ctx, f.Who.District)
	if err != nil {
		return nil, err
	}
	if len(logs) == 0 { // the desk accepts applications for no other district, or none of them is reachable
		return nil, nil
	}
	// A client that is confined to a district may find only cases of that district, and of the districts merged into
	// it.
	if f.IsConfined {
		within, err := f.ForLookup().Districts.Logs(ctx, f.Within)
		if err != nil {
			return nil, err
		}
		logs = slices.DeleteFunc(logs, func(log string) bool { return !slices.Contains(within, log) })
	}

	// A child case is opened by another case, never at a desk. Looking it up would load its parent, which the desk may
	// have no right to see.
	if number, _ := store.ParseNumber(ref); isChildNumber(number) {
		return nil, nil
	}

	find := firstOf(f.casesByID, f.casesByNumber)
	candidates, err := find(ctx, ref, func() ([]string, error) { return logs, nil })
	if err != nil {
		return nil, err
	}
	return f.allowedAsDesk(ctx, candidates, op)
}

// allowedAsDesk filters cases for a caller who works at a front desk that accepts applications for other districts. It
// keeps a case if the desk accepted it and may perform op on it. It omits cases in districts to which the caller has
// ordinary access, because the ordinary search covers those.
func (f *Finder) allowedAsDesk(ctx context.Context, candidates []store.Key, op auth.Operation) ([]store.Key, error) {
	var allowed []store.Key
	for _, candidate := range candidates {
		isOnlyDesk, err := f.rights.IsOnlyDeskIn(ctx, candidate.District)
		if err != nil {
			return nil, err
		}
		if !isOnlyDesk { // the caller may see cases of this district, so the ordinary search has already decided
			continue
		}

		err = f.rights.CheckCase(ctx, op, candidate)
		if errors.Is(err, errs.ErrDenied) { // treated as no match, so that a desk cannot learn which cases exist
			continue
		}
		if err != nil {
			return nil, err
		}
		allowed = append(allowed, candidate)
	}
	return allowed, nil
}
