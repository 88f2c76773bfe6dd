package replay

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/store"
)

// planOfNewDistrict is a source whose only plan is for a district that does not exist yet.
type planOfNewDistrict struct {
	Source
	plan []byte
}

func (planOfNewDistrict) Plans(string) ([]store.Item, error)              { return nil, nil }
func (planOfNewDistrict) Secret(string) ([]byte, error)                   { return nil, store.ErrNotFound }
func (s planOfNewDistrict) Item(kv.Table, string, string) ([]byte, error) { return s.plan, nil }

func TestPlanForANewDistrictIsDamagedOnlyIfItIsAlteredWhileItIsScheduled(t *testing.T) {
	const id = "2026-12-01"
	plan, altered := []byte("a plan"), []byte("another plan")
	schedule := func(hour int, digest string) logChange {
		return func(s *configlog.State) ([]configlog.Record, error) {
			body, _ := json.Marshal(configlog.Schedule{"city/" + id: {Digest: digest}})
			records := []configlog.Record{{Kind: configlog.ScheduleKind, Body: string(body)}}
			return s.RecordsForEvidence(records, "chi", clockAt(hour, 0))
		}
	}
	scheduled := schedule(1, configlog.PlanDigest(plan))

	for name, x := range map[string]struct {
		changes []logChange
		stored  []byte
		want    []string
	}{
		"as scheduled":            {[]logChange{scheduled}, plan, nil},
		"left out of a backup":    {[]logChange{scheduled}, nil, nil},
		"altered":                 {[]logChange{scheduled}, altered, []string{id}},
		"altered, but called off": {[]logChange{scheduled, schedule(2, "")}, altered, nil},
	} {
		a, source := handmadeAudit(t, x.changes...)
		a.Source = planOfNewDistrict{source, x.stored}
		if got, err := a.damagedPlans(); err != nil || !slices.Equal(got, x.want) {
			t.Errorf("%s: the damaged plans are %q, %v; want %q", name, got, err, x.want)
		}
	}
}
