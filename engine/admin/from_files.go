package admin

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/store"
)

// DistrictsFromFiles returns the ids of the districts that a program has loaded through Config.Files, sorted. A server
// uses it to notice that a database belongs to a program that embeds the engine.
//
// It checks no right. If a part of the store does not answer in time, the error is [errs.ErrUnavailable].
func DistrictsFromFiles(ctx context.Context, e *engine.Engine) ([]string, error) {
	const allDistricts = ""
	host := core.Unwrap(e)
	read := func(ctx context.Context, _ []string) ([]store.Item, error) {
		return kv.Revision.Items(ctx, host.Store, allDistricts)
	}
	revisions, err := directory.ReadInTime(ctx, allDistricts, read)
	if err != nil {
		return nil, errmap.Wrap(err)
	}

	var districts []string
	for _, revision := range revisions {
		districts = append(districts, revision.District)
	}
	return slices.Compact(districts), nil // the store sorts the items by district
}
