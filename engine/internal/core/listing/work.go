package listing

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/core/casereader"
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
func (b *builder) collectWork(ctx context.Context, district string) error {
	d, err := b.District(ctx, district)
	if err != nil {
		return err
	}
	if err := b.ProjectDistrict(ctx, district); err != nil {
		return err
	}
	w := workload{org: d.Organisation(), names: d.Names, now: b.At, people: []string{b.q.Mine}, admits: map[string]bool{}}
	w.people = append(w.people, w.org.StandsInFor(b.q.Mine, b.At)...)
	for _, u := range w.org.Units() {
		if w.leads(u.ID) || slices.ContainsFunc(w.people, func(p string) bool { return u.Head == p || u.ListsOfficer(p) }) {
			w.units = append(w.units, u.ID)
		}
	}
	changed, err := b.Node.Summaries.Unsummarised(ctx, district)
	if err != nil {
		return errmap.Wrap(err)
	}
	if w.asked, err = b.casesAwaitingAnswer(ctx, w.org, district, changed); err != nil {
		return err
	}
	loaded := setOf(changed)
	for id := range w.asked {
		loaded[id] = true
	}
	if err := b.addOpenConfidential(ctx, d, loaded); err != nil {
		return err
	}
	if err := b.collectByID(ctx, district, slices.Collect(maps.Keys(loaded))); err != nil {
		return err
	}
	for _, item := range b.loaded {
		if own := item.Own; own != nil {
			item.View.Confirms = w.confirms(own)
			w.admits[own.File.ID] = deref(item.View.Holder).LacksReader && casefile.MayAdmit(own.Machine, own.Register.Timeline, own.File, b.q.Mine, b.At)
		}
	}
	b.loaded = slices.DeleteFunc(b.loaded, func(item Item) bool { return item.log == district && !w.includes(&item) })
	for _, unit := range w.units {
		s := b.addStream(district, loaded)
		s.Unit = unit
		s.Status = store.Open
		s.workload = &w
	}
	return b.collectExternalWork(ctx, district)
}

// addOpenConfidential adds the open confidential cases of a district's log to a set. Any of them may wait for a reader
// to be admitted, which changes with the organisation and so is in no summary.
func (b *builder) addOpenConfidential(ctx context.Context, d *presenter.District, ids map[uuid.UUID]bool) error {
	names, _, err := b.Node.Machines.Confidential(ctx)
	for _, name := range names {
		adopted, opinion := procedure.SplitOpinion(name)
		mayBeAsked := opinion != "" && len(d.Organisation().Answers()) > 0
		if !mayBeAsked && len(d.Register.Timeline.Versions(adopted)) == 0 {
			continue
		}
		for s, err := range store.AllSummaries(ctx, b.Store, store.SummaryQuery{District: d.Register.District, Procedure: name, Status: store.Open}) {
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
func (w *workload) includes(item *Item) bool {
	c := item.View
	isAsker := func(person string) bool { return item.Own != nil && item.Own.File.IsAsker(person) }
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
func (b *builder) casesAwaitingAnswer(
	ctx context.Context, org *organisation.View, district string, changed []uuid.UUID,
) (map[uuid.UUID]bool, error) {
	all, err := b.Store.AwaitingAnswer(ctx, district, b.At.Add(-endedCaseLife))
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
			return who == b.q.Mine || isUnit && org.Leads(b.q.Mine, unit)
		}) {
			asked[id] = true
		}
	}
	for _, id := range changed {
		delete(asked, id)
		d, err := b.read.Case(ctx, store.Key{District: district, Case: id})
		if err != nil {
			return nil, err
		}
		if d.File.IsAsked(b.q.Mine) || slices.ContainsFunc(casereader.OpenQuestions(d), casereader.MayAnswer(d, b.q.Mine, "", b.At)) {
			asked[id] = true
		}
	}
	return asked, nil
}

// collectExternalWork adds the external cases whose lists name the officer, or only a unit of theirs.
func (b *builder) collectExternalWork(ctx context.Context, district string) error {
	before := len(b.loaded)
	err := b.collectExternalCases(ctx, district, func(d *presenter.ExternalCase) bool { return d.IsListedFor(b.q.Mine) || d.IsUnclaimedFor(b.q.Mine) })
	for _, item := range b.loaded[before:] {
		if item.View.Why = new(view.WhyListed); item.External.Last().Officer == "" {
			item.View.Why = new(view.WhyUnclaimed)
		}
	}
	return err
}
