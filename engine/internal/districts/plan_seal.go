package districts

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/store"
)

// decodePlan returns the plan that an item holds, without comparing it with a register.
func decodePlan(item store.Item) (Plan, error) {
	var p Plan
	err := json.Unmarshal(item.Value, &p)
	p.District, p.ID = item.District, item.Name
	p.digest = register.PlanDigest(item.Value)
	return p, err
}

func (p *Plan) key() string { return register.PlanKey(p.District, p.ID) }

// planRegister returns the register that commits to a plan, which is that of the plan's district. Until that district
// exists, it is the register that the plan names. A forger could name an empty one, which accepts any plan, so that
// one yields to any register that has the plan in its schedule.
func (svc *Service) planRegister(ctx context.Context, p *Plan) (*register.State, error) {
	own, err := svc.registerToChange(ctx, p.District)
	if err != nil || own.Position > 0 {
		return own, err
	}
	named, err := svc.namedRegister(ctx, p, own)
	if err != nil || named.Position > 0 {
		return named, err
	}
	scheduling, err := svc.schedulingRegister(ctx, p)
	return cmp.Or(scheduling, named), err
}

// schedulingRegister searches all registers for one in which a plan is still scheduled. It returns nil if there is
// none, and fails if any district cannot be read.
func (svc *Service) schedulingRegister(ctx context.Context, p *Plan) (*register.State, error) {
	districts, err := svc.Store.Districts(ctx)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	for _, d := range districts {
		state, err := svc.Node.Registers.Get(ctx, d.Name)
		if err != nil || state.Position < d.Register {
			state, err = svc.registerToChange(ctx, d.Name)
		}
		if err != nil {
			return nil, err
		}
		if state.Schedule()[p.key()].Digest != "" {
			return state, nil
		}
	}
	return nil, nil
}

// namedRegister returns the register of the first district that a plan's file continues, or else that of its author.
// If none of them exists, it returns own.
func (svc *Service) namedRegister(ctx context.Context, p *Plan, own *register.State) (*register.State, error) {
	for _, district := range append(source.District(p.Name, p.File).Continues, p.Author.District) {
		if district == "" {
			continue
		}
		state, err := svc.registerToChange(ctx, district)
		if err != nil || state.Position > 0 {
			return state, err
		}
	}
	return own, nil
}

// planRegisters is planRegister for each of some plans. It reads the register of an existing district once.
func (svc *Service) planRegisters(ctx context.Context, plans []Plan) ([]*register.State, error) {
	states := make([]*register.State, len(plans))
	read := map[string]*register.State{}
	for i := range plans {
		states[i] = read[plans[i].District]
		if states[i] != nil {
			continue
		}
		state, err := svc.planRegister(ctx, &plans[i])
		if err != nil {
			return nil, err
		}
		states[i] = state
		if state.Position > 0 {
			read[state.District] = state
		}
	}
	return states, nil
}

// genuinePlans returns those plans that match their commitments. It also keeps a plan that no register could have
// recorded. Nothing proves the author of such a plan, so it is attributed to the operator.
func (svc *Service) genuinePlans(ctx context.Context, plans []Plan) (genuine []Plan, err error) {
	states, err := svc.planRegisters(ctx, plans)
	if err != nil {
		return nil, err
	}
	for i, p := range plans {
		recorded := states[i].Schedule()[p.key()]
		switch {
		case recorded.Digest == p.digest:
			p.By = recorded.By
		case states[i].Position == 0:
			p.By = register.CommandLine
		default:
			continue
		}
		genuine = append(genuine, p)
	}
	return genuine, nil
}

// recordPlans records that the old plans are no longer scheduled, and commits to the new ones.
func (svc *Service) recordPlans(ctx context.Context, old, plans []Plan, by string) error {
	all := slices.Concat(old, plans)
	states, err := svc.planRegisters(ctx, all)
	if err != nil {
		return err
	}
	schedules := map[string]register.Schedule{}
	for i, p := range all {
		if states[i].Position == 0 {
			continue
		}
		district := states[i].District
		if schedules[district] == nil {
			schedules[district] = register.Schedule{}
		}
		var commitment register.Plan
		if i >= len(old) {
			commitment = register.Plan{Digest: register.PlanDigest(p.item().Value), By: p.By}
		}
		schedules[district][p.key()] = commitment
	}
	for _, district := range slices.Sorted(maps.Keys(schedules)) {
		if err := svc.recordSchedule(ctx, district, schedules[district], by); err != nil {
			return err
		}
	}
	return nil
}

// recordSchedule appends changes of the schedule to a register, unless an earlier attempt or another node has done so.
func (svc *Service) recordSchedule(ctx context.Context, district string, changes register.Schedule, by string) error {
	return svc.AppendEvidence(ctx, district, by, func(s *register.State) ([]register.Record, error) {
		for key, commitment := range changes {
			if recorded, ok := s.Schedule()[key]; !ok || recorded != commitment {
				return []register.Record{register.Evidence(register.ScheduleKind, "", changes)}, nil
			}
		}
		return nil, nil
	})
}

// withWaitingPlans adds to the first records of a district the commitments to the plans that it already has.
func (svc *Service) withWaitingPlans(ctx context.Context, empty *register.State, records []register.Record, by string, now time.Time) ([]register.Record, error) {
	plans, err := svc.Plans(ctx, empty.District)
	if err != nil || len(plans) == 0 {
		return records, err
	}
	waiting := register.Schedule{}
	for _, p := range plans {
		waiting[p.key()] = register.Plan{Digest: p.digest, By: p.By}
	}
	state, err := empty.With(records)
	if err != nil {
		return nil, err
	}
	more, err := state.RecordsForEvidence([]register.Record{register.Evidence(register.ScheduleKind, "", waiting)}, by, now)
	return append(records, more...), err
}

// dropDamagedPlans removes and returns the plans of a district whose date has come, and whose items are missing,
// altered or unknown to the register. The results have only a District and an ID. A later plan is left alone, because
// another engine may be storing it.
func (svc *Service) dropDamagedPlans(ctx context.Context, district string, now time.Time) (damaged []Plan, err error) {
	items, err := svc.Items(ctx, kv.Plan, district)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	state, err := svc.registerToChange(ctx, district)
	if err != nil {
		return nil, err
	}
	for _, id := range state.DamagedPlans(kv.Values(items)) {
		p := Plan{District: district, ID: id}
		if p.Date() <= state.LatestCalendar().DateOf(now) {
			damaged = append(damaged, p)
		}
	}
	return damaged, svc.ReplacePlans(ctx, damaged, nil, register.CommandLine)
}
