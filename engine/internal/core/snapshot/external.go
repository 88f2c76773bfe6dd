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
func (s *Snapshot) ExternalCases(ctx context.Context, district string) ([]presenter.ExternalCase, error) {
	if known, ok := s.external[district]; ok {
		return known, nil
	}
	if s.external == nil {
		s.external = map[string][]presenter.ExternalCase{}
	}

	cases, err := s.ExternalCasesAt(ctx, district, time.Time{})
	if err != nil {
		return nil, err
	}
	s.external[district] = cases
	return cases, nil
}

// ExternalCasesAt is ExternalCases as of the earlier time at, or as of the call's time if at is zero.
func (s *Snapshot) ExternalCasesAt(
	ctx context.Context, district string, at time.Time,
) ([]presenter.ExternalCase, error) {
	stored, err := s.Districts.Lists(ctx, district)
	if err != nil {
		return nil, err
	}
	if len(stored) == 0 { // a district without lists is spared the reads below
		return nil, nil
	}

	described, err := s.District(ctx, district)
	if errors.Is(err, errs.ErrNotFound) { // the lists are today's, but the query is about a time before the district
		return nil, nil
	}
	if err != nil {
		return nil, err
	}

	isNow := at.IsZero() && !s.IsPast
	if at.IsZero() {
		at, err = s.Now(ctx)
		if err != nil {
			return nil, err
		}
	}

	cal := described.Calendar()
	bySystem := map[string][]externallist.List{}
	for _, list := range stored {
		// A query about the present is never as of a time before the latest list was made. A list that is dated after
		// today, which the operator may store, would otherwise be ignored by ReadLists.
		if made := externallist.ListTime(cal, list.Day); isNow && made.After(at) {
			at = made
		}
		bySystem[list.System] = append(bySystem[list.System], list.List)
	}
	return casesInLists(described, bySystem, at), nil
}

// casesInLists returns the cases that the lists of a district's official systems name up to a time, sorted by code.
func casesInLists(
	district *presenter.District, bySystem map[string][]externallist.List, at time.Time,
) []presenter.ExternalCase {
	var cases []presenter.ExternalCase
	staff := presenter.NewStaff(district)
	reminders := district.Register.Reminders()
	for _, system := range slices.Sorted(maps.Keys(bySystem)) {
		report, err := districts.ReadLists(bySystem[system], district, at)
		if err != nil { // the system has no list up to that time
			continue
		}

		// The signs are in the same order as the cases, so each case takes its own from the front.
		signs := report.Signs
		for seen := range report.All() {
			code := seen[0].Code
			external := presenter.ExternalCase{
				District:    district,
				System:      system,
				DailyReport: report,
				Seen:        seen,
				Staff:       staff,
				Reminder:    reminders[code],
			}
			for len(signs) > 0 && signs[0].Code == code {
				external.Signs = append(external.Signs, signs[0])
				signs = signs[1:]
			}
			cases = append(cases, external)
		}
	}

	// A code identifies one case. If two systems name it, the later list wins, because it has the newer status.
	slices.SortStableFunc(cases, func(a, b presenter.ExternalCase) int {
		return cmp.Or(cmp.Compare(a.Code(), b.Code()), cmp.Compare(b.Last().Day, a.Last().Day))
	})
	return slices.CompactFunc(cases, func(a, b presenter.ExternalCase) bool { return a.Code() == b.Code() })
}
