package replay

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/store"
)

// auditPlans checks that the plans, which are the scheduled changes of a district, are those to which the register
// commits, unless the register has grown since it was read. An audit copy has no plans.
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

	// In a live store, the plans may be newer than the register that was audited.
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

// damagedPlans returns the ids of the district's damaged plans, and of the altered plans that its register has
// recorded for districts which do not exist yet. The latter may be missing, as they are from a copy of one district.
func (a *audit) damagedPlans() ([]string, error) {
	items, err := a.Plans(a.district.Name)
	if err != nil {
		return nil, err
	}
	damaged := a.state.DamagedPlans(kv.Values(items))

	// The keys are sorted, so that auditPlans names the same plan every time.
	schedule := a.state.Schedule()
	for _, key := range slices.Sorted(maps.Keys(schedule)) {
		district, id, _ := strings.Cut(key, "/")
		digest := schedule[key].Digest
		isScheduled := digest != ""
		// DamagedPlans has checked the district's own plans, and one that is no longer scheduled has no digest.
		if district == a.district.Name || !isScheduled {
			continue
		}

		plan, err := a.Item(kv.Plan, district, id)
		if err != nil {
			return nil, err
		}
		if plan == nil || configlog.PlanDigest(plan) == digest {
			continue
		}

		// A district has a secret once it exists. From then on, its own register commits to its plans.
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
