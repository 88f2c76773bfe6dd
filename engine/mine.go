package engine

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// collectWork collects the work of the officer Query.Mine in a district. It is read
// through the summaries, unit by unit. Three kinds of case are loaded up
// front: those whose summaries are out of date; those with a finding that the officer must
// answer, which may have ended or be held by others; and the open confidential ones.
func (l *lister) collectWork(ctx context.Context, district string) error {
	d, err := l.District(ctx, district)
	if err != nil {
		return err
	}
	if err := l.projectDistrict(ctx, district); err != nil {
		return err
	}
	w := workload{org: d.Organisation(), names: d.Names, now: l.now, people: []string{l.q.Mine}, admits: map[string]bool{}}
	w.people = append(w.people, w.org.StandsInFor(l.q.Mine, l.now)...)
	for _, u := range w.org.Units() {
		if w.leads(u.ID) || slices.ContainsFunc(w.people, func(p string) bool { return u.Head == p || u.ListsOfficer(p) }) {
			w.units = append(w.units, u.ID)
		}
	}
	changed, err := l.node.Summaries.Unsummarised(ctx, district)
	if err != nil {
		return errmap.Wrap(err)
	}
	if w.asked, err = l.casesAwaitingAnswer(ctx, w.org, district, changed); err != nil {
		return err
	}
	loaded := setOf(changed)
	for id := range w.asked {
		loaded[id] = true
	}
	if err := l.addOpenConfidential(ctx, d, loaded); err != nil {
		return err
	}
	if err := l.collectByID(ctx, district, slices.Collect(maps.Keys(loaded))); err != nil {
		return err
	}
	for _, item := range l.loaded {
		if own := item.own; own != nil {
			item.view.Confirms = w.confirms(own)
			w.admits[own.File.ID] = deref(item.view.Holder).LacksReader && casefile.MayAdmit(own.Machine, own.Register.Timeline, own.File, l.q.Mine, l.now)
		}
	}
	l.loaded = slices.DeleteFunc(l.loaded, func(item listItem) bool { return item.log == district && !w.includes(&item) })
	for _, unit := range w.units {
		s := l.addStream(district, loaded)
		s.Unit = unit
		s.Status = store.Open
		s.workload = &w
	}
	return l.collectExternalWork(ctx, district)
}

// addOpenConfidential adds the open confidential cases of a district's log to a set. Any of them may wait for a reader
// to be admitted, which changes with the organisation and so is in no summary.
func (l *lister) addOpenConfidential(ctx context.Context, d *presenter.District, ids map[uuid.UUID]bool) error {
	names, _, err := l.node.Machines.Confidential(ctx)
	for _, name := range names {
		adopted, opinion := procedure.SplitOpinion(name)
		mayBeAsked := opinion != "" && len(d.Organisation().Answers()) > 0
		if !mayBeAsked && len(d.Register.Timeline.Versions(adopted)) == 0 {
			continue
		}
		for s, err := range store.AllSummaries(ctx, l.store, store.SummaryQuery{District: d.Register.District, Procedure: name, Status: store.Open}) {
			if err != nil {
				return errmap.Wrap(err)
			}
			ids[s.Case] = true
		}
	}
	return errmap.Wrap(err)
}

// workload decides which cases are the work of an officer.
type workload struct {
	org    *organisation.View
	names  *presenter.Names
	now    time.Time
	people []string           // the officer, then those they stand in for
	units  []string           // where any of these people has a post
	admits map[string]bool    // by id, the cases whose holder lacks a reader whom the officer may admit
	asked  map[uuid.UUID]bool // false for a case that is there only because it awaits some head
}

// mayInclude reports whether the case of a summary can be part of the work. A summary does not say whether a
// colleague's case is locked.
func (w *workload) mayInclude(s *store.Summary) bool {
	if s.Officer == "" || slices.Contains(w.people, s.Officer) || !w.org.IsCovered(s.Officer, w.now) {
		return true
	}
	unit := w.org.Unit(s.Unit)
	return unit != nil && slices.ContainsFunc(w.people, unit.ListsOfficer)
}

// hasRole reports whether any of the people has a role in a unit.
func (w *workload) hasRole(unit, role string) bool {
	return slices.ContainsFunc(w.people, func(p string) bool { return w.org.HasRole(p, unit, role) })
}

// leads reports whether any of the people assigns the work of a unit.
func (w *workload) leads(unit string) bool {
	return slices.ContainsFunc(w.people, func(p string) bool { return w.org.IsInCharge(p, unit, w.now) })
}

// confirms reports whether a correction of the case waits for any of the people.
func (w *workload) confirms(c *presenter.Case) bool {
	heads := casefile.Confirmers(c.Machine, c.Register.Timeline, c.File, w.now)
	return slices.ContainsFunc(w.people, func(p string) bool { return slices.Contains(heads, p) })
}

// includes reports whether a case is part of the work, and sets its Why, For and Asked.
func (w *workload) includes(item *listItem) bool {
	c := item.view
	isAsker := func(person string) bool { return item.own != nil && item.own.File.IsAsker(person) }
	c.Asked = w.asked[uuid.MustParse(c.ID)]
	holder := deref(c.Holder)
	officer := deref(deref(c.Holder).Officer)
	owner := -1
	if c.Outcome == nil && slices.Contains(w.units, holder.Unit) && !isAsker(w.people[0]) {
		owner = slices.IndexFunc(w.people, func(p string) bool {
			return officer == p || officer == "" && !isAsker(p) && w.org.HasRole(p, holder.Unit, holder.Role)
		})
	}
	isWaiting := c.WaitsFor != nil && !c.HasReachedDate(w.now) || c.Suspended
	why := view.WhyHeld
	switch {
	case w.admits[c.ID], owner < 0 && holder.Vacant && w.leads(holder.Unit):
		why = view.WhyVacant
	case owner < 0 && c.Outcome == nil && !w.org.IsCovered(officer, w.now) && w.leads(holder.Unit):
		why = view.WhyAbsent
	case isAsker(w.people[0]): // even as the head: the others in the unit have it in their lists
		why = view.WhyAsked
	case owner < 0 && c.Outcome == nil && officer == "" && c.WaitsFor == nil && !c.Suspended && w.leads(holder.Unit):
		why = view.WhyUnclaimed
	case owner < 0 && holder.Returned && (!isWaiting || !w.org.IsCovered(officer, w.now)) && w.hasRole(holder.Unit, holder.Role):
		why = view.WhyReturned
	case owner < 0:
		why = view.WhyAsked
	case isWaiting:
		why = view.WhyWaiting
	case owner > 0:
		why = view.WhySubstitute
	case officer == "":
		why = view.WhyUnclaimed
	}
	if c.Why = &why; owner > 0 {
		c.For = new(w.people[owner])
		c.ForName = w.names.Officer(w.people[owner])
	}
	return why != view.WhyAsked || c.Asked || c.Confirms
}

// endedCaseLife is how long after its last entry an ended case can be in a work list. Otherwise the findings that nobody
// answers would fill the list year after year. They stay in the reports, and a leader's question brings a case back.
const endedCaseLife = 90 * 24 * time.Hour

// casesAwaitingAnswer returns the cases with a finding or a leader's question that the officer
// must answer. For the changed cases it reads the journal instead of the summary.
func (l *lister) casesAwaitingAnswer(
	ctx context.Context, org *organisation.View, district string, changed []uuid.UUID,
) (map[uuid.UUID]bool, error) {
	all, err := l.store.AwaitingAnswer(ctx, district, l.now.Add(-endedCaseLife))
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	asked := map[uuid.UUID]bool{}
	for id, who := range all {
		if strings.HasPrefix(who, record.AwaitsHead) {
			asked[id] = false
		}
		if slices.ContainsFunc(strings.Fields(who), func(who string) bool {
			unit, isUnit := strings.CutSuffix(who, "/")
			return who == l.q.Mine || isUnit && org.Leads(l.q.Mine, unit)
		}) {
			asked[id] = true
		}
	}
	for _, id := range changed {
		delete(asked, id)
		d, err := l.ReadCase(ctx, store.Key{District: district, Case: id})
		if err != nil {
			return nil, err
		}
		if d.File.IsAsked(l.q.Mine) || slices.ContainsFunc(openQuestions(d), mayAnswer(d, l.q.Mine, "", l.now)) {
			asked[id] = true
		}
	}
	return asked, nil
}

// collectExternalWork adds the external cases whose lists name the officer, or only a unit of theirs.
func (l *lister) collectExternalWork(ctx context.Context, district string) error {
	before := len(l.loaded)
	err := l.collectExternalCases(ctx, district, func(d *presenter.ExternalCase) bool { return d.IsListedFor(l.q.Mine) || d.IsUnclaimedFor(l.q.Mine) })
	for _, item := range l.loaded[before:] {
		if item.view.Why = new(view.WhyListed); item.externalCase.Last().Officer == "" {
			item.view.Why = new(view.WhyUnclaimed)
		}
	}
	return err
}

// collectTakenIn collects the cases of a district that Query.TakenInBy took in.
func (l *lister) collectTakenIn(ctx context.Context, district string) error {
	ids, err := l.takenInIDs(ctx, district, l.receivers)
	if err != nil {
		return err
	}
	return l.collectProjected(ctx, district, ids)
}

// takenInIDs returns the cases of a log that the desks of some districts took in. It reads the index of search values.
// If the query can match only open cases, or those opened in a period, it leaves out most of the others.
func (l *lister) takenInIDs(ctx context.Context, log string, receivers []string) (ids []uuid.UUID, err error) {
	filter := store.SummaryQuery{District: log, Opened: store.Span(l.q.Opened)}
	if l.q.Open || l.q.Mine != "" {
		filter.Status = store.Open
	}
	isFiltered := filter.Status == store.Open || l.q.Opened != view.TimeRange{}
	for _, receiver := range receivers {
		text := record.TakenInSearchText(receiver)
		found, err := l.store.Search(ctx, log, text, math.MaxInt32)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		if len(found) > 0 && isFiltered {
			filter.Search.Prefixes[0] = text
			if found, err = l.keepMatching(ctx, filter, found); err != nil {
				return nil, err
			}
		}
		ids = append(ids, found...)
	}
	return ids, nil
}

// keepMatching removes the cases whose summaries are current and do not match a filter. It reuses the slice.
func (l *lister) keepMatching(ctx context.Context, filter store.SummaryQuery, found []uuid.UUID) ([]uuid.UUID, error) {
	changed, err := l.node.Summaries.Unsummarised(ctx, filter.District)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	mayMatch := setOf(changed)
	for s, err := range store.AllSummaries(ctx, l.store, filter) {
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		mayMatch[s.Case] = true
	}
	return slices.DeleteFunc(found, func(id uuid.UUID) bool { return !mayMatch[id] }), nil
}

// asksForTakenIn reports whether a query about a lineage with these logs also covers what its desk took in for others.
func (l *lister) asksForTakenIn(logs []string) bool {
	q := l.q
	switch {
	case !l.client.admitsDesks || q.Sample != nil:
		return false
	case q.TakenInBy != "":
		return slices.Contains(logs, q.TakenInBy)
	case q.Mine != "" || l.addsTakenIn:
		return true
	case l.client.isOperator:
		return false
	case q.IDs != nil:
		return len(l.loaded) < len(q.IDs)
	}
	return q.Text != ""
}

// collectElsewhere collects the matching cases that the desk of a query's district, or else of the caller's, took in
// for other districts. It skips the logs that are listed already. It loads only what the index of that desk names, and
// loading drops whatever is hidden from the caller.
func (l *lister) collectElsewhere(ctx context.Context, district string, listed []string) error {
	home := cmp.Or(district, l.client.who.District)
	if home == "" {
		return nil
	}
	receivers, err := l.today().districts.Logs(ctx, home)
	if err != nil || !l.asksForTakenIn(receivers) {
		return err
	}
	if l.q.Mine != "" {
		if isAtDesk, err := l.hasDeskInProvince(ctx, home, l.q.Mine); err != nil || !isAtDesk {
			return err
		}
	}
	logs, err := l.logsInProvince(ctx, home)
	if err != nil {
		return err
	}
	for _, log := range l.districts.ExistingDistricts(ctx, logs) {
		if slices.Contains(listed, log) {
			continue
		}
		ids, err := l.takenInIDs(ctx, log, receivers)
		if err != nil {
			return err
		}
		if ids, err = l.narrow(ctx, log, ids); err != nil {
			return err
		}
		before := len(l.loaded)
		if err := l.collectProjected(ctx, log, ids); err != nil {
			return err
		}
		if err := l.keepDesksWork(ctx, home, before); err != nil {
			return err
		}
	}
	return nil
}

// hasDeskInProvince reports whether a district names a province, and an officer opens cases of any procedure in that
// district. The worklists of all other officers read no other district.
func (l *lister) hasDeskInProvince(ctx context.Context, district, officer string) (bool, error) {
	today := l.client.engine
	state, err := today.lineageInProvince(ctx, district)
	if state == nil {
		return false, err
	}
	org := state.Timeline.Latest()
	runs, err := today.districts.Procedures(ctx, org)
	return slices.ContainsFunc(runs, func(m *procedure.Machine) bool { return opens(org, m, officer) }), err
}

// narrow keeps those cases of a log that Query.IDs or Query.Text selects. It reuses the slice.
func (l *lister) narrow(ctx context.Context, log string, ids []uuid.UUID) ([]uuid.UUID, error) {
	switch {
	case len(ids) == 0 || l.q.Mine != "":
		return ids, nil
	case l.q.IDs != nil:
		return slices.DeleteFunc(ids, func(id uuid.UUID) bool { return !slices.Contains(l.q.IDs, id.String()) }), nil
	case l.q.Text == "":
		return ids, nil
	}
	found, err := l.searchIDs(ctx, log, math.MaxInt32)
	isFound := setOf(found)
	return slices.DeleteFunc(ids, func(id uuid.UUID) bool { return !isFound[id] }), err
}

// keepDesksWork removes from a worklist those cases of other districts, loaded from an index on, that do not wait for
// the applicant at the desk of Query.Mine.
func (l *lister) keepDesksWork(ctx context.Context, home string, from int) error {
	if l.q.Mine == "" {
		return nil
	}
	kept := l.loaded[:from]
	for _, item := range l.loaded[from:] {
		isAtDesk, err := l.client.engine.isAtDeskOf(ctx, home, l.q.Mine, item.own.Machine, item.own.File)
		if err != nil {
			return err
		}
		if isAtDesk && deref(item.view.WaitsFor) == string(procedure.WaitsForApplicant) && !item.view.Suspended {
			item.view.Why = new(view.WhyWaiting)
			kept = append(kept, item)
		}
	}
	l.loaded = kept
	return nil
}

// collectFollowUps collects the cases of a district that may match Query.FollowUp.
func (l *lister) collectFollowUps(ctx context.Context, district string) error {
	d, err := l.District(ctx, district)
	if err != nil {
		return err
	}
	officer := l.client.who.Officer
	org := d.Organisation()
	if !org.HeadsAnyUnit(officer) && !slices.ContainsFunc(org.StandsInFor(officer, l.now), org.HeadsAnyUnit) {
		return nil
	}
	before := len(l.streams)
	if err := l.collectFromSummaries(ctx, district); err != nil {
		return err
	}
	for _, stream := range l.streams[before:] {
		stream.matches = func(s *store.Summary) bool { return l.matchesSummary(s) && mayFollowUp(org, officer, s, l.now) }
	}
	return nil
}

// mayFollowUp reports whether a summary can be of a case with a finding that goes to an officer. A summary merges the
// parties of all findings, so it decides only if each unit alone has the same recipients as all parties together.
func mayFollowUp(org *organisation.View, officer string, s *store.Summary, now time.Time) bool {
	var units, named []string
	for party := range strings.FieldsSeq(s.AwaitsAnswerFrom) {
		if unit, isUnit := strings.CutSuffix(party, "/"); isUnit {
			units = append(units, unit)
		} else {
			named = append(named, party)
		}
	}
	heads := org.HeadsOver(units, named, now)
	return slices.Contains(heads, officer) || slices.ContainsFunc(units, func(unit string) bool {
		return unit == "" || !slices.Equal(org.HeadsOver([]string{unit}, nil, now), heads)
	})
}

// addFollowUps adds to a listed case the findings that go to the caller, and reports whether there are any.
func (l *lister) addFollowUps(ctx context.Context, item *listItem) (bool, error) {
	c := item.own
	if c == nil || c.File.Ended() {
		return false, nil
	}
	who := l.client.who
	if who.District != c.File.District && who.District != c.Organisation().ContinuedBy() {
		return false, nil // an officer with the same id there is somebody else
	}
	if err := l.AddJournal(ctx, c); err != nil {
		return false, err
	}
	item.view.FollowUp = c.FindingsFor(who.Officer)
	slices.SortStableFunc(item.view.FollowUp, compareFollowUps)
	return len(item.view.FollowUp) > 0, nil
}

// compareFollowUps orders findings as the table of indicators does, so loops come first.
func compareFollowUps(a, b view.Finding) int {
	return cmp.Compare(finding.Rank(a.Indicator), finding.Rank(b.Indicator))
}
