package report

import (
	"cmp"
	"maps"
	"slices"
	"unique"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// tally is what one case adds to its district's overview, or to a process map. It is the same for every caller and
// language. Only its review depends on the period.
//
// Tallies are cached and shared between calls, so they must not be modified. Their parts are interned, because most
// cases have the same figures as many others.
type tally struct {
	id store.Key
	// late is nil unless the case is open, and an office is past a time limit.
	late *lateCase
	// review is nil if the case has no findings, or ended before the period.
	review *review

	// The remaining statistics are zero if the case is left out of them, as most voided cases are.
	countsOn calendar.Date
	// days says when the case counts for the district. units and branches do the same for each unit that had a part in
	// the case, and for each of [overview.branches] that contains such a unit.
	days            record.Days
	units, branches []unitDays
	faults          []fault
	figures         []unique.Handle[figureLine]
	bodies          []bodyTally
	// charged lists each party once, so that the case counts once for a body that is charged in several steps.
	charged []attribution.Party
	// pending is nil if the case has ended or its result awaits collection, because nobody then has work to do on it.
	pending *pendingCase

	// A tally for a process map has only id, countsOn, figures and these fields. queued is nil if the case has ended.
	queued      *queuedCase
	samples     []stepSample
	transitions []history.Transition

	// rest is nil unless the tally may be cached. growth is nil if time leaves the tally unchanged during its rest.
	rest   *rest
	growth *growth
}

// review is the part of a [presenter.Review] that an overview needs.
type review struct {
	id         string // of the case
	unanswered map[finding.Family]int
	blamed     []string
}

// pendingCase says where an unresolved case is.
type pendingCase struct {
	queue                     queueKey
	procedureTitle, stepTitle i18n.Text
	holder                    attribution.Party // see [holderOf]
	isApplication             bool
	isOverdue, isStepLate     bool
}

// unitDays says when a case counts in the statistics of one unit.
type unitDays struct {
	unit unique.Handle[string]
	days unique.Handle[record.Days]
}

// fault names units that are not praised in a period that contains the day.
type fault struct {
	day   calendar.Date
	units []string
}

// tallyOf computes the tally of a case whose history is loaded and linked.
func (o *overview) tallyOf(c *presenter.Case) (*tally, error) {
	t := &tally{}
	var summary view.Case
	if !c.File.Ended() {
		summary = c.Summary()
		if summary.AnyOverdue {
			t.late = newLateCase(c, &summary)
		}
	}

	// Findings are reported even if the case was cancelled as a mistake and is left out of the statistics.
	endedEarlier := c.File.Ended() && c.Calendar().DateOf(c.File.At) < o.period.first
	if !endedEarlier && len(c.Found()) > 0 {
		found, err := c.Review(o.bounds(o.districts[0]))
		if err != nil {
			return nil, err
		}
		t.review = &review{id: c.File.ID, unanswered: found.Unanswered, blamed: found.Blamed}
	}
	if !c.IsCounted() {
		return t, nil
	}

	t.countsOn = c.CountsOn()
	t.days = record.DaysOf(c.History, c.Breakdown(), c.Found())
	t.addUnits(c, o.branches)
	t.addFaults(c)
	if c.IsPending() {
		t.pending = pendingOf(o.districts[0], c, &summary)
	}
	if t.countsOn == 0 {
		return t, nil
	}

	t.addFigures(c)
	t.addCharges(c.Breakdown())
	return t, nil
}

// addFigures sets t.figures. It omits the line for whole cases, which serves only to compare districts.
func (t *tally) addFigures(c *presenter.Case) {
	for _, figure := range c.Breakdown().Figures() {
		key := figureKey{Step: unique.Make(stepName{c.File.Procedure, figure.Step}), Party: unique.Make(figure.Party)}
		if figure.Step != "" || key.Party != nobody {
			t.figures = append(t.figures, unique.Make(figureLine{Key: key, Amounts: figure.Amounts}))
		}
	}
}

func pendingOf(district string, c *presenter.Case, summary *view.Case) *pendingCase {
	return &pendingCase{
		queue:          queueKey{procedure: summary.Procedure, step: summary.State},
		procedureTitle: c.Machine.Title,
		stepTitle:      record.ListedStatus(c.Machine, c.File).Title,
		holder:         holderOf(district, c, summary),
		isApplication:  summary.Parent == nil && !c.IsTask(), // a child case is a part of its parent's application
		isOverdue:      summary.Result.Overdue,
		isStepLate:     summary.IsStepLate(),
	}
}

// addUnits sets t.units and t.branches. A unit had a part in c if it:
//
//   - spent time on c
//   - shares the blame for its delay, or
//   - is named in a finding about it
func (t *tally) addUnits(c *presenter.Case, branches map[string][]string) {
	units := map[string]bool{}
	for i := range c.Breakdown().Spans {
		units[c.Breakdown().Spans[i].Party.Unit] = true
	}
	for _, share := range c.Breakdown().Shares {
		units[share.Party.Unit] = true
	}
	for _, found := range c.Found() {
		for _, party := range found.Parties {
			units[party.Unit] = true
		}
	}
	delete(units, "") // a party such as the applicant has no unit

	daysOf := func(id string, together ...string) unitDays {
		days := record.DaysOf(c.History, c.Breakdown(), c.Found(), together...)
		return unitDays{unique.Make(id), unique.Make(days)}
	}
	for _, unit := range slices.Sorted(maps.Keys(units)) {
		t.units = append(t.units, daysOf(unit, unit))
	}
	for top, branch := range branches {
		if slices.ContainsFunc(branch, func(unit string) bool { return units[unit] }) {
			t.branches = append(t.branches, daysOf(top, branch...))
		}
	}
	slices.SortFunc(t.branches, func(a, b unitDays) int { return cmp.Compare(a.unit.Value(), b.unit.Value()) })
}

// addFaults records the units that accepted c late, entered its result late, or were waiting for an optional opinion
// when it became late.
func (t *tally) addFaults(c *presenter.Case) {
	if day := t.days.AcceptedLate; day != 0 {
		t.faults = append(t.faults, fault{day, []string{c.History.OriginalDue().DelayedBy}})
	}
	if day := t.days.ReadyEarlier; day != 0 {
		t.faults = append(t.faults, fault{day, c.History.UnitsAfterReady()})
	}
	if askers := c.Breakdown().LateAskers(); askers != nil {
		t.faults = append(t.faults, fault{t.countsOn, askers})
	}
}

// branchesOf returns, for each unit of d that has units under it, the ids of all those units and its own.
func branchesOf(d *presenter.District) map[string][]string {
	branches := map[string][]string{}
	for _, unit := range d.Organisation().Units() {
		if branch := d.WithSubUnits(unit.ID); len(branch) > 1 {
			branches[unit.ID] = branch
		}
	}
	return branches
}
