package lookup

import (
	"context"
	"strings"

	"github.com/motcua/motcua/engine/store"
)

// CasesByNumberOrKey returns the cases of some logs whose whole number is ref or, if there is none, whose key it is.
// It does not check whose they are.
func (f *Finder) CasesByNumberOrKey(ctx context.Context, ref string, logs []string) ([]store.Key, error) {
	if len(logs) == 0 {
		return nil, nil
	}

	find := firstOf(f.casesByNumber, f.casesByKey)
	return find(ctx, strings.TrimSpace(ref), func() ([]string, error) { return logs, nil })
}
