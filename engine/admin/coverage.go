package admin

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/catalogue"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// Coverage reports which district runs which version of each procedure, with its on-time rate, and which adoptions are
// scheduled. It covers all districts, whichever the client's is, except offices that only oversee others. Districts
// that do not answer are listed as missing in the response.
//
// The caller needs [auth.OpProcedureShow]. The response has figures only for the districts in which the caller also
// has [auth.OpReport]. Open cases are counted there, and also where the caller has [auth.OpProcedureAdopt].
// Confidential cases are in no figure.
func (c Client) Coverage(ctx context.Context) (Coverage, error) {
	ctx, call, err := c.begin(ctx, core.Query)
	if err != nil {
		return Coverage{}, err
	}
	if err := call.Rights.Check(ctx, auth.OpProcedureShow, "", ""); err != nil {
		return Coverage{}, err
	}
	published, err := call.Node.Machines.List(ctx)
	if err != nil {
		return Coverage{}, errmap.Wrap(err)
	}
	covered, err := call.coveredDistricts(ctx)
	if err != nil {
		return Coverage{}, err
	}
	doc := Coverage{Districts: []string{}, Titles: map[string]string{}, Procedures: []ProcedureCoverage{}, Common: []string{}}
	for _, d := range covered {
		doc.Districts = append(doc.Districts, d.District)
		doc.Titles[d.District] = d.Title
	}
	if doc.Scheduled, err = call.scheduledAdoptions(ctx, covered, published); err != nil {
		return Coverage{}, err
	}
	withdrawals, err := call.Today.Districts.Withdrawals(ctx)
	if _, err := directory.Missing(err); err != nil { // tolerate a timeout: the registers show most withdrawals too
		return Coverage{}, errmap.Wrap(err)
	}
	for len(published) > 0 {
		n := 1
		for n < len(published) && published[n].Name == published[0].Name {
			n++
		}
		p, err := call.coverageOf(ctx, published[:n], covered, withdrawals)
		if err != nil {
			return Coverage{}, err
		}
		if slices.ContainsFunc(p.Versions, func(v VersionCoverage) bool { return len(covered) > 0 && v.Districts == len(covered) }) {
			doc.Common = append(doc.Common, p.Procedure)
		}
		doc.Procedures = append(doc.Procedures, p)
		published = published[n:]
	}
	doc.Calendars = call.calendarsOf(covered)
	doc.Missing = call.MissingDistricts()
	return doc, nil
}

// minSettled is the number of settled cases that a district needs before its on-time rate is compared with others.
const minSettled = 20

// coveredDistrict is a district with the counts of its cases, by procedure.
type coveredDistrict struct {
	districts.TitledDistrict
	counts      map[string]CaseCounts
	open        map[string]int // empty if the caller may not see them
	showFigures bool
}

// coveredDistricts returns the districts of [Client.Coverage], sorted by id.
func (c *call) coveredDistricts(ctx context.Context) (covered []coveredDistrict, err error) {
	scope, err := c.Scope(ctx) // must come first: it forgets missing districts in which the caller has no post
	if err != nil {
		return nil, err
	}
	all, err := c.TitledDistricts(ctx)
	if err != nil {
		return nil, err
	}
	var logs [][]string
	for _, d := range all {
		if !d.OnlyOversees {
			logs = append(logs, append([]string{d.District}, d.Continues...))
			covered = append(covered, coveredDistrict{TitledDistrict: d, counts: map[string]CaseCounts{}, open: map[string]int{}})
		}
	}
	counts, err := c.List.CountLogs(ctx, logs, store.Grouping{Procedure: true}, nil)
	if err != nil {
		return nil, err
	}
	withPost := districts.NamesOf(scope)
	for i := range covered {
		d := &covered[i]
		var report, adopt auth.Reach
		if _, hasPost := slices.BinarySearch(withPost, d.District); hasPost {
			var reportErr error
			report, reportErr = c.Rights.Reach(ctx, auth.OpReport, d.District)
			if adopt, err = c.Rights.Reach(ctx, auth.OpProcedureAdopt, d.District); reportErr != nil || err != nil {
				return nil, cmp.Or(reportErr, err)
			}
		}
		d.showFigures = report > auth.ReachNothing
		for _, n := range counts[i] {
			d.counts[n.Procedure] = d.counts[n.Procedure].Plus(CaseCounts{Cases: n.Cases, Late: n.Late, Settled: n.Settled, SettledLate: n.SettledLate})
			if n.Outcome == "" && max(report, adopt) > auth.ReachNothing {
				d.open[n.Procedure] += int(n.Cases)
			}
		}
	}
	return covered, nil
}

// coverageOf returns the coverage of one procedure, given its versions in ascending order.
func (c *call) coverageOf(ctx context.Context, versions []catalogue.Listed, covered []coveredDistrict, withdrawals districts.Withdrawals) (ProcedureCoverage, error) {
	latest := versions[len(versions)-1]
	name := latest.Name
	doc := ProcedureCoverage{Procedure: name, Title: latest.Title.In(c.Lang), Districts: []DistrictCoverage{}, Lacking: []string{}}
	untightened := presenter.Allowances(&procedure.Machine{}, nil, c.Lang) // shared by most districts
	uses := map[int]int{}
	open := map[int]int{}
	withdrawn := map[int]bool{}
	bestShare := -1.0
	for i := range covered {
		d := &covered[i]
		run := d.Run(name)
		running := run.Version
		if err := c.addOpenCases(ctx, open, d, versions); err != nil {
			return doc, err
		}
		for _, v := range run.ReportedWithdrawn(latest.Version) {
			withdrawn[v] = true
		}
		at := slices.IndexFunc(versions, func(v catalogue.Listed) bool { return v.Version == running })
		if at < 0 {
			doc.Lacking = append(doc.Lacking, d.District)
			continue
		}
		x := d.coverage(run, &versions[at])
		if x.Allowances = untightened; run.Tightened != nil { // only then: compiling a province's catalogue takes seconds
			m, err := c.Node.Machines.Get(ctx, x.RulesHash)
			if err != nil {
				return doc, errmap.Wrap(err)
			}
			x.Allowances = presenter.Allowances(m, run.Tightened, c.Lang)
		}
		if x.Settled >= minSettled && *x.OnTime > bestShare {
			doc.Best, bestShare = new(d.District), *x.OnTime
		}
		if !d.showFigures {
			x.CaseCounts, x.OnTime = CaseCounts{}, nil
		}
		doc.Districts = append(slices.Grow(doc.Districts, len(covered)-i), x)
		uses[running]++
	}
	for _, v := range versions {
		isWithdrawn := uses[v.Version] == 0 && (withdrawn[v.Version] || withdrawals.Has(name, v.Version))
		doc.Versions = append(doc.Versions, VersionCoverage{
			Version: v.Version, Districts: uses[v.Version], OpenCases: open[v.Version], IsWithdrawn: isWithdrawn, Decision: v.Decision,
		})
	}
	return doc, nil
}

// coverage describes how the district runs version v of a procedure.
func (d *coveredDistrict) coverage(run register.Run, v *catalogue.Listed) DistrictCoverage {
	x := DistrictCoverage{District: d.District, Version: v.Version, RulesHash: v.RulesHash, CaseCounts: d.counts[v.Name]}
	if since := d.Adopted(run); !since.IsZero() {
		x.Since = &since
	}
	if x.Settled > 0 {
		x.OnTime = new(float64(x.Settled-x.SettledLate) / float64(x.Settled))
	}
	return x
}

// addOpenCases adds a district's open cases of a procedure to open, by version. Summaries do not record the version, so
// it reads the cases, but only those that are older than the version in force.
func (c *call) addOpenCases(ctx context.Context, open map[int]int, d *coveredDistrict, versions []catalogue.Listed) error {
	name := versions[0].Name
	total, run := d.open[name], d.Run(name)
	switch {
	case total == 0:
		return nil
	case len(versions) == 1:
		open[versions[0].Version] += total
		return nil
	}
	var openedBefore time.Time
	if run.Version != 0 && len(d.Continues) == 0 {
		openedBefore = d.Since(run).Add(calendar.Tick)
	}
	found, err := c.Today.Districts.OpenByVersion(ctx, d.District, name, c.RewoundTo, openedBefore)
	for version, n := range found {
		open[version], total = open[version]+n, total-n
	}
	open[run.Version] += max(total, 0)
	return err
}

// scheduledAdoptions returns the adoptions that wait for their date in the districts, the earliest first.
func (c *call) scheduledAdoptions(ctx context.Context, covered []coveredDistrict, published []catalogue.Listed) ([]ScheduledAdoption, error) {
	list := []ScheduledAdoption{}
	if c.Districts.Present != nil { // plans leave no history
		return list, nil
	}
	plans, err := c.Today.Districts.UncheckedPlans(ctx, "")
	if _, err := directory.Missing(err); err != nil {
		return nil, errmap.Wrap(err)
	}
	type key struct {
		on                  calendar.Date
		procedure, calendar string
		to, withdraws       int
	}
	places := map[key]int{}      // indexes into list
	covering := map[string]int{} // indexes into covered, by log
	for i, d := range covered {
		covering[d.District] = i
		for _, log := range d.Continues {
			covering[log] = i
		}
	}
	for _, p := range plans {
		at, isCovered := covering[p.District]
		a := p.Adoption
		if a == nil || !isCovered {
			continue
		}
		district := covered[at].District
		if isOvertaken, err := c.isOvertaken(ctx, a, covered[at].Metadata); err != nil {
			return nil, err
		} else if isOvertaken {
			continue
		}
		s := c.describeScheduled(a, p.Date(), published)
		s.IsOverdue = c.At.Sub(p.At) > time.Minute
		k := key{s.On, s.Procedure, s.Calendar, s.Version, s.Withdraws}
		if _, isListed := places[k]; !isListed {
			places[k], list = len(list), append(list, s)
		}
		listed := &list[places[k]]
		if slices.Contains(listed.Districts, district) {
			continue
		}
		if listed.Districts = append(listed.Districts, district); !s.IsOverdue {
			continue
		}
		state, err := c.Districts.Register(ctx, district)
		if err != nil {
			return nil, err
		}
		why, err := c.Today.Districts.AdoptionObstacle(ctx, state, a)
		if err != nil {
			return nil, err
		}
		if !why.IsZero() {
			listed.Problems = append(listed.Problems, covered[at].Title+": "+why.In(c.Lang))
		}
	}
	return list, nil
}

// isOvertaken is [districts.Adoption.IsOvertaken], but needs no register for the adoption of a central administrator.
func (c *call) isOvertaken(ctx context.Context, a *districts.Adoption, district *register.Metadata) (bool, error) {
	if a.IsCommon {
		return a.IsBehind(district.Edition, district.Run(a.Procedure).Version), nil
	}
	state, err := c.Districts.Register(ctx, district.District)
	return err == nil && a.IsOvertaken(state), err
}

// describeScheduled describes a planned adoption. published must be sorted by name and version.
func (c *call) describeScheduled(a *districts.Adoption, on calendar.Date, published []catalogue.Listed) ScheduledAdoption {
	s := ScheduledAdoption{On: on, Procedure: a.Procedure, Version: a.To, Withdraws: a.Withdraws}
	if a.Calendar != nil {
		s.Calendar = districts.CalendarEdition(*a.Calendar)
		s.Title = a.Calendar.Title.In(c.Lang)
		return s
	}
	at, isPublished := slices.BinarySearchFunc(published, a, func(p catalogue.Listed, a *districts.Adoption) int {
		return cmp.Or(cmp.Compare(p.Name, a.Procedure), cmp.Compare(p.Version, cmp.Or(a.To, a.From)))
	})
	if s.Title = a.Procedure; isPublished {
		s.Title = published[at].Title.In(c.Lang)
	}
	return s
}

// calendarsOf groups districts by their base calendar, the most used first.
func (c *call) calendarsOf(covered []coveredDistrict) []CalendarCoverage {
	list := []CalendarCoverage{}
	for _, d := range covered {
		data := calendar.Data{Name: d.Calendar, Edition: d.Edition, Title: d.CalendarTitle}
		edition := districts.CalendarEdition(data)
		at := slices.IndexFunc(list, func(x CalendarCoverage) bool { return x.Calendar == edition })
		if at < 0 {
			at = len(list)
			list = append(list, CalendarCoverage{Calendar: edition, Title: data.Title.In(c.Lang)})
		}
		list[at].Districts = append(list[at].Districts, d.District)
	}
	slices.SortStableFunc(list, func(a, b CalendarCoverage) int { return cmp.Compare(len(b.Districts), len(a.Districts)) })
	return list
}
