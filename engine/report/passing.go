package report

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/audit/auditview"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// passedCases counts the cases of buck-passing by their day and their passers.
type passedCases map[record.Passing]int

func (p passedCases) add(n int, passing record.Passing) {
	if passing.On != 0 {
		p[passing] += n
	}
}

func (p passedCases) addTotals(byDistrict map[string][]*total) {
	for _, totals := range byDistrict {
		for _, total := range totals {
			for passing, n := range total.passed {
				p.add(n, passing)
			}
		}
	}
}

// countsFor returns the counts of a lineage or, given none, of the total.
func (p passedCases) countsFor(lineage ...string) dailyCounts {
	daily := dailyCounts{}
	for passing, n := range p {
		daily.addPassed(n, passing, lineage...)
	}
	return daily
}

func (d dailyCounts) addPassed(n int, passing record.Passing, lineage ...string) {
	switch passing.For(lineage...) {
	case record.Unexplained:
		d.add(passing.On, Counts{BuckPassing: n})
	case record.Explained:
		d.add(passing.On, Counts{Explained: n})
	}
}

// readPassed returns the cases of buck-passing in all districts on which the caller may report. Even the overview of
// one district needs them, because its offices may have passed the cases of others.
func (o *overview) readPassed(ctx context.Context) (passedCases, error) {
	passed := passedCases{}
	passed.addTotals(o.totals)
	if o.Within == "" {
		return passed, nil
	}

	totals, err := o.totalsOfOthers(ctx)
	isTheirTrouble := errors.Is(err, errs.ErrUnavailable) || errors.Is(err, errs.ErrCorrupt)
	if err != nil && !isTheirTrouble {
		return nil, err
	}
	passed.addTotals(totals)
	return passed, nil
}

// totalsOfOthers returns the totals of the other districts on which the caller may report. It makes a call of its own,
// so that the overview names neither those that are missing nor their damaged cases.
func (o *overview) totalsOfOthers(ctx context.Context) (map[string][]*total, error) {
	ctx, call, err := o.client.begin(ctx, core.Query)
	if err != nil {
		return nil, err
	}
	inScope, err := call.DistrictsInScope(ctx)
	if err != nil {
		return nil, err
	}
	allowed, err := call.Rights.Allowed(ctx, auth.OpReport, inScope)
	if err != nil {
		return nil, err
	}
	own, err := o.Districts.Logs(ctx, o.Within)
	if err != nil {
		return nil, err
	}

	others := overview{
		call:            call,
		doc:             City{Zone: o.doc.Zone},
		districts:       slices.DeleteFunc(allowed, func(district string) bool { return slices.Contains(own, district) }),
		recounted:       map[string][]store.Count{},
		recountedTotals: map[string]store.Totals{},
		period:          o.period,
		weeks:           o.weeks,
	}
	if err := others.catchUp(ctx); err != nil {
		return nil, err
	}
	if err := others.readTotals(ctx); err != nil {
		return nil, err
	}
	return others.totals, nil
}

// isScopedToDistrict reports whether the overview was asked for one district, or is read from the audit copy of one.
// Both must show only the buck-passing that names the district.
func (o *overview) isScopedToDistrict(ctx context.Context) (bool, error) {
	if o.Within != "" {
		return true, nil
	}
	if len(o.doc.Districts) != 1 {
		return false, nil
	}
	info, err := o.BackupInfo(ctx)
	return info.ForAudit, err
}

// setPassedInAll replaces the sums of the districts' buck-passing, which lack outside bodies and may have a case twice.
func (o *overview) setPassedInAll(passed passedCases) {
	period, weeks := o.sumCounts(passed.countsFor())
	o.doc.Passed = &auditview.Passed{BuckPassing: int64(period.BuckPassing), Explained: int64(period.Explained)}
	for i, week := range weeks {
		o.doc.Weeks[i].BuckPassing = week.BuckPassing
		o.doc.Weeks[i].Explained = week.Explained
	}
}
