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
// A procedure is compared among the districts that run it, and those that would get it from an adoption for all
// districts. So a department does not lack the procedures of communes, nor a commune those of a department.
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

	doc := Coverage{
		Districts:  []string{},
		Titles:     map[string]string{},
		Procedures: []ProcedureCoverage{},
		Common:     []string{},
	}
	for _, d := range covered {
		doc.Districts = append(doc.Districts, d.District)
		doc.Titles[d.District] = d.Title
	}

	if doc.Scheduled, err = call.scheduledAdoptions(ctx, covered, published); err != nil {
		return Coverage{}, err
	}

	// Districts that do not answer are tolerated here, because a withdrawal from all districts is recorded in the
	// registers of the others too.
	withdrawals, err := call.Today.Districts.Withdrawals(ctx)
	if _, err := directory.Missing(err); err != nil {
		return Coverage{}, errmap.Wrap(err)
	}

	for _, versions := range groupByProcedure(published) {
		coverage, err := call.coverageOf(ctx, versions, covered, withdrawals)
		if err != nil {
			return Coverage{}, err
		}
		if coverage.isCommon() {
			doc.Common = append(doc.Common, coverage.Procedure)
		}
		doc.Procedures = append(doc.Procedures, coverage)
	}

	doc.Calendars = call.calendarsOf(covered)
	doc.Missing = call.MissingDistricts()
	return doc, nil
}

// groupByProcedure splits a list that is sorted by name into the versions of each procedure.
func groupByProcedure(published []catalogue.Listed) (groups [][]catalogue.Listed) {
	for len(published) > 0 {
		n := 1
		for n < len(published) && published[n].Name == published[0].Name {
			n++
		}
		groups = append(groups, published[:n])
		published = published[n:]
	}
	return groups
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
	// VisibleLogs and TitledDistricts both note the districts that do not answer. For a delegate, who may have posts in
	// other districts than their own, VisibleLogs drops from that list those in which they have none. It must come
	// first, because this report has to name those too.
	scope, err := c.VisibleLogs(ctx)
	if err != nil {
		return nil, err
	}
	all, err := c.TitledDistricts(ctx)
	if err != nil {
		return nil, err
	}

	var logs [][]string // those of each covered district and its predecessors
	for _, d := range all {
		if d.OnlyOversees { // it would be listed as lacking the procedures that the others run
			continue
		}
		logs = append(logs, append([]string{d.District}, d.Continues...))
		covered = append(covered, coveredDistrict{
			TitledDistrict: d,
			counts:         map[string]CaseCounts{},
			open:           map[string]int{},
		})
	}

	counts, err := c.List.CountLogs(ctx, logs, store.Grouping{Procedure: true}, nil)
	if err != nil {
		return nil, err
	}

	// Cases are counted in every district, because the best one is chosen among all. Rights decide what is shown.
	// Whoever adopts versions sees the open cases even without the right to reports, since those keep their version.
	withPost := districts.NamesOf(scope)
	for i := range covered {
		d := &covered[i]
		showOpen := false
		// The caller has no right outside their scope, and for a delegate, asking would read each district's register.
		if _, hasPost := slices.BinarySearch(withPost, d.District); hasPost {
			report, reportErr := c.Rights.Reach(ctx, auth.OpReport, d.District)
			adopt, adoptErr := c.Rights.Reach(ctx, auth.OpProcedureAdopt, d.District)
			if err := cmp.Or(reportErr, adoptErr); err != nil {
				return nil, err
			}
			d.showFigures = report > auth.ReachNothing
			showOpen = d.showFigures || adopt > auth.ReachNothing
		}

		for _, group := range counts[i] {
			cases := CaseCounts{Cases: group.Cases, Late: group.Late, Settled: group.Settled, SettledLate: group.SettledLate}
			d.counts[group.Procedure] = d.counts[group.Procedure].Plus(cases)
			if isOpen := group.Outcome == ""; isOpen && showOpen {
				d.open[group.Procedure] += int(group.Cases)
			}
		}
	}
	return covered, nil
}

// coverageOf returns the coverage of one procedure, given its versions in ascending order.
func (c *call) coverageOf(
	ctx context.Context, versions []catalogue.Listed, covered []coveredDistrict, withdrawals districts.Withdrawals,
) (ProcedureCoverage, error) {
	latest := versions[len(versions)-1]
	name := latest.Name
	doc := ProcedureCoverage{
		Procedure: name,
		Title:     latest.Title.In(c.Lang),
		Districts: []DistrictCoverage{},
		Lacking:   []string{},
	}
	untightened := presenter.Allowances(&procedure.Machine{}, nil, c.Lang) // shared by most districts
	bestShare := -1.0

	// These are by version.
	runBy := map[int]int{}
	open := map[int]int{}
	withdrawn := map[int]bool{}

	for i := range covered {
		district := &covered[i]
		run := district.Run(name)
		if err := c.addOpenCases(ctx, open, district, versions); err != nil {
			return ProcedureCoverage{}, err
		}
		for _, version := range run.ReportedWithdrawn(latest.Version) {
			withdrawn[version] = true
		}

		at := slices.IndexFunc(versions, func(v catalogue.Listed) bool { return v.Version == run.Version })
		// No published version matches if the district does not run the procedure: its version is then 0.
		if at < 0 {
			if isMeantFor(latest.Level, district.IsDepartment) {
				doc.Lacking = append(doc.Lacking, district.District)
			}
			continue
		}

		row := district.coverage(run, &versions[at])
		row.Allowances = untightened
		// The version is compiled only for a district that has shortened its time limits, because compiling a
		// province's catalogue takes seconds.
		if run.Tightened != nil {
			machine, err := c.Node.Machines.Get(ctx, row.RulesHash)
			if err != nil {
				return ProcedureCoverage{}, errmap.Wrap(err)
			}
			row.Allowances = presenter.Allowances(machine, run.Tightened, c.Lang)
		}

		// The on-time rate of a few cases says too little to be compared. The best district is named even if the caller
		// may not see its figures, as the name alone gives no figure away.
		if row.Settled >= minSettled && *row.OnTime > bestShare {
			doc.Best = new(district.District)
			bestShare = *row.OnTime
		}
		if !district.showFigures {
			row.CaseCounts = CaseCounts{}
			row.OnTime = nil
		}
		doc.Districts = append(slices.Grow(doc.Districts, len(covered)-i), row)
		runBy[run.Version]++
	}

	// A version counts as withdrawn if a district reports it so (see ReportedWithdrawn), or if it was withdrawn from
	// all districts, which it can be without ever having run. One that some district still runs is shown as in use.
	for _, v := range versions {
		doc.Versions = append(doc.Versions, VersionCoverage{
			Version:     v.Version,
			Districts:   runBy[v.Version],
			OpenCases:   open[v.Version],
			IsWithdrawn: runBy[v.Version] == 0 && (withdrawn[v.Version] || withdrawals.Has(name, v.Version)),
			Decision:    v.Decision,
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
// it has to read cases if the procedure has several versions.
func (c *call) addOpenCases(
	ctx context.Context, open map[int]int, d *coveredDistrict, versions []catalogue.Listed,
) error {
	name := versions[0].Name
	total := d.open[name]
	if total == 0 { // there are none, or the caller may not see them
		return nil
	}
	if len(versions) == 1 {
		open[versions[0].Version] += total
		return nil
	}

	// To save reads, cases that were opened after the adoption count under the version in force, although an earlier
	// receipt may have given them another. All open cases are read if no version is in force, or if the district has
	// predecessors, which may have run other versions after that time.
	run := d.Run(name)
	var openedBefore time.Time
	if run.Version != 0 && len(d.Continues) == 0 {
		openedBefore = d.Since(run).Add(calendar.Tick) // a version is in force only after the instant of its record
	}
	older, err := c.Today.Districts.OpenByVersion(ctx, d.District, name, c.RewoundTo, openedBefore)
	if err != nil {
		return err
	}

	rest := total
	for version, n := range older {
		open[version] += n
		rest -= n
	}
	open[run.Version] += max(rest, 0) // total comes from another read, so it may be less than the cases found here
	return nil
}

// scheduledAdoptions returns the adoptions that wait for their date in the districts, the earliest first. Districts
// that get the same on the same date share one element.
func (c *call) scheduledAdoptions(
	ctx context.Context, covered []coveredDistrict, published []catalogue.Listed,
) ([]ScheduledAdoption, error) {
	list := []ScheduledAdoption{}
	// The store keeps only the plans that are waiting now, so a report as of another time has none to show.
	if isOtherTime := c.Districts.Present != nil; isOtherTime {
		return list, nil
	}

	// If some districts do not answer, the plans of the others are still returned, and the report shows those.
	plans, err := c.Today.Districts.UncheckedPlans(ctx, "")
	if _, err := directory.Missing(err); err != nil {
		return nil, errmap.Wrap(err)
	}

	type key struct {
		on                  calendar.Date
		procedure, calendar string
		to, withdraws       int
	}
	indexOf := map[key]int{} // into list
	districtOf := coveredByLog(covered)

	for _, plan := range plans {
		district := districtOf[plan.District]
		// A plan without an adoption is a district file, which is not this report's subject. district is nil for one
		// that the report does not cover.
		if plan.Adoption == nil || district == nil {
			continue
		}

		isOvertaken, err := c.isOvertaken(ctx, plan.Adoption, district.Metadata)
		if err != nil {
			return nil, err
		}
		// Such a plan is skipped: the district has moved past it, or it would undo a central administrator's decision.
		if isOvertaken {
			continue
		}

		scheduled := c.describeScheduled(plan.Adoption, plan.Date(), published)
		scheduled.IsOverdue = c.At.Sub(plan.At) > time.Minute // the engine is given a minute to record a plan
		k := key{scheduled.On, scheduled.Procedure, scheduled.Calendar, scheduled.Version, scheduled.Withdraws}
		if _, isListed := indexOf[k]; !isListed {
			indexOf[k] = len(list)
			list = append(list, scheduled)
		}

		listed := &list[indexOf[k]]
		if slices.Contains(listed.Districts, district.District) { // another log of its lineage has the same plan
			continue
		}
		listed.Districts = append(listed.Districts, district.District)
		if scheduled.IsOverdue {
			if err := c.addOverdueProblem(ctx, listed, district, plan.Adoption); err != nil {
				return nil, err
			}
		}
	}
	return list, nil
}

// coveredByLog indexes the districts by their own ids and by those of their predecessors.
func coveredByLog(covered []coveredDistrict) map[string]*coveredDistrict {
	byLog := map[string]*coveredDistrict{}
	for i := range covered {
		d := &covered[i]
		byLog[d.District] = d
		for _, log := range d.Continues {
			byLog[log] = d
		}
	}
	return byLog
}

// addOverdueProblem adds to doc what holds up an overdue adoption in a district, if anything does.
func (c *call) addOverdueProblem(
	ctx context.Context, doc *ScheduledAdoption, d *coveredDistrict, adoption *districts.Adoption,
) error {
	state, err := c.Districts.Register(ctx, d.District)
	if err != nil {
		return err
	}
	why, err := c.Today.Districts.AdoptionObstacle(ctx, state, adoption)
	if err != nil {
		return err
	}

	if !why.IsZero() {
		doc.Problems = append(doc.Problems, d.Title+": "+why.In(c.Lang))
	}
	return nil
}

// isOvertaken is [districts.Adoption.IsOvertaken], but needs no register for the adoption of a central administrator.
func (c *call) isOvertaken(ctx context.Context, a *districts.Adoption, district *register.Metadata) (bool, error) {
	if a.IsCommon {
		return a.IsBehind(district.Edition, district.Run(a.Procedure).Version), nil
	}

	state, err := c.Districts.Register(ctx, district.District)
	if err != nil {
		return false, err
	}
	return a.IsOvertaken(state), nil
}

// describeScheduled describes a planned adoption. published must be sorted by name and version.
func (c *call) describeScheduled(
	a *districts.Adoption, on calendar.Date, published []catalogue.Listed,
) ScheduledAdoption {
	doc := ScheduledAdoption{On: on, Procedure: a.Procedure, Version: a.To, Withdraws: a.Withdraws}
	if a.Calendar != nil {
		doc.Calendar = districts.CalendarEdition(*a.Calendar)
		doc.Title = a.Calendar.Title.In(c.Lang)
		return doc
	}

	// A procedure that ends has no new version, so it takes the title of the old one.
	at, isPublished := slices.BinarySearchFunc(published, cmp.Or(a.To, a.From), func(p catalogue.Listed, version int) int {
		return cmp.Or(cmp.Compare(p.Name, a.Procedure), cmp.Compare(p.Version, version))
	})
	// The catalogue may lack the version if the district has brought the plan from another database. The name of the
	// procedure then serves as the title.
	doc.Title = a.Procedure
	if isPublished {
		doc.Title = published[at].Title.In(c.Lang)
	}
	return doc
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
