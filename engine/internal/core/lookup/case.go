package lookup

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core/authz"
	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/match"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/presenter"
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

// Found is one of our cases, or an external case. An external case has no id, only a district.
type Found struct {
	store.Key
	// External is nil for one of our cases.
	External *presenter.ExternalCase
}

// ID returns the id of the case, or the code of an external case.
func (f Found) ID() string {
	if f.External != nil {
		return f.External.Code()
	}
	return f.Case.String()
}

// Case returns the case that ref names, and checks the right to perform op on it. It is
// the only way from a ref to a case, so that a case which the caller may not see cannot be
// told from one that does not exist.
func (f *Finder) Case(ctx context.Context, ref string, op auth.Operation) (Found, error) {
	ref = strings.TrimSpace(ref)
	scopes := []string{f.Within}
	if !f.IsConfined {
		scopes = slices.Compact(append(scopes, ""))
	}
	finders := []caseFinder{firstOf(f.casesByID, f.casesByNumber, f.casesByTypedKey), f.childrenByNumber, f.externalCasesByCode}
	whole := len(finders) // the others take a part of a ref, which may also fit a case of a missing district
	finders = append(finders, f.casesByAbbreviation)
	if f.IsOperator && f.isTyped() {
		finders = append(finders, f.casesByPartialID)
	}
	for i, find := range finders {
		for _, scope := range scopes {
			matches, err := f.visibleMatches(ctx, find, ref, scope)
			if err != nil {
				return Found{}, err
			}
			if i >= whole && scope == "" {
				if err := f.UnlessMissing(); err != nil {
					return Found{}, err
				}
			}
			switch {
			case len(matches) == 1:
				return matches[0], f.rights.CheckCase(ctx, op, matches[0].Key)
			case len(matches) > 1:
				return Found{}, f.ambiguousCase(ctx, ref, matches)
			}
		}
	}
	switch matches, err := f.casesTakenIn(ctx, ref, op); {
	case err != nil:
		return Found{}, err
	case len(matches) == 1:
		return matches[0], nil
	case len(matches) > 1:
		return Found{}, f.ambiguousCase(ctx, ref, matches)
	}
	return Found{}, f.unknownCase(ctx, ref)
}

// OwnCase is Case for a case that is to be changed or read with its journal. It refuses an external case,
// which only its official system can change.
func (f *Finder) OwnCase(ctx context.Context, ref string, op auth.Operation) (store.Key, error) {
	found, err := f.Case(ctx, ref, op)
	if err != nil || found.External == nil {
		return found.Key, err
	}
	system := found.External.System
	return store.Key{}, f.Refused(found.District, found.External.Code(), &casefile.Refusal{
		Code: casefile.CodeExternal, Names: []string{system},
		Reason: i18n.T("this case belongs to the official system %s and is only tracked here; process it in that system", system),
	})
}

// isTyped reports whether a person typed the refs of a call.
func (f *Finder) isTyped() bool {
	who := f.Who
	return f.IsResolving || who.Service == nil && (who.Channel == auth.SignedIn || who.Channel == auth.CommandLine)
}

// caseFinder returns the cases that a ref names in some logs, if it is read in one way.
type caseFinder func(ctx context.Context, ref string, logs func() ([]string, error)) ([]Found, error)

// firstOf returns a finder that tries several, until one finds something.
func firstOf(finders ...caseFinder) caseFinder {
	return func(ctx context.Context, ref string, logs func() ([]string, error)) ([]Found, error) {
		for _, find := range finders {
			if found, err := find(ctx, ref, logs); err != nil || len(found) > 0 {
				return found, err
			}
		}
		return nil, nil
	}
}

// visibleMatches returns the cases that a finder finds in a district, or in all districts for "", as far as the
// caller may see them.
func (f *Finder) visibleMatches(ctx context.Context, find caseFinder, ref, district string) (visible []Found, err error) {
	matches, err := find(ctx, ref, func() ([]string, error) { return f.LogsInScope(ctx, f.ForLookup(), district) })
	if err != nil {
		return nil, err
	}
	for _, m := range matches {
		reach, err := f.rights.Reach(ctx, auth.OpCaseShow, m.District)
		if err != nil {
			return nil, err
		}
		isHidden := reach == auth.ReachNothing
		if !isHidden && m.External == nil {
			if isHidden, err = f.rights.Hides(ctx, m.Key); err != nil {
				return nil, err
			}
		}
		if !isHidden {
			visible = append(visible, m)
		}
	}
	return visible, nil
}

func (f *Finder) casesByID(ctx context.Context, ref string, logs func() ([]string, error)) (found []Found, err error) {
	id, err := uuid.Parse(ref)
	if err != nil {
		return nil, nil
	}
	names, err := logs()
	if err != nil {
		return nil, err
	}
	return f.ExistingCases(ctx, names, func(string) uuid.UUID { return id })
}

// ExistingCases returns the case with the id that idIn gives, of each log that has one.
func (f *Finder) ExistingCases(ctx context.Context, logs []string, idIn func(log string) uuid.UUID) (found []Found, err error) {
	today := f.ForLookup()
	parts, err := directory.Gather(ctx, today.Node.Directory, logs, func(ctx context.Context, names []string) ([]store.Row, error) {
		keys := make([]store.Key, len(names))
		for i, name := range names {
			keys[i] = store.Key{District: name, Case: idIn(name)}
		}
		return today.Node.Cases.Rows(ctx, keys)
	})
	for _, row := range slices.Concat(parts...) {
		if row.Seq > 0 {
			found = append(found, Found{Key: store.Key{District: row.District, Case: row.Case}})
		}
	}
	return found, errmap.Wrap(err)
}

func (f *Finder) externalCasesByCode(ctx context.Context, ref string, logs func() ([]string, error)) (found []Found, err error) {
	all, err := f.visibleExternalCases(ctx, logs)
	for _, fits := range []func(code string) bool{
		func(code string) bool { return code == ref },
		func(code string) bool { return i18n.Fold(code) == i18n.Fold(ref) },
	} {
		for i := range all {
			if d := &all[i]; fits(d.Code()) { // the same code in a second district is the same case
				return []Found{{Key: store.Key{District: d.Register.District}, External: d}}, nil
			}
		}
	}
	return nil, err
}

// visibleExternalCases returns the external cases of those logs whose cases the caller may see.
func (f *Finder) visibleExternalCases(ctx context.Context, logs func() ([]string, error)) (all []presenter.ExternalCase, err error) {
	if f.Who.Service != nil {
		return nil, nil
	}
	names, err := f.visibleLogs(ctx, logs)
	for _, name := range names {
		externalCases, err := f.ExternalCases(ctx, name)
		if err != nil {
			return nil, err
		}
		all = append(all, externalCases...)
	}
	return all, err
}

func (f *Finder) visibleLogs(ctx context.Context, logs func() ([]string, error)) ([]string, error) {
	names, err := logs()
	if err != nil {
		return nil, err
	}
	return f.rights.Allowed(ctx, auth.OpCaseShow, names)
}

// casesByPartialID finds the cases whose id begins or ends with ref. It reads every row, so it
// is the last resort, and only the operator's.
func (f *Finder) casesByPartialID(ctx context.Context, ref string, logs func() ([]string, error)) (found []Found, err error) {
	if _, err := uuid.Parse(ref); err == nil || len(ref) < MinIDLength {
		return nil, nil
	}
	names, err := logs()
	part := i18n.Fold(ref)
	for _, log := range names {
		for row, err := range store.All(ctx, f.Store, store.Query{District: log}) {
			if err != nil {
				return nil, errmap.Wrap(err)
			}
			if id := i18n.Fold(row.Case.String()); strings.HasPrefix(id, part) || strings.HasSuffix(id, part) {
				found = append(found, Found{Key: store.Key{District: log, Case: row.Case}})
			}
		}
	}
	return found, err
}

// ambiguousCase returns the error for a ref that fits several cases.
func (f *Finder) ambiguousCase(ctx context.Context, ref string, matches []Found) error {
	var labels []string
	for _, m := range matches {
		row, err := f.ForLookup().Node.Cases.CaseRow(ctx, m.Key)
		if err != nil {
			return errmap.Wrap(err)
		}
		labels = append(labels, row.Number.String()+" ("+m.District+")")
	}
	slices.Sort(labels)
	if len(labels) > match.MaxSuggestions {
		labels = append(labels[:match.MaxSuggestions], "…")
	}
	err := &errs.Error{Kind: errs.ErrInvalid, Message: i18n.T("«%s» is ambiguous: %s", ref, strings.Join(labels, ", "))}
	if strings.HasPrefix(labels[0], ref+" ") {
		return err.WithHint("name the district").About(errs.NounDistrict)
	}
	return err.WithHint("specify one by its full number").About(errs.NounCase)
}

// unknownCase returns the error for a ref that fits no case, with the nearest codes of external cases.
func (f *Finder) unknownCase(ctx context.Context, ref string) error {
	if err := f.rights.CheckServing(ctx); err != nil {
		return err
	}
	externalCases, err := f.visibleExternalCases(ctx, func() ([]string, error) { return f.LogsInScope(ctx, f.Source, f.Within) })
	if err != nil {
		return err
	}
	var codes match.Candidates
	for i := range externalCases {
		if code := externalCases[i].Code(); i18n.IsNear(i18n.Fold(ref), i18n.Fold(code)) {
			codes.Add(code, false, i18n.Text{})
		}
	}
	return codes.Unknown(errs.NounCase, ref)
}

// casesTakenIn returns the cases with an id or a whole number that the caller's desk took in for other districts, if
// a desk may perform op on them.
func (f *Finder) casesTakenIn(ctx context.Context, ref string, op auth.Operation) (own []Found, err error) {
	if !f.AdmitsDesks || f.IsOperator {
		return nil, nil
	}
	logs, err := f.rights.LogsInProvince(ctx, f.Who.District)
	if err != nil || len(logs) == 0 {
		return nil, err
	}
	if f.IsConfined {
		within, err := f.ForLookup().Districts.Logs(ctx, f.Within)
		if err != nil {
			return nil, err
		}
		logs = slices.DeleteFunc(logs, func(log string) bool { return !slices.Contains(within, log) })
	}
	if n, _ := store.ParseNumber(ref); isChildNumber(n) { // no desk takes a child in, and looking it up would read its parent
		return nil, nil
	}
	found, err := firstOf(f.casesByID, f.casesByNumber)(ctx, ref, func() ([]string, error) { return logs, nil })
	if err != nil {
		return nil, err
	}
	for _, candidate := range found {
		isOnlyDesk, err := f.rights.IsOnlyDeskIn(ctx, candidate.District)
		if err != nil {
			return nil, err
		}
		if !isOnlyDesk { // an auditor there, from whom the ordinary search has hidden the case
			continue
		}
		switch err := f.rights.CheckCase(ctx, op, candidate.Key); {
		case err == nil:
			own = append(own, candidate)
		case !errors.Is(err, errs.ErrDenied):
			return nil, err
		}
	}
	return own, nil
}
