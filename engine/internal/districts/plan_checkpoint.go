package districts

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/store"
)

// decodePlan returns the plan that an item holds, without comparing it with a register.
func decodePlan(item store.Item) (Plan, error) {
	var plan Plan
	err := json.Unmarshal(item.Value, &plan)
	plan.District = item.District
	plan.ID = item.Name
	plan.digest = configlog.PlanDigest(item.Value)
	return plan, err
}

func (p *Plan) key() string { return configlog.PlanKey(p.District, p.ID) }

// planConfigLog returns the register that commits to a plan, which is that of the plan's district. Until that district
// exists, it is the register that the plan names. A forger could name an empty one, which accepts any plan, so that
// one yields to any register that has the plan in its schedule.
func (svc *Service) planConfigLog(ctx context.Context, plan *Plan) (*configlog.State, error) {
	own, err := svc.configLogToChange(ctx, plan.District)
	if err != nil {
		return nil, err
	}
	if own.Position > 0 { // the register of a district that does not exist is empty
		return own, nil
	}

	named, err := svc.namedConfigLog(ctx, plan, own)
	if err != nil {
		return nil, err
	}
	if named.Position > 0 {
		return named, nil
	}

	scheduling, err := svc.schedulingConfigLog(ctx, plan)
	if err != nil {
		return nil, err
	}
	// If no register has the plan, the result is the empty one, and genuinePlans attributes the plan to the operator.
	return cmp.Or(scheduling, named), nil
}

// schedulingConfigLog searches all registers for one in which a plan is still scheduled. It returns nil if there is
// none, and fails if any district cannot be read.
func (svc *Service) schedulingConfigLog(ctx context.Context, plan *Plan) (*configlog.State, error) {
	districts, err := svc.Store.Districts(ctx)
	if err != nil {
		return nil, errmap.Wrap(err)
	}

	for _, district := range districts {
		state, err := svc.configLogAsListed(ctx, district)
		if err != nil {
			return nil, err
		}
		if state.Schedule()[plan.key()].Digest != "" {
			return state, nil
		}
	}
	return nil, nil
}

// configLogAsListed returns a register at the position with which the store has listed its district, or later. It
// reads the register afresh only if the cache cannot supply that.
func (svc *Service) configLogAsListed(ctx context.Context, listed store.District) (*configlog.State, error) {
	if state, err := svc.Node.ConfigLogs.Get(ctx, listed.Name); err == nil {
		if state.Position >= listed.ConfigLog {
			return state, nil
		}
	}
	return svc.configLogToChange(ctx, listed.Name)
}

// namedConfigLog returns the first register that exists, among those of the districts that a plan's file continues and
// then that of its author. If none exists, it returns own.
func (svc *Service) namedConfigLog(ctx context.Context, plan *Plan, own *configlog.State) (*configlog.State, error) {
	continued := source.District(plan.Name, plan.File).Continues
	for _, district := range append(continued, plan.Author.District) {
		if district == "" { // the operator has no district
			continue
		}

		state, err := svc.configLogToChange(ctx, district)
		if err != nil {
			return nil, err
		}
		if state.Position > 0 {
			return state, nil
		}
	}
	return own, nil
}

// planConfigLogs is planConfigLog for each of some plans. Plans of one existing district share a read of its register.
func (svc *Service) planConfigLogs(ctx context.Context, plans []Plan) ([]*configlog.State, error) {
	states := make([]*configlog.State, len(plans))
	existing := map[string]*configlog.State{}
	for i := range plans {
		if state, ok := existing[plans[i].District]; ok {
			states[i] = state
			continue
		}

		state, err := svc.planConfigLog(ctx, &plans[i])
		if err != nil {
			return nil, err
		}
		states[i] = state
		// An empty register is not shared, because each plan of a district that does not exist may name another one.
		if state.Position > 0 {
			existing[state.District] = state
		}
	}
	return states, nil
}

// genuinePlans returns those plans that match their commitments. It also keeps a plan that no register could have
// recorded, as when the operator schedules a new district that continues none. Nothing proves the author of such a
// plan, so it is attributed to the operator.
func (svc *Service) genuinePlans(ctx context.Context, plans []Plan) (genuine []Plan, err error) {
	states, err := svc.planConfigLogs(ctx, plans)
	if err != nil {
		return nil, err
	}

	for i, plan := range plans {
		commitment := states[i].Schedule()[plan.key()]
		switch {
		case commitment.Digest == plan.digest:
			plan.By = commitment.By // the register is what proves the author
		case states[i].Position == 0: // no register could have recorded the plan
			plan.By = configlog.CommandLine
		default: // the item was altered, or its register has no commitment to it
			continue
		}
		genuine = append(genuine, plan)
	}
	return genuine, nil
}

// recordPlans records that the old plans are no longer scheduled, and commits to the new ones.
func (svc *Service) recordPlans(ctx context.Context, old, plans []Plan, by string) error {
	all := slices.Concat(old, plans) // a new plan comes later, and so overwrites an old one with the same key
	states, err := svc.planConfigLogs(ctx, all)
	if err != nil {
		return err
	}

	schedules := map[string]configlog.Schedule{}
	for i, plan := range all {
		// No register exists that could record the plan. If it is still stored when its district is created,
		// withWaitingPlans commits to it then.
		if states[i].Position == 0 {
			continue
		}

		var commitment configlog.Plan // the zero value says that the plan is no longer scheduled
		if isNew := i >= len(old); isNew {
			commitment = configlog.Plan{Digest: configlog.PlanDigest(plan.item().Value), By: plan.By}
		}
		district := states[i].District
		if schedules[district] == nil {
			schedules[district] = configlog.Schedule{}
		}
		schedules[district][plan.key()] = commitment
	}

	for _, district := range slices.Sorted(maps.Keys(schedules)) {
		if err := svc.recordSchedule(ctx, district, schedules[district], by); err != nil {
			return err
		}
	}
	return nil
}

// recordSchedule appends changes of the schedule to a register, unless an earlier attempt or another node has done so.
func (svc *Service) recordSchedule(ctx context.Context, district string, changes configlog.Schedule, by string) error {
	return svc.AppendEvidence(ctx, district, by, func(s *configlog.State) ([]configlog.Record, error) {
		for key, commitment := range changes {
			if recorded, ok := s.Schedule()[key]; !ok || recorded != commitment {
				return []configlog.Record{configlog.Evidence(configlog.ScheduleKind, "", changes)}, nil
			}
		}
		return nil, nil
	})
}

// withWaitingPlans adds to the first records of a district the commitments to the plans that it already has. Once the
// district exists, its plans are compared with its own register, and genuinePlans would reject them without these.
func (svc *Service) withWaitingPlans(
	ctx context.Context, empty *configlog.State, records []configlog.Record, by string, now time.Time,
) ([]configlog.Record, error) {
	plans, err := svc.Plans(ctx, empty.District)
	if err != nil {
		return nil, err
	}
	if len(plans) == 0 {
		return records, nil
	}

	waiting := configlog.Schedule{}
	for _, plan := range plans {
		waiting[plan.key()] = configlog.Plan{Digest: plan.digest, By: plan.By}
	}
	evidence := []configlog.Record{configlog.Evidence(configlog.ScheduleKind, "", waiting)}

	state, err := empty.With(records)
	if err != nil {
		return nil, err
	}
	more, err := state.RecordsForEvidence(evidence, by, now)
	if err != nil {
		return nil, err
	}
	return append(records, more...), nil
}

// dropDamagedPlans removes and returns the plans of a district whose date has come, and whose items are missing,
// altered or unknown to the register. The results have only a District and an ID. A later plan is left alone, because
// another engine may be storing it.
func (svc *Service) dropDamagedPlans(ctx context.Context, district string, now time.Time) (damaged []Plan, err error) {
	items, err := svc.Items(ctx, kv.Plan, district)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	state, err := svc.configLogToChange(ctx, district)
	if err != nil {
		return nil, err
	}

	for _, id := range state.DamagedPlans(kv.Values(items)) {
		plan := Plan{District: district, ID: id}
		if plan.Date() <= state.LatestCalendar().DateOf(now) {
			damaged = append(damaged, plan)
		}
	}
	return damaged, svc.ReplacePlans(ctx, damaged, nil, configlog.CommandLine)
}
