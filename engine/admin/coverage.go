package admin

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// minSettled is the number of settled cases that a district needs to be compared.
const minSettled = 20

// Coverage says which ward runs which version of each procedure, how punctually, and what is
// scheduled. It covers all wards, whatever the client's, except offices that only oversee others. It
// has figures only for those whose reports the caller may see, and counts open cases also in those
// where the caller may adopt, unless the procedure is confidential.
func (c Client) Coverage(ctx context.Context) (view.Coverage, error) {
	ctx, q, err := c.begin(ctx, core.Query)
	if err == nil {
		err = q.Check(ctx, engine.OpProcedureShow, "", "")
	}
	if err != nil {
		return view.Coverage{}, err
	}
	published, err := q.Node.Machines.List(ctx)
	if err != nil {
		return view.Coverage{}, tenant.Wrap(err)
	}
	districts, err := q.coveredDistricts(ctx)
	if err != nil {
		return view.Coverage{}, err
	}
	doc := view.Coverage{Districts: []string{}, Titles: map[string]string{}, Procedures: []view.ProcedureCoverage{}, Common: []string{}}
	for _, w := range districts {
		doc.Districts, doc.Titles[w.District] = append(doc.Districts, w.District), w.Title
	}
	if doc.Scheduled, err = q.scheduledAdoptions(ctx, districts, published); err != nil {
		return view.Coverage{}, err
	}
	withdrawals, err := q.Today.Withdrawals(ctx)
	if _, err := node.Missing(err); err != nil { // the registers show most of them
		return view.Coverage{}, tenant.Wrap(err)
	}
	for len(published) > 0 {
		n := 1
		for n < len(published) && published[n].Name == published[0].Name {
			n++
		}
		p, err := q.coverageOf(ctx, published[:n], districts, withdrawals)
		if err != nil {
			return view.Coverage{}, err
		}
		if slices.ContainsFunc(p.Versions, func(v view.VersionCoverage) bool { return len(districts) > 0 && v.Districts == len(districts) }) {
			doc.Common = append(doc.Common, p.Procedure)
		}
		doc.Procedures, published = append(doc.Procedures, p), published[n:]
	}
	doc.Calendars, doc.Missing = q.calendarsOf(districts), q.MissingDistricts()
	return doc, nil
}

// coveredDistrict is a ward with the counts of its cases, by procedure.
type coveredDistrict struct {
	tenant.TitledDistrict
	counts      map[string]view.CaseCounts
	open        map[string]int // empty if the caller may not see them
	showFigures bool
}

func (c *call) coveredDistricts(ctx context.Context) (districts []coveredDistrict, err error) {
	scope, err := c.Scope(ctx) // first, because it forgets missing wards in which the caller has no post
	if err != nil {
		return nil, err
	}
	all, err := c.TitledDistricts(ctx)
	if err != nil {
		return nil, err
	}
	var logs [][]string
	for _, w := range all {
		if !w.OnlyOversees {
			logs = append(logs, append([]string{w.District}, w.Continues...))
			districts = append(districts, coveredDistrict{TitledDistrict: w, counts: map[string]view.CaseCounts{}, open: map[string]int{}})
		}
	}
	counts, err := c.CountLogs(ctx, logs, store.Grouping{Procedure: true}, nil)
	if err != nil {
		return nil, err
	}
	withPost := tenant.NamesOf(scope)
	for i := range districts {
		w := &districts[i]
		var report, adopt engine.Reach
		if _, hasPost := slices.BinarySearch(withPost, w.District); hasPost {
			var reportErr error
			report, reportErr = c.Reach(ctx, engine.OpReport, w.District)
			if adopt, err = c.Reach(ctx, engine.OpProcedureAdopt, w.District); reportErr != nil || err != nil {
				return nil, cmp.Or(reportErr, err)
			}
		}
		w.showFigures = report > engine.ReachNothing
		for _, n := range counts[i] {
			w.counts[n.Procedure] = w.counts[n.Procedure].Plus(view.CaseCounts{Cases: n.Cases, Late: n.Late, Settled: n.Settled, SettledLate: n.SettledLate})
			if n.Outcome == "" && max(report, adopt) > engine.ReachNothing {
				w.open[n.Procedure] += int(n.Cases)
			}
		}
	}
	return districts, nil
}

// coverageOf returns the coverage of one procedure, given its versions in ascending order.
func (c *call) coverageOf(ctx context.Context, versions []node.Listed, districts []coveredDistrict, withdrawals tenant.Withdrawals) (view.ProcedureCoverage, error) {
	latest := versions[len(versions)-1]
	name := latest.Name
	doc := view.ProcedureCoverage{Procedure: name, Title: latest.Title.In(c.Lang), Districts: []view.DistrictCoverage{}, Lacking: []string{}}
	untightened := describe.Allowances(&procedure.Machine{}, nil, c.Lang) // shared by most wards
	uses, open, withdrawn, bestShare := map[int]int{}, map[int]int{}, map[int]bool{}, -1.0
	for i := range districts {
		w := &districts[i]
		run := w.Run(name)
		running := run.Version
		if err := c.addOpenCases(ctx, open, w, versions); err != nil {
			return doc, err
		}
		if run.IsAdopted || running != 0 && running < latest.Version {
			for _, v := range run.Withdrawn {
				withdrawn[v] = true
			}
		}
		at := slices.IndexFunc(versions, func(v node.Listed) bool { return v.Version == running })
		if at < 0 {
			doc.Lacking = append(doc.Lacking, w.District)
			continue
		}
		x := w.coverage(run, &versions[at])
		if x.Allowances = untightened; run.Tightened != nil { // compiling a province's catalogue would take seconds
			m, err := c.Node.Machines.Get(ctx, x.Identity)
			if err != nil {
				return doc, tenant.Wrap(err)
			}
			x.Allowances = describe.Allowances(m, run.Tightened, c.Lang)
		}
		if x.Settled >= minSettled && *x.OnTime > bestShare {
			doc.Best, bestShare = new(w.District), *x.OnTime
		}
		if !w.showFigures {
			x.CaseCounts, x.OnTime = view.CaseCounts{}, nil
		}
		doc.Districts, uses[running] = append(slices.Grow(doc.Districts, len(districts)-i), x), uses[running]+1
	}
	for _, v := range versions {
		isWithdrawn := uses[v.Version] == 0 && (withdrawn[v.Version] || withdrawals.Has(name, v.Version))
		doc.Versions = append(doc.Versions, view.VersionCoverage{Version: v.Version, Districts: uses[v.Version], OpenCases: open[v.Version], IsWithdrawn: isWithdrawn})
	}
	return doc, nil
}

func (w *coveredDistrict) coverage(run register.Run, v *node.Listed) view.DistrictCoverage {
	x := view.DistrictCoverage{District: w.District, Version: v.Version, Identity: v.Identity, CaseCounts: w.counts[v.Name]}
	if since := w.Adopted(run); !since.IsZero() {
		x.Since = &since
	}
	if x.Settled > 0 {
		x.OnTime = new(float64(x.Settled-x.SettledLate) / float64(x.Settled))
	}
	return x
}

// addOpenCases adds a ward's open cases of a procedure to open, by version. Summaries have no version,
// so it reads the cases, but only those that are older than the version in force.
func (c *call) addOpenCases(ctx context.Context, open map[int]int, w *coveredDistrict, versions []node.Listed) error {
	name := versions[0].Name
	total, run := w.open[name], w.Run(name)
	switch {
	case total == 0 || !w.showFigures && slices.ContainsFunc(versions, func(v node.Listed) bool { return v.Confidential }):
		return nil
	case len(versions) == 1:
		open[versions[0].Version] += total
		return nil
	}
	var openedBefore time.Time
	if run.Version != 0 && len(w.Continues) == 0 {
		openedBefore = w.Since(run).Add(calendar.Tick)
	}
	found, err := c.Today.OpenByVersion(ctx, w.District, name, c.RewoundTo, openedBefore)
	for version, n := range found {
		open[version], total = open[version]+n, total-n
	}
	open[run.Version] += max(total, 0)
	return err
}

// scheduledAdoptions returns what waits for its date in the wards, the earliest first.
func (c *call) scheduledAdoptions(ctx context.Context, districts []coveredDistrict, published []node.Listed) ([]view.ScheduledAdoption, error) {
	list := []view.ScheduledAdoption{}
	if c.Present != nil { // plans leave no history
		return list, nil
	}
	plans, err := c.Today.LoadPlans(ctx, "")
	if _, err := node.Missing(err); err != nil {
		return nil, tenant.Wrap(err)
	}
	type key struct {
		on                  calendar.Date
		procedure, calendar string
		to, withdraws       int
	}
	places, covering := map[key]int{}, map[string]int{} // in list; in wards, by log
	for i, w := range districts {
		covering[w.District] = i
		for _, log := range w.Continues {
			covering[log] = i
		}
	}
	for _, p := range plans {
		at, isCovered := covering[p.District]
		a := p.Adoption
		if a == nil || !isCovered {
			continue
		}
		district := districts[at].District
		if isOvertaken, err := c.isOvertaken(ctx, a, districts[at].Outline); err != nil {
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
		state, err := c.Register(ctx, district)
		if err != nil {
			return nil, err
		}
		why, err := c.Today.HoldUp(ctx, state, a)
		if err != nil {
			return nil, err
		}
		if !why.IsZero() {
			listed.Problems = append(listed.Problems, districts[at].Title+": "+why.In(c.Lang))
		}
	}
	return list, nil
}

// IsOvertaken is [adoption.IsOvertaken]. It reads no register for what was decided for all wards.
func (c *call) isOvertaken(ctx context.Context, a *tenant.Adoption, district *register.Outline) (bool, error) {
	if a.IsCommon {
		return a.IsBehind(district.Edition, district.Run(a.Procedure).Version), nil
	}
	state, err := c.Register(ctx, district.District)
	return err == nil && a.IsOvertaken(state), err
}

func (c *call) describeScheduled(a *tenant.Adoption, on calendar.Date, published []node.Listed) view.ScheduledAdoption {
	s := view.ScheduledAdoption{On: on, Procedure: a.Procedure, Version: a.To, Withdraws: a.Withdraws}
	if a.Calendar != nil {
		s.Calendar, s.Title = tenant.CalendarEdition(*a.Calendar), a.Calendar.Title.In(c.Lang)
		return s
	}
	at, isPublished := slices.BinarySearchFunc(published, a, func(p node.Listed, a *tenant.Adoption) int {
		return cmp.Or(cmp.Compare(p.Name, a.Procedure), cmp.Compare(p.Version, cmp.Or(a.To, a.From)))
	})
	if s.Title = a.Procedure; isPublished {
		s.Title = published[at].Title.In(c.Lang)
	}
	return s
}

// calendarsOf groups wards by their base calendar, the most used first.
func (c *call) calendarsOf(districts []coveredDistrict) []view.CalendarCoverage {
	list := []view.CalendarCoverage{}
	for _, w := range districts {
		data := calendar.Data{Name: w.Calendar, Edition: w.Edition, Title: w.CalendarTitle}
		edition := tenant.CalendarEdition(data)
		at := slices.IndexFunc(list, func(x view.CalendarCoverage) bool { return x.Calendar == edition })
		if at < 0 {
			at, list = len(list), append(list, view.CalendarCoverage{Calendar: edition, Title: data.Title.In(c.Lang)})
		}
		list[at].Districts = append(list[at].Districts, w.District)
	}
	slices.SortStableFunc(list, func(a, b view.CalendarCoverage) int { return cmp.Compare(len(b.Districts), len(a.Districts)) })
	return list
}
