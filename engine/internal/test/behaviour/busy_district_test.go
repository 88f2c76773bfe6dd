package behaviour

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
)

// overtakingStore acts as if the district's cases got entries for another 5 ms during each attempt to change its configuration.
type overtakingStore struct {
	store.Store
	lastEntry time.Time
}

func (s *overtakingStore) Append(
	ctx context.Context, district string, expect int64, records []store.ConfigLogRecord, items ...store.Item,
) error {
	if expect > 0 {
		if s.lastEntry.IsZero() {
			s.lastEntry = records[0].At
		}
		s.lastEntry = s.lastEntry.Add(5 * time.Millisecond)
		if records[0].At.Before(s.lastEntry) {
			return &store.PastError{District: district, NotBefore: s.lastEntry}
		}
	}
	return s.Store.Append(ctx, district, expect, records, items...)
}

func TestDistrictCanBeChangedWhileItsCasesKeepMoving(t *testing.T) {
	c := CityWith(t, engine.Config{Store: &overtakingStore{Store: memory.New(memory.Config{})}}, ProcedureTexts["permit"])
	if loaded := c.Load(strings.Replace(Ward, "binh: [desk]", "em: [desk]", 1)); loaded.Records == 0 {
		t.Error("the change was not recorded")
	}
}
