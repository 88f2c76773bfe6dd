package admin

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/storage/kv"
)

// DistrictsFromFiles returns the sorted IDs of the districts that were loaded through Config.Files.
//
// The motcua server calls it at start-up to detect a database that belongs to another program, one that embeds the
// engine. The server enables every built-in command, such as forwarding a case, whereas that program may rely on some
// being disabled.
//
// An unreachable district is omitted, so that one failed machine cannot keep a server from starting. If no district
// responds, DistrictsFromFiles returns an error. It checks no permissions.
func DistrictsFromFiles(ctx context.Context, e *engine.Engine) ([]string, error) {
	host := apicall.Unwrap(e)
	all, err := host.Node.Directory.Names(ctx)
	if err != nil {
		return nil, errmap.Wrap(err)
	}

	read := func(ctx context.Context, districts []string) ([]string, error) {
		var found []string
		for _, district := range districts {
			revisions, err := kv.Revision.Items(ctx, host.Store, district)
			if err != nil {
				return nil, err
			}
			if len(revisions) > 0 {
				found = append(found, district)
			}
		}
		return found, nil
	}
	parts, err := directory.Gather(ctx, host.Node.Directory, all, read)
	if _, err := directory.Missing(err); err != nil {
		return nil, errmap.Wrap(err)
	}

	found := slices.Concat(parts...)
	slices.Sort(found)
	return found, nil
}
