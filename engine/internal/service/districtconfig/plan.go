package districtconfig

import (
	"context"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/store"
)

// Plan is a district file that is scheduled to be applied on a future date. It is stored as JSON in the table kv.Plan.
// The configuration log records the plan's digest, so that nobody can alter a change that will be applied in its
// author's name.
type Plan struct {
	// At is the start of the scheduled date in the district's time zone.
	At time.Time `json:"at"`
	// Made is when File was scheduled. It is zero in a plan of release 0.12.0 or earlier.
	Made time.Time `json:"made,omitzero"`
	// By is the author to record in the configuration log.
	By string `json:"by"`
	// Name is the name of the district file.
	Name string `json:"name"`
	// File is the text of the district file.
	File []byte `json:"file"`
	// Beside holds the files that the district file refers to, such as procedures, by name.
	Beside map[string][]byte `json:"beside,omitempty"`
	// Base is the district's configuration at the time of scheduling, as a district file. Only the differences between
	// Base and File are applied. Base is nil if the district did not exist.
	Base []byte `json:"base,omitempty"`
	// Changes describes those differences for display.
	Changes []i18n.Text `json:"changes,omitempty"`
	// Overrides lists the conflicts that the author was warned about. A conflict is a setting that is changed both by
	// this plan and by a plan for an earlier date. This plan's values win, unless a further conflict has arisen by the
	// time it is due.
	Overrides []i18n.Text `json:"overrides,omitempty"`
	// Author identifies the officer in By and their home district.
	Author planAuthor `json:"author,omitzero"`
	// Rights lists the affected districts that the author administered at the time of scheduling. The plan is discarded
	// if the author no longer administers all of them.
	Rights []string `json:"rights,omitempty"`
	// IsAlone means that the author is only a local administrator, rather than the operator or an administrator of all
	// districts. Such an author may not change certain settings.
	IsAlone bool `json:"alone,omitempty"`
	// Salt is random data that is hashed with the plan. Without it, the digest could be used to guess an officer's name
	// after the name has been erased.
	Salt []byte `json:"salt,omitempty"`

	// District and ID form the plan's key in the store, and are set when the plan is read. ID begins with the date, as
	// YYYY-MM-DD.
	District, ID string `json:"-"`

	digest string // hash of the stored JSON from which the plan was read
}

// planAuthor identifies the officer who scheduled a district file.
type planAuthor struct {
	District, Officer string
}

func (p *Plan) item() store.Item { return kv.Plan.JSON(p.ID, p) }

// putFile stores a plan, replacing any plan with the same District and ID. The change is recorded in author's name. The
// plan gets a random salt, so that its digest in the configuration log cannot reveal the names in the file.
func (svc *Service) putFile(ctx context.Context, plan Plan, author string) error {
	plan.Salt = make([]byte, 32)
	if _, err := io.ReadFull(svc.config.Random, plan.Salt); err != nil {
		return fmt.Errorf("cannot generate a salt: %w", err)
	}

	stored, err := svc.Plans(ctx, plan.District)
	if err != nil {
		return err
	}
	replaced := slices.DeleteFunc(stored, func(other Plan) bool { return other.ID != plan.ID })
	return svc.ReplacePlans(ctx, replaced, []Plan{plan}, author)
}

// ReplacePlans removes the plans in old, and stores plans in their place. Plans are keyed by District and ID. The
// change is recorded in author's name.
//
// A digest of each plan is recorded in a configuration log, to detect tampering; see [Service.writePlans].
func (svc *Service) ReplacePlans(ctx context.Context, old, plans []Plan, author string) error {
	schedules, err := svc.scheduleChanges(ctx, old, plans)
	if err != nil {
		return err
	}

	// Queue the writes before the deletions. Only the first operation on a key is kept, so a plan that is overwritten
	// is not also deleted.
	items := map[string][]store.Item{}
	add := func(plan Plan, item store.Item) {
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

	// A new plan may be due before the next check for plans, so check again soon. A removal never makes anything due
	// sooner.
	if len(plans) > 0 {
		defer svc.plans.recheck() // also after an error, because some plans may have been stored
	}
	return svc.writePlans(ctx, schedules, items, author)
}

// writePlans records schedules in the configuration logs, and writes items, which hold the plans. Both maps are keyed
// by district. A district's schedule and items are written in one transaction.
//
// A plan for a district that does not exist yet is recorded in another district's log, and so needs two transactions.
// It is deleted before its record and stored after it, so that a crash leaves no plan that the log never scheduled.
func (svc *Service) writePlans(
	ctx context.Context, schedules map[string]configlog.Schedule, items map[string][]store.Item, author string,
) error {
	var later []string
	for _, district := range slices.Sorted(maps.Keys(items)) {
		isStored := func(item store.Item) bool { return len(item.Value) > 0 }
		switch {
		case schedules[district] != nil:
		case slices.ContainsFunc(items[district], isStored):
			later = append(later, district)
		default:
			if err := svc.putItems(ctx, district, items[district]); err != nil {
				return err
			}
		}
	}

	for _, district := range slices.Sorted(maps.Keys(schedules)) {
		if err := svc.recordSchedule(ctx, district, schedules[district], items[district], author); err != nil {
			return err
		}
	}
	for _, district := range later {
		if err := svc.putItems(ctx, district, items[district]); err != nil {
			return err
		}
	}
	return nil
}

// recheck discards the cached list of scheduled changes, so that the next call of [Service.ApplyPlans] reads them from
// the store.
func (s *planSchedule) recheck() {
	s.isOutdated.Store(true) // set first, so that the request survives if ApplyPlans is running now
	s.known.Store(nil)
	s.next.Store(math.MinInt64)
}

// Date returns the date on which a stored plan takes effect.
func (p *Plan) Date() calendar.Date { return configlog.PlanDate(p.ID) }

// ChangedProcedures returns the names of the procedures that the plan adds, removes or lists with another version,
// either for its own district or for a province's wards.
func (p *Plan) ChangedProcedures() (names []string) {
	if p.Base == nil { // the plan creates its district
		return nil
	}
	base := source.District("", p.Base).File
	file := source.District("", p.File).File
	before := slices.Concat(base.Procedures, base.WardProcedures)
	after := slices.Concat(file.Procedures, file.WardProcedures)

	for _, listed := range slices.Concat(before, after) {
		matches := func(other organisation.Procedure) bool {
			keepsVersion := other.Version == 0 || listed.Version == 0 // the file gives no number
			return other.Name == listed.Name && (keepsVersion || other.Version == listed.Version)
		}
		if !slices.ContainsFunc(before, matches) || !slices.ContainsFunc(after, matches) {
			names = AppendNew(names, listed.Name)
		}
	}
	return names
}

// DropPlan cancels a scheduled change that was returned by [Service.Plans]. The configuration log records the
// cancellation in author's name.
func (svc *Service) DropPlan(ctx context.Context, p *Plan, author string) error {
	return svc.ReplacePlans(ctx, []Plan{*p}, nil, author)
}

// PlannedDates returns the dates for which district files are scheduled, in ascending order and without duplicates. If
// district is "", it covers all districts.
func (svc *Service) PlannedDates(ctx context.Context, district string) ([]calendar.Date, error) {
	plans, err := svc.Plans(ctx, district)
	dates := []calendar.Date{}
	for _, p := range plans {
		if !slices.Contains(dates, p.Date()) {
			dates = append(dates, p.Date())
		}
	}
	return dates, errmap.Wrap(err)
}

// Plans returns the changes that are scheduled for a district, sorted by date. If district is "", it covers all
// districts. It omits any plan that does not match the digest in the configuration log, because that plan may have been
// tampered with.
func (svc *Service) Plans(ctx context.Context, district string) ([]Plan, error) {
	plans, err := svc.UncheckedPlans(ctx, district)
	if err != nil {
		return nil, err
	}
	return svc.genuinePlans(ctx, plans)
}

// UncheckedPlans returns the changes that are scheduled for a district, sorted by date. If district is "", it covers
// all districts. Unlike [Service.Plans], it does not verify the plans against their digests in the configuration log,
// so a plan must be verified before it is applied.
//
// If some districts are unreachable, it returns the plans of the others together with a *directory.MissingError.
func (svc *Service) UncheckedPlans(ctx context.Context, district string) ([]Plan, error) {
	items, readErr := svc.Items(ctx, kv.Plan, district)
	if _, err := directory.Missing(readErr); err != nil {
		return nil, errmap.Wrap(err)
	}

	var plans []Plan
	for _, item := range items {
		if plan, err := decodePlan(item); err == nil { // skip unreadable plans; an audit reports them
			plans = append(plans, plan)
		}
	}
	slices.SortStableFunc(plans, func(a, b Plan) int { return a.At.Compare(b.At) })
	return plans, readErr
}
