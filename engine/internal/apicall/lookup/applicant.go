package lookup

import (
	"context"
	"strings"

	"github.com/motcua/motcua/engine/store"
)

// CasesByNumberOrKey searches the given districts for cases whose full number is ref. If there are none, it tries ref
// as a key. It is used when an applicant names a case, and the caller must still check that the case is the applicant's
// own.
func (f *Finder) CasesByNumberOrKey(ctx context.Context, ref string, logs []string) ([]store.Key, error) {
	if len(logs) == 0 {
		return nil, nil
	}

	find := firstOf(f.casesByNumber, f.casesByKey)
	return find(ctx, strings.TrimSpace(ref), func() ([]string, error) { return logs, nil })
}
