package scheduler

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/store"
)

// versionAtRequest returns the version that a case had when it made the request with an id. The request's procedure is
// derived from that version, even if the case has migrated while the request was on its way.
func (co *Courier) versionAtRequest(ctx context.Context, key store.Key, c *casefile.Case, id string) (int, error) {
	if len(c.Former) == 0 { // the case has never migrated
		return c.Version, nil
	}

	journal, err := co.cases.ReadJournal(ctx, key)
	if err != nil {
		return 0, err
	}

	version := 0
	for i := range journal.Entries {
		entry := &journal.Entries[i]
		switch {
		case entry.Opening != nil:
			version = entry.Opening.Version
		case entry.Migration != nil:
			version = entry.Migration.Version
		}
		if slices.ContainsFunc(entry.ChildRequests, func(req casefile.ChildRequest) bool { return req.ID == id }) {
			break
		}
	}
	return version, nil
}
