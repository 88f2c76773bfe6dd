package lookup

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// A key names an application in every district that has held it. The first case is found by its id, which derives from
// the key. A case that came by transfer has another id, and is found through the search index of its own district, so
// the receiver does not depend on the sender being reachable.

// followTransfers returns the cases that a key names in the lineage of a district, or in all districts for "". opened
// are the cases that casesByKey has found in logs, which are the logs of that scope.
func (f *Finder) followTransfers(
	ctx context.Context, district, key string, opened []store.Key, logs logLister,
) ([]store.Key, error) {
	// A command that names no district stays with the first case. Command ids are remembered per district, so a retry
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

	// The caller may see the receiver but not the sender. This costs a search in each district, so it is skipped for
	// the operator, who sees every sender, and for a client whose own district has been searched already.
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

// latestIn follows the transfers and replacements of a case, and returns the last case that is in one of the logs.
func (f *Finder) latestIn(ctx context.Context, first store.Key, logs []string) (store.Key, error) {
	stored, err := f.LoadCase(ctx, first)
	// A query about the past may precede the opening. Reading the case reports that, or its damage, after checking the
	// caller's rights.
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

// withArrivals adds to found the cases that a transfer brought into some logs under a key. The result has one case for
// each application.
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

// Arrivals returns the cases of some logs that came by transfer, and whose application has a key. It checks no right.
func (f *Finder) Arrivals(ctx context.Context, key string, logs []string) ([]store.Key, error) {
	var arrivals []store.Key
	for _, log := range logs {
		ids, err := f.Store.Search(ctx, log, record.FirstKeySearchText(key), snapshot.PageSize)
		if err != nil {
			return nil, errmap.Wrap(err)
		}

		// The index also has the replacements of voided cases, which KeyHolders finds from the case that they replace.
		for _, candidate := range store.Keys(log, ids) {
			stored, err := f.LoadCase(ctx, candidate)
			switch {
			case errors.Is(err, errs.ErrNotFound): // it arrived after the time of the query
			case errors.Is(err, errs.ErrCorrupt): // leaving it out could lead the key to another case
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

// latestOfEachApplication removes the cases that a later case in the list continues. A district has several cases of
// one application if the application was transferred away and back. KeyHolders normally leads from each of them to the
// latest, but cannot while the district in between is unreachable.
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
