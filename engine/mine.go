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

// Why says for what reason a case is among somebody's work.
type Why string

// The reasons.
const (
	WhyHeld       Why = "held"       // they have taken it on
	WhyUnclaimed  Why = "unclaimed"  // it waits in a unit of theirs for somebody to take it
	WhySubstitute Why = "substitute" // it is that of somebody for whom they stand in
	WhyWaiting    Why = "waiting"    // theirs, and nothing to be done before others act
	WhyListed     Why = "listed"     // a list of an official system names them
	WhyAsked      Why = "asked"      // not theirs now, but they are to say what happened
	WhyVacant     Why = "vacant"     // nobody in a unit that they lead can take it
	WhyAbsent     Why = "absent"     // who has claimed it there is away, with nobody in their place
)

// collectWork gathers the open cases of a district that are somebody's to do something about. A
// page takes what summaries name first; all of it is read by units. Of cases that changed
// since the summaries were kept the case itself tells, and of those in which a finding
// waits for an answer of theirs, which may be with others now, or have ended.
func (l *lister) collectWork(ctx context.Context, district string) error {
	d, err := l.register(ctx, district)
	if err != nil {
		return err
	}
	if err := l.projectDistrict(ctx, district); err != nil {
		return err
	}
	w := workload{org: d.Timeline.Latest(), now: l.now, people: []string{l.q.Mine}}
	w.people = append(w.people, w.org.StandsInFor(l.q.Mine, l.now)...)
	for _, u := range w.org.Units() {
		if w.leads(u.ID) || slices.ContainsFunc(w.people, func(p string) bool {
			return u.Head == p || slices.ContainsFunc(u.Officers, func(o organisation.Officer) bool { return o.ID == p })
		}) {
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
	known := setOf(changed)
	for id := range w.asked {
		known[id] = true
	}
	if err := l.collectByID(ctx, district, slices.Collect(maps.Keys(known))); err != nil {
		return err
	}
	l.loaded = slices.DeleteFunc(l.loaded, func(x listItem) bool { return x.log == district && !w.includes(x.view) })
	for _, unit := range w.units {
		if l.q.Limit > 0 {
			s := l.addStream(district, known)
			s.Unit, s.Status, s.workload = unit, store.Open, &w
		} else if err := l.collectUnit(ctx, &w, known, store.Query{District: district, Unit: unit, Status: store.Open}); err != nil {
			return err
		}
	}
	return l.collectListed(ctx, district)
}

// workload is somebody whose work is asked for, with those for whom they stand in.
type workload struct {
	org    *organisation.View
	now    time.Time
	people []string // they come first
	units  []string // in which any of these has a post
	asked  map[uuid.UUID]bool
}

// mayInclude reports whether a case that an officer has claimed, or nobody, can be theirs.
func (w *workload) mayInclude(officer string) bool {
	return officer == "" || slices.Contains(w.people, officer) || !w.org.IsCovered(officer, w.now)
}

// leads reports whether they hand out the work of a unit.
func (w *workload) leads(unit string) bool {
	return slices.ContainsFunc(w.people, func(p string) bool { return w.org.MayAssign(p, unit, w.now) })
}

// includes reports whether a case is among their work, and says in it why.
func (w *workload) includes(c *Case) bool {
	id, _ := uuid.Parse(c.ID) // a case that was read has one
	c.NeedsAnswer = w.asked[id]
	whose := -1
	if c.Outcome == "" && slices.Contains(w.units, c.Holder.Unit) {
		whose = slices.IndexFunc(w.people, func(p string) bool {
			return c.Holder.Officer == p || c.Holder.Officer == "" && w.org.HasRole(p, c.Holder.Unit, c.Holder.Role)
		})
	}
	switch {
	case whose < 0 && c.Vacant && w.leads(c.Holder.Unit):
		c.Why = WhyVacant
	case whose < 0 && c.Outcome == "" && !w.org.IsCovered(c.Holder.Officer, w.now) && w.leads(c.Holder.Unit):
		c.Why = WhyAbsent
	case whose < 0:
		c.Why = WhyAsked
		return c.NeedsAnswer
	case c.WaitsFor != "" || c.Suspended:
		c.Why = WhyWaiting
	case whose > 0:
		c.Why = WhySubstitute
	case c.Holder.Officer == "":
		c.Why = WhyUnclaimed
	default:
		c.Why = WhyHeld
	}
	if whose > 0 {
		c.For = w.people[whose]
	}
	return true
}

// casesAwaitingAnswer finds the cases in which a finding waits for an answer of theirs.
func (l *lister) casesAwaitingAnswer(ctx context.Context, org *organisation.View, district string, changed []uuid.UUID) (map[uuid.UUID]bool, error) {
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

// collectUnit adds the cases of a unit that are theirs, but for those that are known.
func (l *lister) collectUnit(ctx context.Context, w *workload, known map[uuid.UUID]bool, q store.Query) error {
	for row, err := range store.All(ctx, l.store, q) {
		if err != nil {
			return wrap(err)
		}
		if known[row.Case] || !w.mayInclude(row.Officer) {
			continue
		}
		x, err := l.decode(ctx, &row)
		if err != nil {
			return err
		}
		if w.includes(x.view) {
			l.add(x)
		}
	}
	return nil
}

// collectListed adds the dossiers of official systems whose lists name the officer.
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

// isListed reports whether a list says that an officer has a watched dossier.
func (c *Case) isListed(names *Names, officer string) bool {
	me := []string{i18n.Fold(officer), i18n.Fold(names.Officer(officer))}
	return c.Holder.Officer != "" && slices.ContainsFunc(strings.Split(c.Holder.Officer, ";"), func(name string) bool { return slices.Contains(me, i18n.Fold(name)) })
}
