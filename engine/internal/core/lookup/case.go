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
	"github.com/motcua/motcua/engine/internal/core/authz"
	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/match"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/store"
)

// Finder looks things up for one call.
type Finder struct {
	*snapshot.Snapshot
	// IsResolving says that a person has typed what is looked up, whatever the caller's channel.
	IsResolving bool

	rights *authz.Checker
}

// New returns the finder of a call.
func New(s *snapshot.Snapshot, rights *authz.Checker) Finder {
	return Finder{Snapshot: s, rights: rights}
}

// Case returns the case that ref names, and checks the right to perform op on it. A case that the caller may not see
// gives the same error as one that does not exist.
//
// A ref is an id, a number or a key. Some callers may shorten it. An ambiguous ref is an ErrInvalid.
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

	// A receiving desk need not have a post in the case's district, so the search above may miss what it took in.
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

// bestMatches tries the ways of reading ref from the most exact to the least, and returns the first visible cases that
// it finds. Each way is tried in the scope's district and then, unless the scope is confined, in all districts.
func (f *Finder) bestMatches(ctx context.Context, ref string) ([]store.Key, error) {
	const allDistricts = ""
	scopes := []string{f.Within}
	if !f.IsConfined && f.Within != allDistricts {
		scopes = append(scopes, allDistricts)
	}

	// An id, a number and a key count as one way, so that a key in the scope's district wins over a number in another.
	for _, scope := range scopes {
		matches, err := f.visibleMatches(ctx, firstOf(f.casesByID, f.casesByNumber, f.casesByKeyIn(scope)), ref, scope)
		if err != nil {
			return nil, err
		}
		if len(matches) > 0 {
			return matches, nil
		}
	}

	// childrenByNumber comes after them, because it looks for the parent in every district.
	finders := []caseFinder{f.childrenByNumber}
	firstPartial := len(finders) // from here on, a finder takes ref as only a part of a number or id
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

			// A partial ref may also fit a case of a district that does not answer. A single match could then be the
			// wrong case, so the look-up fails instead.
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

// isTyped reports whether a person typed the refs of a call.
func (f *Finder) isTyped() bool {
	if f.IsResolving {
		return true
	}
	isInteractive := f.Who.Channel == auth.SignedIn || f.Who.Channel == auth.CommandLine
	return isInteractive && f.Who.Service == nil
}

// logLister returns the logs to search. It is a function because listing them may read the store, which a finder
// avoids if the ref does not have its form.
type logLister func() ([]string, error)

// caseFinder returns the cases that a ref names in some logs, if it is read in one way.
type caseFinder func(ctx context.Context, ref string, logs logLister) ([]store.Key, error)

// firstOf returns a finder that tries several, until one finds something.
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

// visibleMatches returns the cases that a finder finds in a district, or in all districts for "", as far as the
// caller may see them.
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

		// A case can be hidden even from somebody who sees its district. Hides may read the case and find it
		// damaged; the error then gets the case's number, if the caller may learn it.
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

// casesByID finds the cases whose whole id is ref.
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

// ExistingCases returns the case with the id that idIn gives, of each log that has one. It checks no right. If some
// logs do not answer, it returns the cases of the others together with the error.
func (f *Finder) ExistingCases(ctx context.Context, logs []string, idIn func(log string) uuid.UUID) ([]store.Key, error) {
	source := f.ForLookup()
	readRows := func(ctx context.Context, names []string) ([]store.Row, error) {
		keys := make([]store.Key, len(names))
		for i, name := range names {
			keys[i] = store.Key{District: name, Case: idIn(name)}
		}

		// A query goes on to read the case, and keeps what it has loaded. With one candidate, that saves a read.
		// A query about the past would save nothing, because it looks cases up in the present store.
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

// visibleLogs returns those of the logs whose cases the caller may see.
func (f *Finder) visibleLogs(ctx context.Context, logs logLister) ([]string, error) {
	names, err := logs()
	if err != nil {
		return nil, err
	}
	return f.rights.Allowed(ctx, auth.OpCaseShow, names)
}

// casesByPartialID finds the cases whose id begins or ends with ref. It reads every row, so it
// is the last resort, and only the operator's.
func (f *Finder) casesByPartialID(ctx context.Context, ref string, logs logLister) ([]store.Key, error) {
	_, parseErr := uuid.Parse(ref)
	isWholeID := parseErr == nil
	// casesByID has already tried a whole id, and a very short text would fit ids by accident.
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

// ambiguousCase returns the error for a ref that fits several cases, which lists them by number.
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
	if len(labels) > match.MaxSuggestions {
		labels = append(labels[:match.MaxSuggestions], "…")
	}
	err := &errs.Error{Kind: errs.ErrInvalid, Message: i18n.T("«%s» is ambiguous: %s", ref, strings.Join(labels, ", "))}

	// Districts that share an office code can have the same number. Only the district tells those cases apart.
	if isFullNumber := strings.HasPrefix(labels[0], ref+" "); isFullNumber {
		return err.WithHint("name the district").About(errs.NounDistrict)
	}
	return err.WithHint("specify one by its full number").About(errs.NounCase)
}

// unknownCase returns the error for a ref that fits no case.
func (f *Finder) unknownCase(ctx context.Context, ref string) error {
	if err := f.rights.CheckServing(ctx); err != nil {
		return err
	}
	return new(match.Candidates).Unknown(errs.NounCase, ref)
}

// casesTakenIn returns the cases with an id or a whole number that the caller's desk took in for other districts, if
// a desk may perform op on them.
func (f *Finder) casesTakenIn(ctx context.Context, ref string, op auth.Operation) ([]store.Key, error) {
	// AdmitsDesks is set only in the methods that a desk may call. The operator sees every district, and so needs no
	// desk's right to find a case.
	if !f.AdmitsDesks || f.IsOperator {
		return nil, nil
	}

	logs, err := f.rights.LogsInProvince(ctx, f.Who.District)
	if err != nil {
		return nil, err
	}
	if len(logs) == 0 { // the caller's desk receives for no other district, or none of those answers
		return nil, nil
	}
	// A confined scope must not find a case outside the lineage that it names.
	if f.IsConfined {
		within, err := f.ForLookup().Districts.Logs(ctx, f.Within)
		if err != nil {
			return nil, err
		}
		logs = slices.DeleteFunc(logs, func(log string) bool { return !slices.Contains(within, log) })
	}

	// No desk takes a child case in. Looking one up would load its parent, which the desk may have no right to see.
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

// allowedAsDesk returns those of some cases on which the caller may perform op only because their desk took them in.
func (f *Finder) allowedAsDesk(ctx context.Context, candidates []store.Key, op auth.Operation) ([]store.Key, error) {
	var allowed []store.Key
	for _, candidate := range candidates {
		isOnlyDesk, err := f.rights.IsOnlyDeskIn(ctx, candidate.District)
		if err != nil {
			return nil, err
		}
		if !isOnlyDesk { // the caller sees cases of that district, so the ordinary search decides about this one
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
