package tenant

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/store"
)

// Plan is a district file or an adoption that is scheduled for a date. It is stored as JSON in [kv.Plan].
type Plan struct {
	// At is the time at which the date begins. By is the author, as the register will name them.
	At time.Time `json:"at"`
	By string    `json:"by"`
	// Name and File are the name and the text of the district file. Local has the files beside it that it
	// refers to, by name.
	Name   string            `json:"name"`
	File   []byte            `json:"file"`
	Beside map[string][]byte `json:"beside,omitempty"`
	// Base is the district's file at the time of scheduling, or nil if the district did not exist. Only the
	// differences between Base and File are recorded. Changes describes those differences.
	Base    []byte      `json:"base,omitempty"`
	Changes []i18n.Text `json:"changes,omitempty"`
	// Overrides names the things that a file for an earlier date also changes, as the author was warned.
	Overrides []i18n.Text `json:"overrides,omitempty"`
	// Author is By with their district. The plan lapses if they stop administering any district in Rights.
	Author planAuthor `json:"author,omitzero"`
	Rights []string   `json:"rights,omitempty"`
	// IsAlone is as in [LoadOptions].
	IsAlone bool `json:"alone,omitempty"`
	// Adoption is set if the plan is an adoption. Of the fields above, such a plan has only At and By.
	Adoption *Adoption `json:"adoption,omitempty"`

	// District and ID are the key of the plan's item, and [Registry.Plans] sets them. The id begins with the
	// date, as YYYY-MM-DD.
	District, ID string `json:"-"`
}

// planAuthor is the officer who scheduled a file.
type planAuthor struct {
	District, Officer string
	Door              string // always empty; it keeps the stored form of version 0.1.0
}

// PutPlan stores a plan of a district, and replaces any plan with the same id. The id must begin with the plan's
// date, as YYYY-MM-DD. If p is nil, PutPlan removes the plan.
func (r *Registry) PutPlan(ctx context.Context, district, id string, p *Plan) error {
	item := kv.Plan.Deletion(id)
	if p != nil {
		item = kv.Plan.JSON(id, p)
	}
	err := kv.Write(ctx, r.Store, district, item)
	r.plans.recheck()
	return Wrap(err)
}

// ReplacePlans removes some plans and stores others, under their District and ID. It writes each district in one
// transaction, and those that get plans first.
func (r *Registry) ReplacePlans(ctx context.Context, old, plans []Plan) (err error) {
	var districts []string
	items := map[string][]store.Item{}
	add := func(p Plan, item store.Item) {
		if items[p.District] == nil {
			districts = append(districts, p.District)
		}
		if !slices.ContainsFunc(items[p.District], func(o store.Item) bool { return o.Name == p.ID }) {
			items[p.District] = append(items[p.District], item)
		}
	}
	for _, p := range plans {
		add(p, kv.Plan.JSON(p.ID, &p))
	}
	for _, p := range old {
		add(p, kv.Plan.Deletion(p.ID))
	}
	for i := 0; err == nil && i < len(districts); i++ {
		err = kv.Write(ctx, r.Store, districts[i], items[districts[i]]...)
	}
	if len(plans) > 0 {
		r.plans.recheck()
	}
	return Wrap(err)
}

// recheck makes the engine read the plans at the next opportunity.
func (s *planSchedule) recheck() {
	s.known.Store(nil)
	s.next.Store(math.MinInt64)
}

// Date returns the date on which a stored plan takes effect.
func (p *Plan) Date() calendar.Date {
	on, _ := calendar.ParseDate(p.ID[:min(len(p.ID), len(time.DateOnly))])
	return on
}

// DropPlan removes a plan that [Registry.Plans] has returned.
func (r *Registry) DropPlan(ctx context.Context, p *Plan) error {
	return Wrap(kv.Plan.Delete(ctx, r.Store, p.District, p.ID))
}

// PlannedDates returns the dates for which a district has scheduled files, in order and without duplicates. It
// omits adoptions.
func (r *Registry) PlannedDates(ctx context.Context, district string) ([]calendar.Date, error) {
	plans, err := r.Plans(ctx, district)
	dates := []calendar.Date{}
	for _, p := range plans {
		if p.Adoption == nil && !slices.Contains(dates, p.Date()) {
			dates = append(dates, p.Date())
		}
	}
	return dates, Wrap(err)
}

// Plans returns the plans of a district, or of all districts for "", sorted by date. If some districts do not
// answer, it returns the plans of the others with a *node.MissingError.
func (r *Registry) Plans(ctx context.Context, district string) ([]Plan, error) {
	items, readErr := r.Items(ctx, kv.Plan, district)
	if _, err := node.Missing(readErr); err != nil {
		return nil, Wrap(err)
	}
	plans := make([]Plan, len(items))
	for i, item := range items {
		p, err := kv.Decode[Plan](item)
		if err != nil {
			return nil, Wrap(err)
		}
		p.District, p.ID = item.District, item.Name
		plans[i] = p
	}
	slices.SortStableFunc(plans, func(a, b Plan) int { return a.At.Compare(b.At) })
	return plans, readErr
}
