package districts

import (
	"context"
	"fmt"
	"io"
	"math"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/store"
)

// Plan is a district file that is scheduled for a date. It is stored as JSON in [kv.Plan], and a
// register commits to its digest, so that nobody can alter what will be recorded under the name of its author.
type Plan struct {
	// At is the time at which the date begins.
	At time.Time `json:"at"`
	// By is the author, as the register will name them.
	By string `json:"by"`
	// Name is the name of the district file.
	Name string `json:"name"`
	// File is the text of the district file.
	File []byte `json:"file"`
	// Beside has the files beside the district file to which it refers, by name.
	Beside map[string][]byte `json:"beside,omitempty"`
	// Base is the district's file at the time of scheduling, or nil if the district did not exist. Only the
	// differences between Base and File are recorded.
	Base []byte `json:"base,omitempty"`
	// Changes describes those differences.
	Changes []i18n.Text `json:"changes,omitempty"`
	// Overrides names the things that a file for an earlier date also changes, as the author was warned.
	Overrides []i18n.Text `json:"overrides,omitempty"`
	// Author is By with their district.
	Author planAuthor `json:"author,omitzero"`
	// Rights lists districts that the author administers. The plan lapses if they stop administering any of them.
	Rights []string `json:"rights,omitempty"`
	// IsAlone is as in [LoadOptions].
	IsAlone bool `json:"alone,omitempty"`
	// Salt keeps the digest of a file from revealing a name that is erased later.
	Salt []byte `json:"salt,omitempty"`
	// Adoption is set only in plans of 0.4.0. Of the fields above, such a plan has only At and By.
	Adoption *oldAdoption `json:"adoption,omitempty"`

	// District and ID are the key of the plan's item, and [Service.Plans] sets them. The id begins with the
	// date, as YYYY-MM-DD.
	District, ID string `json:"-"`

	digest string // of the item from which the plan was read
}

// planAuthor is the officer who scheduled a file.
type planAuthor struct {
	District, Officer string
}

func (p *Plan) item() store.Item { return kv.Plan.JSON(p.ID, p) }

// putFile stores a scheduled file with a new salt, and replaces any plan with the same District and ID.
func (svc *Service) putFile(ctx context.Context, plan Plan, by string) error {
	plan.Salt = make([]byte, 32)
	if _, err := io.ReadFull(svc.config.Random, plan.Salt); err != nil {
		return fmt.Errorf("cannot generate a salt: %w", err)
	}

	stored, err := svc.Plans(ctx, plan.District)
	if err != nil {
		return err
	}
	replaced := slices.DeleteFunc(stored, func(other Plan) bool { return other.ID != plan.ID })
	return svc.ReplacePlans(ctx, replaced, []Plan{plan}, by)
}

// ReplacePlans removes some plans and stores others, under their District and ID. The registers record that first,
// with by as the author. It then writes the items of each district in one transaction, beginning with the districts
// that get plans. If that fails, the items may differ from the commitments until the call is repeated.
func (svc *Service) ReplacePlans(ctx context.Context, old, plans []Plan, by string) error {
	if err := svc.recordPlans(ctx, old, plans, by); err != nil {
		return err
	}

	// The first item under a key wins. The new plans come first, so a plan that is replaced is not also deleted. That
	// order also limits the harm of an interruption: an old item that is left behind is ignored if a register has
	// recorded its removal, but a new plan without its item is not applied.
	var districts []string
	items := map[string][]store.Item{}
	add := func(plan Plan, item store.Item) {
		if items[plan.District] == nil {
			districts = append(districts, plan.District)
		}
		hasSameKey := func(other store.Item) bool { return other.Name == plan.ID }
		if !slices.ContainsFunc(items[plan.District], hasSameKey) {
			items[plan.District] = append(items[plan.District], item)
		}
	}
	for _, plan := range plans {
		add(plan, plan.item())
	}
	for _, plan := range old {
		add(plan, kv.Plan.Deletion(plan.ID))
	}

	// A new plan may be due before the engine would next look for plans. A removal makes nothing due sooner.
	if len(plans) > 0 {
		defer svc.plans.recheck() // also after an error, because some plans may have been stored
	}
	for _, district := range districts {
		if err := kv.Write(ctx, svc.Store, district, items[district]...); err != nil {
			return errmap.Wrap(err)
		}
	}
	return nil
}

// recheck makes the engine read the plans at the next opportunity.
func (s *planSchedule) recheck() {
	s.isOutdated.Store(true) // first, so that a check which overwrites the other two sees it
	s.known.Store(nil)
	s.next.Store(math.MinInt64)
}

// Date returns the date on which a stored plan takes effect.
func (p *Plan) Date() calendar.Date { return configlog.PlanDate(p.ID) }

// DropPlan removes a plan that [Service.Plans] has returned. The register records by as the author of the removal.
func (svc *Service) DropPlan(ctx context.Context, p *Plan, by string) error {
	return svc.ReplacePlans(ctx, []Plan{*p}, nil, by)
}

// PlannedDates returns the dates for which a district has scheduled files, in order and without duplicates. It
// omits adoptions.
func (svc *Service) PlannedDates(ctx context.Context, district string) ([]calendar.Date, error) {
	plans, err := svc.Plans(ctx, district)
	dates := []calendar.Date{}
	for _, p := range plans {
		if p.Adoption == nil && !slices.Contains(dates, p.Date()) {
			dates = append(dates, p.Date())
		}
	}
	return dates, errmap.Wrap(err)
}

// Plans returns the plans of a district, sorted by date. It omits those that do not match the register.
func (svc *Service) Plans(ctx context.Context, district string) ([]Plan, error) {
	plans, err := svc.UncheckedPlans(ctx, district)
	if err != nil {
		return nil, err
	}
	return svc.genuinePlans(ctx, plans)
}

// UncheckedPlans returns the stored plans of a district, or of all districts for "", sorted by date. It reads no
// register, so nothing may be recorded from the result. If some districts do not answer, it returns the plans of the
// others with a *directory.MissingError.
func (svc *Service) UncheckedPlans(ctx context.Context, district string) ([]Plan, error) {
	items, readErr := svc.Items(ctx, kv.Plan, district)
	if _, err := directory.Missing(readErr); err != nil {
		return nil, errmap.Wrap(err)
	}

	var plans []Plan
	for _, item := range items {
		if plan, err := decodePlan(item); err == nil { // an audit reports the others
			plans = append(plans, plan)
		}
	}
	slices.SortStableFunc(plans, func(a, b Plan) int { return a.At.Compare(b.At) })
	return plans, readErr
}
