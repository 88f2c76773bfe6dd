package lookup

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// A key identifies an application in every district that has held it. The first case is found by its id, which is
// derived from the key. A case that arrived by transfer has a different id, and is found through its own district's
// search index. The receiving district can therefore find it while the sending district is unreachable.

// followTransfers completes a search for cases by key. It takes the cases found so far, and allows for transfers
// between districts:
//
//   - If a district is given, it adds the cases with that key that were transferred into the district.
//   - If district is "", it replaces each case with the latest case of the same application, among the districts that
//     the caller may see.
//
// logs lists the districts being searched. If the caller is an applicant, the cases are returned unchanged.
func (f *Finder) followTransfers(
	ctx context.Context, district, key string, opened []store.Key, logs logLister,
) ([]store.Key, error) {
	// A command that names no district does not follow transfers. Command ids are remembered per district, so a retry
	// that followed a transfer would be executed a second time.
	isCommandWithoutDistrict := district == "" && !f.IsQuery()
	if !IsKey(key) || f.Applicant.IsSet() || isCommandWithoutDistrict {
		return opened, nil
	}
	visible, err := f.visibleLogs(ctx, logs)
	if err != nil {
		return nil, err
	}

	if district != "" {
		return f.withArrivals(ctx, key, opened, visible)
	}

	// A key is first looked up in the district where the application was filed. The caller may have access only to the
	// district to which it was transferred, so look for transferred cases too. Skip this for the operator, who sees
	// every district. Also skip it if the call names a district (Within), because that district was already searched.
	if len(opened) == 0 && !f.IsOperator && f.Within == "" {
		opened, err = f.withArrivals(ctx, key, nil, visible)
		if err != nil {
			return nil, err
		}
	}

	var found []store.Key
	for _, first := range opened {
		latest, err := f.latestIn(ctx, first, visible)
		if err != nil {
			return nil, err
		}
		if !slices.Contains(found, latest) {
			found = append(found, latest)
		}
	}
	return found, nil
}

// latestIn follows an application from the given case through its transfers and replacements. It returns the latest
// case that is in one of the given districts. If there is none, it returns the case that it started from.
func (f *Finder) latestIn(ctx context.Context, first store.Key, logs []string) (store.Key, error) {
	stored, err := f.LoadCase(ctx, first)
	// The case may be damaged, or a query about the past may precede its opening. Return the case anyway. Reading it
	// reports the problem later, after the caller's permissions have been checked.
	if errors.Is(err, errs.ErrNotFound) || errors.Is(err, errs.ErrCorrupt) {
		return first, nil
	}
	if err != nil {
		return store.Key{}, err
	}
	cases, err := f.Onward(ctx, stored, inheritsKey)
	if err != nil {
		return store.Key{}, err
	}

	for _, later := range slices.Backward(cases) {
		if slices.Contains(logs, later.District) {
			return record.CaseKey(later.District, later.ID), nil
		}
	}
	return first, nil
}

// withArrivals adds transferred cases to the result of a lookup by key. The key is the reference that a client chose
// when it filed an application. The logs parameter lists the districts to search.
//
// A transfer opens a new case in the receiving district, so one application can have several cases. If withArrivals
// finds any transferred case, it keeps only the latest case of each application.
func (f *Finder) withArrivals(ctx context.Context, key string, found []store.Key, logs []string) ([]store.Key, error) {
	arrivals, err := f.Arrivals(ctx, key, logs)
	if err != nil {
		return nil, err
	}
	if len(arrivals) == 0 {
		return found, nil
	}

	for _, arrival := range arrivals {
		holders, err := f.KeyHolders(ctx, arrival)
		if err != nil {
			return nil, err
		}
		if last := holders[len(holders)-1]; !slices.Contains(found, last) {
			found = append(found, last)
		}
	}
	return f.latestOfEachApplication(ctx, found)
}

// Arrivals finds the cases that were transferred into the given districts, by the key that a client chose when it first
// filed the application. It does not check permissions.
func (f *Finder) Arrivals(ctx context.Context, key string, logs []string) ([]store.Key, error) {
	var arrivals []store.Key
	for _, log := range logs {
		ids, err := f.Store.Search(ctx, log, record.FirstKeySearchText(key), snapshot.PageSize)
		if err != nil {
			return nil, errmap.Wrap(err)
		}

		// The index also returns replacements of voided cases. Skip them, because KeyHolders finds them from the case
		// that they replace.
		for _, candidate := range store.Keys(log, ids) {
			stored, err := f.LoadCase(ctx, candidate)
			switch {
			case errors.Is(err, errs.ErrNotFound): // it arrived after the time of the query
			case errors.Is(err, errs.ErrCorrupt): // keep a damaged case, or the key might resolve to a different case
				arrivals = append(arrivals, candidate)
			case err != nil:
				return nil, err
			case stored.CameByTransfer():
				arrivals = append(arrivals, candidate)
			}
		}
	}
	return arrivals, nil
}

// latestOfEachApplication filters keys in place, so that only the latest case of each application remains.
//
// An application that is transferred away and back has two cases in the same district. A lookup normally follows the
// transfers to the later case, but it finds both while the district in between is unreachable.
func (f *Finder) latestOfEachApplication(ctx context.Context, keys []store.Key) ([]store.Key, error) {
	if len(keys) < 2 {
		return keys, nil
	}

	cases := map[store.Key]txn.StoredCase{}
	for _, key := range keys {
		stored, err := f.LoadCase(ctx, key)
		if errors.Is(err, errs.ErrNotFound) || errors.Is(err, errs.ErrCorrupt) { // its application is unknown
			continue
		}
		if err != nil {
			return nil, err
		}
		cases[key] = stored
	}

	isContinued := func(key store.Key) bool {
		earlier, isKnown := cases[key]
		if !isKnown || !earlier.IsTransferred() {
			return false
		}
		for _, other := range cases {
			isLater := !other.IsTransferred() || other.Opened.After(earlier.Opened)
			if isLater && other.Application("").CaseRef == earlier.Application("").CaseRef {
				return true
			}
		}
		return false
	}
	return slices.DeleteFunc(keys, isContinued), nil
}
