package report

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/auditview"
)

// passedCases counts the cases that show signs of buck-passing, that is, of being sent elsewhere instead of being dealt
// with. The counts are grouped by date of receipt and by the districts at fault.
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

// countsFor returns one district's daily numbers of buck-passing cases: cases that it sent on or back instead of
// dealing with them. Explained and unexplained cases are counted separately.
//
// lineage holds the ids of the district and of any districts that were merged into it. If lineage is empty, countsFor
// counts every case once, whoever passed it on.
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

// readPassed counts the cases of buck-passing, in which an office sent a case on or back instead of dealing with it. It
// covers all districts on which the caller may report.
//
// Even the overview of one district must read the other districts, because this district's offices may have passed on
// cases that are stored there. If the other districts are unavailable or corrupt, readPassed leaves them out without an
// error.
func (o *overview) readPassed(ctx context.Context) (passedCases, error) {
	passed := passedCases{}
	passed.addTotals(o.totals)
	// If the caller asked for no particular district, o.totals already covers them all.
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

// totalsOfOthers returns the summed case statistics of all other districts on which the caller may report, keyed by
// district. The overview of one district needs them because that district can be blamed for passing on a case that is
// stored elsewhere.
//
// It uses a separate [call], so that outages and damaged cases in those districts are not reported in this overview.
func (o *overview) totalsOfOthers(ctx context.Context) (map[string][]*total, error) {
	ctx, call, err := o.client.begin(ctx, apicall.Query)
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

// isScopedToDistrict reports whether the overview is restricted to one district. This is true if the caller asked for
// one district, or if the database is a copy of one district that was made for an audit.
//
// In such an overview, the statistics on buck-passing count only the cases for which this district is blamed, and have
// no total for all districts.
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

// setTotalBuckPassing sets the overview's total numbers of buck-passing cases, for the period and for each week. Adding
// up the districts' numbers would not do. The sum would omit cases that outside bodies passed on, and would count a
// case twice if two districts are blamed for it.
func (o *overview) setTotalBuckPassing(passed passedCases) {
	period, weeks := o.sumCounts(passed.countsFor())
	o.doc.Passed = &auditview.Passed{BuckPassing: int64(period.BuckPassing), Explained: int64(period.Explained)}
	for i, week := range weeks {
		o.doc.Weeks[i].BuckPassing = week.BuckPassing
		o.doc.Weeks[i].Explained = week.Explained
	}
}
