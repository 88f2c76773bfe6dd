package engine

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/store"
)

// Why is the reason that a case is among an officer's work.
type Why string

// The values of Case.Why.
const (
	WhyHeld       Why = "held"       // they have claimed it
	WhyUnclaimed  Why = "unclaimed"  // it is in the pool of one of their units
	WhySubstitute Why = "substitute" // it belongs to an officer they stand in for
	WhyWaiting    Why = "waiting"    // it is theirs, but waits for someone else
	WhyListed     Why = "listed"     // a list of an official system names them
	WhyAsked      Why = "asked"      // it is not theirs now, but they must answer a finding
	WhyVacant     Why = "vacant"     // they lead its unit, where nobody has the role
	WhyAbsent     Why = "absent"     // they lead its unit, and its officer is away without a substitute
)

// collectWork collects the work of the officer Query.Mine in a district. A page is read
// through summaries, and the whole list unit by unit. Two kinds of case are loaded up
// front: those whose summaries are out of date, and those with a finding that the officer
// must answer, which may have ended or be held by others.
func (l *lister) collectWork(ctx context.Context, district string) error {
	reg, err := l.register(ctx, district)
	if err != nil {
		return err
	}
	if err := l.projectDistrict(ctx, district); err != nil {
		return err
	}
	w := workload{org: reg.Timeline.Latest(), now: l.now, people: []string{l.q.Mine}}
	w.people = append(w.people, w.org.StandsInFor(l.q.Mine, l.now)...)
	for _, u := range w.org.Units() {
		if w.leads(u.ID) || slices.ContainsFunc(w.people, func(p string) bool { return u.Head == p || u.ListsOfficer(p) }) {
			w.units = append(w.units, u.ID)
		}
	}
	changed, err := l.node.Unsummarised(ctx, district)
	if err != nil {
		return wrap(err)
	}
	if w.asked, err = l.casesAwaitingAnswer(ctx, w.org, district, changed); err != nil {
		return err
	}
	loaded := setOf(changed)
	for id := range w.asked {
		loaded[id] = true
	}
	if err := l.collectByID(ctx, district, slices.Collect(maps.Keys(loaded))); err != nil {
		return err
	}
	l.loaded = slices.DeleteFunc(l.loaded, func(item listItem) bool { return item.log == district && !w.includes(item.view) })
	for _, unit := range w.units {
		if l.q.Limit > 0 {
			s := l.addStream(district, loaded)
			s.Unit, s.Status, s.workload = unit, store.Open, &w
		} else if err := l.collectUnit(ctx, &w, loaded, store.Query{District: district, Unit: unit, Status: store.Open}); err != nil {
			return err
		}
	}
	return l.collectListed(ctx, district)
}

// workload decides which cases are the work of an officer.
type workload struct {
	org    *organisation.View
	now    time.Time
	people []string // the officer, then those they stand in for
	units  []string // where any of these people has a post
	asked  map[uuid.UUID]bool
}

// mayInclude reports whether a case that officer has claimed ("" for nobody) can be part of the work.
func (w *workload) mayInclude(officer string) bool {
	return officer == "" || slices.Contains(w.people, officer) || !w.org.IsCovered(officer, w.now)
}

// leads reports whether any of the people assigns the work of a unit.
func (w *workload) leads(unit string) bool {
	return slices.ContainsFunc(w.people, func(p string) bool { return w.org.MayAssign(p, unit, w.now) })
}

// includes reports whether a case is part of the work, and sets its Why, For and NeedsAnswer.
func (w *workload) includes(c *Case) bool {
	id, _ := uuid.Parse(c.ID) // a case that was read has one
	c.NeedsAnswer = w.asked[id]
	owner := -1
	if c.Outcome == "" && slices.Contains(w.units, c.Holder.Unit) {
		owner = slices.IndexFunc(w.people, func(p string) bool {
			return c.Holder.Officer == p || c.Holder.Officer == "" && w.org.HasRole(p, c.Holder.Unit, c.Holder.Role)
		})
	}
	switch {
	case owner < 0 && c.Vacant && w.leads(c.Holder.Unit):
		c.Why = WhyVacant
	case owner < 0 && c.Outcome == "" && !w.org.IsCovered(c.Holder.Officer, w.now) && w.leads(c.Holder.Unit):
		c.Why = WhyAbsent
	case owner < 0:
		c.Why = WhyAsked
		return c.NeedsAnswer
	case c.WaitsFor != "" || c.Suspended:
		c.Why = WhyWaiting
	case owner > 0:
		c.Why = WhySubstitute
	case c.Holder.Officer == "":
		c.Why = WhyUnclaimed
	default:
		c.Why = WhyHeld
	}
	if owner > 0 {
		c.For = w.people[owner]
	}
	return true
}

// casesAwaitingAnswer returns the cases with a finding that the officer must answer. For
// the changed cases it reads the journal instead of the summary.
func (l *lister) casesAwaitingAnswer(
	ctx context.Context, org *organisation.View, district string, changed []uuid.UUID,
) (map[uuid.UUID]bool, error) {
	all, err := l.store.AwaitingAnswer(ctx, district)
	if err != nil {
		return nil, wrap(err)
	}
	asked := map[uuid.UUID]bool{}
	for id, who := range all {
		if slices.ContainsFunc(strings.Fields(who), func(who string) bool {
			unit, isUnit := strings.CutSuffix(who, "/")
			return who == l.q.Mine || isUnit && org.Leads(l.q.Mine, unit)
		}) {
			asked[id] = true
		}
	}
	for _, id := range changed {
		delete(asked, id)
		c, _, err := l.Engine.loadCase(ctx, district, id.String())
		if err != nil {
			return nil, err
		}
		waiting, err := l.unansweredFindings(ctx, c, l.q.Mine, "", l.now)
		if err != nil {
			return nil, err
		}
		if len(waiting) > 0 {
			asked[id] = true
		}
	}
	return asked, nil
}

// collectUnit adds the cases of a unit that are part of the work and not loaded yet.
func (l *lister) collectUnit(ctx context.Context, w *workload, loaded map[uuid.UUID]bool, q store.Query) error {
	for row, err := range store.All(ctx, l.store, q) {
		if err != nil {
			return wrap(err)
		}
		if loaded[row.Case] || !w.mayInclude(row.Officer) {
			continue
		}
		item, err := l.decode(ctx, &row)
		if err != nil {
			return err
		}
		if w.includes(item.view) {
			l.add(item)
		}
	}
	return nil
}

// collectListed adds the watched dossiers whose lists name the officer.
func (l *lister) collectListed(ctx context.Context, district string) error {
	watched, err := l.WatchedCases(ctx, district, time.Time{})
	if err != nil || len(watched) == 0 {
		return err
	}
	names, err := l.Names(ctx, district)
	if err != nil {
		return err
	}
	for _, c := range watched {
		if c.isListed(names, l.q.Mine) {
			c.Why = WhyListed
			l.addCases(c)
		}
	}
	return nil
}

// isListed reports whether the latest list names an officer as the holder of a watched dossier.
func (c *Case) isListed(names *Names, officer string) bool {
	ownNames := []string{i18n.Fold(officer), i18n.Fold(names.Officer(officer))}
	return c.Holder.Officer != "" && slices.ContainsFunc(strings.Split(c.Holder.Officer, ";"), func(name string) bool {
		return slices.Contains(ownNames, i18n.Fold(name))
	})
}
