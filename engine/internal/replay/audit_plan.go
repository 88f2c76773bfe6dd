package replay

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
)

// auditPlans checks that the scheduled changes are those to which the register commits. An audit copy has none.
func (a *audit) auditPlans() error {
	if a.isAuditCopy {
		return nil
	}
	damaged, err := a.damagedPlans()
	if err != nil || len(damaged) == 0 {
		return a.attribute(err, "", 0)
	}
	if hasGrown, err := a.HasRegisterGrown(a.district.Name); err != nil || hasGrown {
		return a.attribute(err, "", 0)
	}
	return a.discrepancy("", 0, i18n.T("the change scheduled for %s is missing, or is not the one that the register has recorded", a.zone.FormatDate(register.PlanDate(damaged[0]))))
}

// damagedPlans returns the ids of the district's damaged plans, and of the altered plans that its register has
// recorded for districts which do not exist yet. The latter may be missing, as they are from a copy of one district.
func (a *audit) damagedPlans() ([]string, error) {
	items, err := a.Plans(a.district.Name)
	if err != nil {
		return nil, err
	}
	damaged := a.state.DamagedPlans(kv.Values(items))
	schedule := a.state.Schedule()
	for _, key := range slices.Sorted(maps.Keys(schedule)) {
		district, id, _ := strings.Cut(key, "/")
		if district == a.district.Name || schedule[key].Digest == "" {
			continue
		}
		value, err := a.Item(kv.Plan, district, id)
		if err != nil {
			return nil, err
		}
		if value == nil || register.PlanDigest(value) == schedule[key].Digest {
			continue
		}
		_, err = a.Secret(district) // once the district exists, its own register commits to its plans
		switch {
		case errors.Is(err, store.ErrNotFound):
			damaged = append(damaged, id)
		case err != nil:
			return nil, err
		}
	}
	return damaged, nil
}
