package districtconfig

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/store"
)

// decodePlan decodes a stored plan and computes its digest. It does not check the plan for tampering; genuinePlans does
// that.
func decodePlan(item store.Item) (Plan, error) {
	var plan Plan
	err := json.Unmarshal(item.Value, &plan)
	plan.District = item.District
	plan.ID = item.Name
	plan.digest = configlog.PlanDigest(item.Value)
	return plan, err
}

func (p *Plan) key() string { return configlog.PlanKey(p.District, p.ID) }

// planConfigLog returns the configuration log that should hold the digest of a plan. The digest is used to detect
// tampering with the stored plan.
//
// It returns the first of these that exists, or else an empty log:
//
//   - the log of the plan's district;
//   - the log of a district that the plan merges;
//   - the log of the author's district;
//   - any log that records the plan, in case a forger has removed those districts from the plan.
func (svc *Service) planConfigLog(ctx context.Context, plan *Plan) (*configlog.State, error) {
	own, err := svc.configLogToChange(ctx, plan.District)
	if err != nil {
		return nil, err
	}
	if own.Position > 0 { // a district that does not exist has an empty log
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
	// If no log has the plan, return the empty log. genuinePlans then attributes the plan to the operator.
	return cmp.Or(scheduling, named), nil
}

// schedulingConfigLog searches all districts for a configuration log that lists the given plan as still scheduled. Such
// a log holds a hash with which the plan can be verified. Searching every district is a last resort.
//
// It returns nil if there is no such log, and fails if a log cannot be read.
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

// configLogAsListed returns the configuration log of a district that Store.Districts has listed. The result is at least
// as recent as the listing. A cached log is used if it is recent enough.
func (svc *Service) configLogAsListed(ctx context.Context, listed store.District) (*configlog.State, error) {
	if state, err := svc.Node.ConfigLogs.Get(ctx, listed.Name); err == nil {
		if state.Position >= listed.ConfigLog {
			return state, nil
		}
	}
	return svc.configLogToChange(ctx, listed.Name)
}

// namedConfigLog chooses where to record the digest of a plan that creates a new district. The digest protects the plan
// against tampering, but the new district has no configuration log to hold it yet.
//
// It tries the districts that the plan merges, then the district of the plan's author, and returns the first log that
// exists. If there is none, it returns own, the new district's empty log.
func (svc *Service) namedConfigLog(ctx context.Context, plan *Plan, own *configlog.State) (*configlog.State, error) {
	continued := source.District(plan.Name, plan.File).Continues
	for _, district := range append(continued, plan.Author.District) {
		if district == "" { // the author is the operator, who belongs to no district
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

// planConfigLogs returns, for each plan, the configuration log that should hold the plan's digest. It is like calling
// planConfigLog in a loop, but reads each district's log only once.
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
		// Do not cache an empty log. Plans for a district that does not exist yet are recorded in other districts'
		// logs, and each plan may use a different one.
		if state.Position > 0 {
			existing[state.District] = state
		}
	}
	return states, nil
}

// genuinePlans filters out the plans that may have been tampered with. A plan is kept if its digest matches the digest
// in the configuration log. The plan's author, By, is then taken from the log.
//
// A plan is also kept if no log exists that could have recorded it, as when the operator schedules an entirely new
// district. Nothing proves who wrote such a plan, so By is set to the operator.
func (svc *Service) genuinePlans(ctx context.Context, plans []Plan) (genuine []Plan, err error) {
	states, err := svc.planConfigLogs(ctx, plans)
	if err != nil {
		return nil, err
	}

	for i, plan := range plans {
		commitment := states[i].Schedule()[plan.key()]
		switch {
		case commitment.Digest == plan.digest:
			plan.By = commitment.By // only the log proves who the author is
		case states[i].Position == 0: // no log could have recorded the plan
			plan.By = configlog.CommandLine
		default: // the plan was altered, or the log does not list it as scheduled
			continue
		}
		genuine = append(genuine, plan)
	}
	return genuine, nil
}

// scheduleChanges returns what each district's configuration log must record when plans are cancelled or scheduled.
//
// old holds the plans that are no longer scheduled. plans holds the new ones, which are recorded with their digests so
// that tampering can be detected.
func (svc *Service) scheduleChanges(ctx context.Context, old, plans []Plan) (map[string]configlog.Schedule, error) {
	all := slices.Concat(old, plans) // new plans come last, so that they overwrite old plans with the same key
	states, err := svc.planConfigLogs(ctx, all)
	if err != nil {
		return nil, err
	}

	schedules := map[string]configlog.Schedule{}
	for i, plan := range all {
		// No log exists yet that could record the plan. If the plan is still stored when its district is created,
		// withWaitingPlans records it then.
		if states[i].Position == 0 {
			continue
		}

		var commitment configlog.Plan // the zero value means that the plan is no longer scheduled
		if isNew := i >= len(old); isNew {
			commitment = configlog.Plan{Digest: configlog.PlanDigest(plan.item().Value), By: plan.By}
		}
		districts, err := svc.recordingDistricts(ctx, &plan, states[i])
		if err != nil {
			return nil, err
		}
		for _, district := range districts {
			if schedules[district] == nil {
				schedules[district] = configlog.Schedule{}
			}
			schedules[district][plan.key()] = commitment
		}
	}
	return schedules, nil
}

// recordingDistricts returns the districts whose configuration logs record that plan is scheduled or cancelled. The
// log in holder is the one against which the plan is verified. A merger into a new district is also recorded by each
// district that it ends, so that all their histories show it.
func (svc *Service) recordingDistricts(ctx context.Context, plan *Plan, holder *configlog.State) ([]string, error) {
	districts := []string{holder.District}
	if holder.District == plan.District {
		return districts, nil
	}

	for _, former := range plan.Merges() {
		state, err := svc.configLogToChange(ctx, former)
		if err != nil {
			return nil, err
		}
		if state.Position > 0 { // a record would create a district that does not exist
			districts = AppendNew(districts, former)
		}
	}
	return districts, nil
}

// recordSchedule appends a record to a district's configuration log that says which plans have been scheduled or
// unscheduled, and writes items with it. It appends no record if the log already has all the changes, as it may after
// an earlier attempt or a call on another node.
func (svc *Service) recordSchedule(
	ctx context.Context, district string, changes configlog.Schedule, items []store.Item, by string,
) error {
	schedule := func(state *configlog.State, now time.Time) ([]configlog.Record, []store.Item, error) {
		for key, commitment := range changes {
			if recorded, ok := state.Schedule()[key]; !ok || recorded != commitment {
				evidence := configlog.Evidence(configlog.ScheduleKind, "", changes)
				records, err := state.RecordsForEvidence([]configlog.Record{evidence}, by, now)
				return records, items, err
			}
		}
		return nil, items, nil
	}
	_, err := svc.appendChange(ctx, district, schedule)
	return err
}

// withWaitingPlans is called when a district is created. Changes may already be scheduled for the district, and its
// configuration log must record their digests. Otherwise genuinePlans would reject them as forged once the district
// exists.
//
// It takes the district's empty log and its first records. It returns those records, plus a record of the digests if
// there are any.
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

// dropDamagedPlans removes and returns a district's damaged plans whose date has come. A plan is damaged if its stored
// data is missing or altered, or if the configuration log never recorded it. Only District and ID are set in the
// results.
//
// A plan for a future date is left alone, because it may only look damaged if another engine has just replaced it.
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
