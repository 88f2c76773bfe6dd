package lookup

import (
	"context"
	"errors"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// Successors returns the cases, in any district, that continue a transferred first case with a number. It checks no
// right. It finds none if the first case cannot be read, because the trouble of one district must not affect another.
// The number is looked up in other districts only if ownLogs lack it, so that a search for an own case reads no others.
func (f *Finder) Successors(ctx context.Context, number string, ownLogs []string) ([]store.Key, error) {
	found, err := f.followNumber(ctx, number, ownLogs)
	if errors.Is(err, errs.ErrUnavailable) || errors.Is(err, errs.ErrCorrupt) || errors.Is(err, errs.ErrNotFound) {
		return nil, nil
	}
	return found, err
}

func (f *Finder) followNumber(ctx context.Context, number string, ownLogs []string) ([]store.Key, error) {
	own := func() ([]string, error) { return ownLogs, nil }
	// Unlike AnsweringLogs, this does not make the response name the other districts as missing.
	answering := func() ([]string, error) {
		logs, err := f.Node.Districts.Logs(ctx)
		_, err = directory.Missing(err)
		return districts.NamesOf(logs), errmap.Wrap(err)
	}

	numbered, err := f.casesByNumber(ctx, number, own)
	if err == nil && len(numbered) == 0 {
		numbered, err = f.casesByNumber(ctx, number, answering)
	}
	if err != nil {
		return nil, err
	}

	var found []store.Key
	for _, key := range numbered {
		first, err := f.LoadCase(ctx, key)
		if err != nil {
			return nil, err
		}
		if !first.IsTransferred() || first.CameByTransfer() {
			continue
		}

		cases, err := f.Onward(ctx, first, snapshot.HasOrigin)
		if err != nil {
			return nil, err
		}
		for _, later := range cases[1:] {
			found = append(found, record.CaseKey(later.District, later.ID))
		}
	}
	return found, nil
}
