package districtconfig

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
)

// Merges returns the districts that the plan merges into its own district. It omits those that had already been merged
// when the plan was scheduled.
func (p *Plan) Merges() []string {
	if !bytes.Contains(p.File, []byte("continues")) { // most plans merge nothing, so do not parse them
		return nil
	}

	merged := source.District(p.Name, p.File).Continues
	if p.Base == nil {
		return merged
	}
	before := source.District("", p.Base).Continues
	return slices.DeleteFunc(merged, func(district string) bool { return slices.Contains(before, district) })
}

// mergesAny reports whether one of districts is among [Plan.Merges].
func (p *Plan) mergesAny(districts ...string) bool {
	return slices.ContainsFunc(districts, func(district string) bool {
		return bytes.Contains(p.File, []byte(district)) && slices.Contains(p.Merges(), district)
	})
}

// Title returns the title that the plan's file gives its district, or else the district's id.
func (p *Plan) Title() i18n.Text {
	return cmp.Or(source.District(p.Name, p.File).Title, i18n.Verbatim(p.District))
}

// PlansConcerning is like [Service.Plans] for one district, but adds the plans that will merge it into another
// district. The other district may not exist yet, and then has no history in which to find them. For a province, it
// adds the mergers of its members.
func (svc *Service) PlansConcerning(ctx context.Context, district string) ([]Plan, error) {
	state, err := svc.ConfigLog(ctx, district)
	if err != nil {
		return nil, err
	}
	isProvince := state.Timeline.Latest().Wards() != nil

	return svc.findPlans(ctx, func(p *Plan) bool {
		if p.District == district || p.mergesAny(district) {
			return true
		}
		return isProvince && len(p.Merges()) > 0 && source.District(p.Name, p.File).Province == district
	})
}

// findPlans is like [Service.Plans] for all reachable districts, but returns only the plans that match.
func (svc *Service) findPlans(ctx context.Context, matches func(*Plan) bool) ([]Plan, error) {
	plans, readErr := svc.UncheckedPlans(ctx, "")
	if _, err := directory.Missing(readErr); err != nil {
		return nil, err
	}
	return svc.genuinePlans(ctx, slices.DeleteFunc(plans, func(p Plan) bool { return !matches(&p) }))
}

// checkMergerIsNew refuses a file that merges the districts in continued, if one of them is already scheduled to be
// merged. A second date would not replace the first, and a merger cannot be undone.
//
// replaced is the key of the plan that the file replaces, or "". A plan whose date has passed is no obstacle either,
// because it has failed, and loading the file by hand is the remedy.
func (svc *Service) checkMergerIsNew(ctx context.Context, continued []string, replaced string, now time.Time) error {
	if len(continued) == 0 {
		return nil
	}

	isContinued := func(district string) bool { return slices.Contains(continued, district) }
	plans, err := svc.findPlans(ctx, func(p *Plan) bool {
		return p.key() != replaced && p.At.After(now) && p.mergesAny(continued...)
	})
	if err != nil {
		return err
	}
	if len(plans) == 0 {
		return nil
	}

	merged := plans[0].Merges()
	former := merged[slices.IndexFunc(merged, isContinued)]
	refusal := errs.New(errs.ErrInvalid, "the merger of “%s” is already scheduled for %s, and a merger has only one date", former, plans[0].Date())
	refusal.Err = blockingPlan{district: former, id: plans[0].ID}
	return refusal.WithHint("to change the date, first cancel the scheduled change")
}

// blockingPlan is the cause of an error that cancelling a plan would resolve.
type blockingPlan struct{ district, id string }

func (b blockingPlan) Error() string { return "scheduled change " + b.id }

// PlanToCancel returns the ID of the plan, and a district whose history lists it. The motcua command looks for this
// method, in order to print the command that cancels the plan.
func (b blockingPlan) PlanToCancel() (district, id string) { return b.district, b.id }
