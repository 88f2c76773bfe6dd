package snapshot

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/presenter"
)

// ExternalCases returns the external cases in one district's lists as of the call's time, sorted by code.
func (s *Snapshot) ExternalCases(ctx context.Context, district string) (all []presenter.ExternalCase, err error) {
	all, isKnown := s.external[district]
	if isKnown {
		return all, nil
	}
	if s.external == nil {
		s.external = map[string][]presenter.ExternalCase{}
	}
	if all, err = s.ExternalCasesAt(ctx, district, time.Time{}); err == nil {
		s.external[district] = all
	}
	return all, err
}

// ExternalCasesAt is ExternalCases as of the earlier time at, or as of the call's time if at is zero.
func (s *Snapshot) ExternalCasesAt(ctx context.Context, district string, at time.Time) ([]presenter.ExternalCase, error) {
	stored, err := s.Districts.Lists(ctx, district)
	if err != nil || len(stored) == 0 {
		return nil, err
	}
	d, err := s.District(ctx, district)
	if errors.Is(err, errs.ErrNotFound) { // it did not exist yet
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	cal, isNow := d.Calendar(), at.IsZero() && !s.IsPast
	if at.IsZero() {
		if at, err = s.Now(ctx); err != nil {
			return nil, err
		}
	}
	lists := map[string][]externallist.List{} // by system
	for _, l := range stored {
		if made := externallist.ListTime(cal, l.Day); isNow && made.After(at) {
			at = made // a stored list counts even if the clock says it is not made yet
		}
		lists[l.System] = append(lists[l.System], l.List)
	}
	var all []presenter.ExternalCase
	staff := presenter.NewStaff(d)
	reminders := d.Register.Reminders()
	for _, system := range slices.Sorted(maps.Keys(lists)) {
		m, err := districts.ReadLists(lists[system], d, at)
		if err != nil { // the system has no list up to that time
			continue
		}
		signs := m.Signs
		for seen := range m.All() {
			row := presenter.ExternalCase{District: d, System: system, DailyReport: m, Seen: seen, Staff: staff, Reminder: reminders[seen[0].Code]}
			for len(signs) > 0 && signs[0].Code == seen[0].Code {
				row.Signs, signs = append(row.Signs, signs[0]), signs[1:]
			}
			all = append(all, row)
		}
	}
	// If two systems name the same case, the later list wins.
	slices.SortStableFunc(all, func(a, b presenter.ExternalCase) int {
		return cmp.Or(cmp.Compare(a.Code(), b.Code()), cmp.Compare(b.Last().Day, a.Last().Day))
	})
	return slices.CompactFunc(all, func(a, b presenter.ExternalCase) bool { return a.Code() == b.Code() }), nil
}
