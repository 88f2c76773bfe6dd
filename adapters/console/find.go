package console

import (
	"cmp"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/finding/measure"
	"github.com/motcua/motcua/engine/view"
)

// findView is a page of cases: those found by a text, or those behind a figure.
type findView struct {
	frameView
	Heading string // of a list that nobody sought
	Rows    []rowView
	Next    string // the address of the next page, "" on the last
}

// pageRows is how many cases are read at a time, and how many fill a page.
const pageRows = 100

// listing is a list of cases that may span districts.
type listing struct {
	*visit
	page      findView
	districts []string       // in which the reader may list cases
	queries   []engine.Query // asked one after the other
	// counts, if set, reports whether a case belongs to the list.
	counts func(*engine.Case) (bool, error)
	// settled is when cases got their results, by id, where the list is about that.
	settled map[string]time.Time
	town    *town
}

// listing begins a list of the district that the address names, else of all that the
// reader may see, their own first.
func (v *visit) listing() (l *listing, err error) {
	l = &listing{visit: v, town: v.town()}
	named := v.r.URL.Query().Get("district")
	if named == "" {
		l.districts, err = v.districts(access.CaseList)
		return l, err
	}
	l.districts = []string{named}
	return l, v.authorise(access.CaseList, named)
}

// districts are those in which the reader may do something, their own first. If there
// are none, the error says why.
func (v *visit) districts(op access.Operation) ([]string, error) {
	names, err := v.Access.AllowedDistricts(v.ctx(), v.who, op)
	if err == nil && len(names) == 0 {
		err = v.authorise(op, v.who.District)
	}
	slices.SortStableFunc(names, func(a, b string) int { return cmp.Compare(btoi(b == v.who.District), btoi(a == v.who.District)) })
	return names, err
}

// everywhere asks each district the same.
func (l *listing) everywhere(q engine.Query) {
	for _, q.District = range l.districts {
		l.queries = append(l.queries, q)
	}
}

// fill reads a page, from the query and the cursor that the address names.
func (l *listing) fill() error {
	asked := l.r.URL.Query()
	part, _ := strconv.Atoi(asked.Get("part"))
	for after := asked.Get("after"); part >= 0 && part < len(l.queries); {
		if len(l.page.Rows) >= pageRows {
			asked.Set("part", strconv.Itoa(part))
			asked.Set("after", after)
			l.page.Next = address(l.r.URL.Path, asked)
			break
		}
		q := l.queries[part]
		q.After, q.Limit, q.Brief = after, pageRows, true
		found, err := l.Page(l.ctx(), q)
		if err != nil {
			return err
		}
		for i := range found.Cases {
			if err := l.add(&found.Cases[i]); err != nil {
				return err
			}
		}
		if after = found.Next; after == "" {
			part++
		}
	}
	return nil
}

// add shows a case, if it counts: who has it, and by when in its own district's time.
func (l *listing) add(c *engine.Case) error {
	if l.counts != nil {
		if yes, err := l.counts(c); err != nil || !yes {
			return err
		}
	}
	p, err := l.town.place(c.District)
	if err != nil {
		return err
	}
	r, err := l.named(c)
	if r.Duty = c.StateTitle.In(l.lang); c.Outcome == "" {
		r.Duty += ", " + c.UnitTitle.In(l.lang)
	}
	if len(l.districts) > 1 {
		r.Duty += ", " + p.title
	}
	if at := l.settled[c.ID]; !at.IsZero() {
		r.Left = p.Calendar.Local(at).Format("02/01/2006")
	} else if due := dueOf(c, l.now); c.Outcome == "" && !due.IsZero() {
		if r.Left = view.TimeLeft(p.Calendar, due, l.now).In(l.lang); due.Before(l.now) {
			r.Class = "late"
		}
	}
	l.page.Rows = append(l.page.Rows, r)
	return err
}

// find lists what is found by a number, a name or a telephone number. One case opens at once.
func (v *visit) find() error {
	l, err := v.listing()
	if err != nil {
		return err
	}
	l.page.frameView = v.frame(v.say("Tìm hồ sơ", "Find a case"), "")
	if l.page.Sought = strings.TrimSpace(v.r.URL.Query().Get("q")); l.page.Sought != "" {
		l.everywhere(engine.Query{Text: l.page.Sought, MayRead: v.Access.PersonalChecker(v.who)})
	}
	if err := l.fill(); err != nil {
		return err
	}
	if len(l.page.Rows) == 1 && !v.r.URL.Query().Has("part") {
		return v.redirect(l.page.Rows[0].Address)
	}
	return v.show(http.StatusOK, "find.html", l.page)
}

// cases lists those behind a figure.
func (v *visit) cases() error {
	l, err := v.listing()
	if err != nil {
		return err
	}
	switch q := v.r.URL.Query(); {
	case q.Has("settled"):
		l.results(q.Get("settled"))
	case q.Has("circling"):
		err = l.circling()
	case q.Has("between"):
		err = l.between(q.Get("between"), q.Get("and"))
	case q.Get("officer") != "":
		l.page.Heading = v.say("Hồ sơ của %s", "Cases of %s", v.home.Names.Officer(q.Get("officer")))
		l.districts = slices.DeleteFunc(l.districts, func(name string) bool { return name != v.home.Name })
		l.everywhere(engine.Query{Open: true, Officer: q.Get("officer")})
	default:
		l.page.Heading = v.say("Hồ sơ đang trễ", "Cases that are late")
		l.everywhere(engine.Query{Open: true, Overdue: true, Own: len(l.districts) > sideBySide}) // as the figure counts
	}
	if err == nil {
		err = l.fill()
	}
	if err != nil {
		return err
	}
	l.page.frameView = v.frame(l.page.Heading, "/city")
	return v.show(http.StatusOK, "find.html", l.page)
}

// results chooses the cases of a procedure, of "" all, that were settled.
func (l *listing) results(procedure string) {
	l.page.Heading, l.settled = l.say("Hồ sơ đã có kết quả", "Cases that were settled"), map[string]time.Time{}
	l.everywhere(engine.Query{Procedure: procedure, Own: true, Order: "-" + engine.ByChange})
	l.counts = func(c *engine.Case) (bool, error) {
		h, err := l.History(l.ctx(), c.District, c.ID)
		if err == nil {
			l.settled[c.ID], _ = measure.SettledAt(h)
		}
		return !l.settled[c.ID].IsZero(), err
	}
}

// circling chooses the open cases that are passed round. The figures tell in which units
// to look.
func (l *listing) circling() error {
	l.page.Heading = l.say("Hồ sơ luân chuyển lòng vòng", "Cases that go round")
	l.counts = func(c *engine.Case) (bool, error) { return l.goesRound(c.District, c.ID) }
	sums, err := l.Overview(l.ctx(), engine.Grouping{Unit: true, Found: true}, l.districts...)
	for _, sum := range sums {
		units := map[string]bool{}
		for _, g := range sum.Groups {
			if g.Outcome == "" && slices.ContainsFunc(g.Found, circulates) {
				units[g.Unit] = true
			}
		}
		for _, unit := range slices.Sorted(maps.Keys(units)) {
			l.queries = append(l.queries, engine.Query{District: sum.District, Unit: unit, Open: true, Own: true})
		}
	}
	return err
}

// between adds the cases that lately went between two units of the first district.
func (l *listing) between(a, b string) error {
	now, err := l.Status(l.ctx())
	if err != nil {
		return err
	}
	p, err := l.town.last(l.districts[0], now.Positions[l.districts[0]])
	if err != nil {
		return err
	}
	l.page.Heading = l.say("Giữa %s và %s", "Between %s and %s", p.unit(a, l.lang), p.unit(b, l.lang))
	for _, id := range cmp.Or(p.trips[[2]string{a, b}], &tripView{}).cases {
		c, err := l.Case(l.ctx(), p.Name, id)
		if err == nil {
			err = l.add(&c)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
