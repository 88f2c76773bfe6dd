package replay

import (
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/store"
)

// auditPlans checks the district's plans against their hashes in the configuration log. It returns a discrepancy for
// the first plan that is missing or altered. It skips an audit copy, which is a backup for auditors and contains no
// plans.
func (a *audit) auditPlans() error {
	if a.isAuditCopy {
		return nil
	}

	damaged, err := a.damagedPlans()
	if err != nil {
		return a.attribute(err, "", 0)
	}
	if len(damaged) == 0 {
		return nil
	}

	// In a store that is in use, the plans may be newer than the audited configuration log. Ignore the mismatch if so.
	hasGrown, err := a.HasConfigLogGrown(a.district.Name)
	if err != nil {
		return a.attribute(err, "", 0)
	}
	if hasGrown {
		return nil
	}

	date := a.zone.FormatDate(configlog.PlanDate(damaged[0]))
	return a.discrepancy("", 0, i18n.T("the change scheduled for %s is missing, or does not match the configuration log", date))
}

// damagedPlans returns the IDs of the plans that do not match their hashes in the district's configuration log.
//
// A district can also schedule a plan for another district that does not exist yet. Such a plan counts as damaged if it
// was altered. It may be missing, however, because a backup of a single district omits it. It may also be an earlier
// version, which is never applied, because a crash can fall between recording such a plan and storing it.
func (a *audit) damagedPlans() ([]string, error) {
	items, err := a.Plans(a.district.Name)
	if err != nil {
		return nil, err
	}
	damaged := a.state.DamagedPlans(kv.Values(items))

	// Sort the keys, so that auditPlans names the same plan every time.
	schedule := a.state.Schedule()
	for _, key := range slices.Sorted(maps.Keys(schedule)) {
		district, id, _ := strings.Cut(key, "/")
		isScheduled := schedule[key].Digest != ""
		// DamagedPlans has checked the district's own plans. A plan that is no longer scheduled has no digest to check.
		if district == a.district.Name || !isScheduled {
			continue
		}

		plan, err := a.Item(kv.Plan, district, id)
		if err != nil {
			return nil, err
		}
		if plan == nil || a.wasScheduled(key, configlog.PlanDigest(plan)) {
			continue
		}

		// Test whether the district exists, by reading the secret key that every district has. If it does exist, its
		// plans are checked against its own configuration log instead.
		_, err = a.Secret(district)
		switch {
		case errors.Is(err, store.ErrNotFound):
			damaged = append(damaged, id)
		case err != nil:
			return nil, err
		}
	}
	return damaged, nil
}

// wasScheduled reports whether the district's configuration log has ever recorded digest for the plan with that key.
func (a *audit) wasScheduled(key, digest string) bool {
	return slices.ContainsFunc(a.records, func(rec configlog.Record) bool {
		if rec.Kind != configlog.ScheduleKind {
			return false
		}
		var changes configlog.Schedule
		_ = json.Unmarshal([]byte(rec.Body), &changes) // auditConfigLog has decoded it already
		return changes[key].Digest == digest
	})
}
