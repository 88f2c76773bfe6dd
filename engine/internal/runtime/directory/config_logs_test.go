package directory_test

import (
	"context"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
)

// interruptedConfigLogs calls a function after each Append, before the caller learns its result.
type interruptedConfigLogs struct {
	store.ConfigLogs
	afterAppend func()
}

func (r *interruptedConfigLogs) Append(
	ctx context.Context, district string, after int64, records []store.ConfigLogRecord, items ...store.Item,
) error {
	defer r.afterAppend()
	return r.ConfigLogs.Append(ctx, district, after, records, items...)
}

// The cache is cleared when the database is rolled back. A log that was read or written before the rollback must not
// enter the cache afterwards.
func TestConfigLogReadBeforeCacheClearIsNotCached(t *testing.T) {
	city := VirtualCity(t)
	interrupted := &interruptedConfigLogs{ConfigLogs: city.Store}
	configLogs := directory.NewConfigLogs(interrupted, 0)
	interrupted.afterAppend = configLogs.ClearCache

	state, err := configLogs.Get(t.Context(), "ward")
	Must(t, err)
	token := configlog.Evidence(configlog.TokenKind, "1", configlog.Credential{Officer: "an"})
	records, err := state.RecordsForEvidence([]configlog.Record{token}, "operator", Monday.Add(time.Hour))
	Must(t, err)
	_, err = configLogs.Append(t.Context(), state, records)
	Must(t, err)

	if cached := configLogs.Cached("ward"); cached != nil {
		t.Errorf("the register is cached at position %d", cached.Position)
	}
}
