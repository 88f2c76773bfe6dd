package lookup

import (
	"context"
	"errors"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/service/districtconfig"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// Successors finds where a transferred application has gone. Given the number of the application's first case, it
// returns the later cases, in any district. It does not check permissions.
//
// The ownLogs parameter lists the districts to try first when looking for that number. If the first case cannot be
// read, Successors returns no cases and no error, so that one district's failure does not break a search in another.
func (f *Finder) Successors(ctx context.Context, number string, ownLogs []string) ([]store.Key, error) {
	found, err := f.followNumber(ctx, number, ownLogs)
	if errors.Is(err, errs.ErrUnavailable) || errors.Is(err, errs.ErrCorrupt) || errors.Is(err, errs.ErrNotFound) {
		return nil, nil
	}
	return found, err
}

// followNumber returns the later cases of a transferred application, given the number of its first case. It implements
// [Finder.Successors], but returns an error if the first case cannot be read.
func (f *Finder) followNumber(ctx context.Context, number string, ownLogs []string) ([]store.Key, error) {
	own := func() ([]string, error) { return ownLogs, nil }
	// Do not use AnsweringLogs, which would make the response report unreachable districts as missing.
	answering := func() ([]string, error) {
		logs, err := f.Node.Districts.Logs(ctx)
		_, err = directory.Missing(err)
		return districtconfig.NamesOf(logs), errmap.Wrap(err)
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
