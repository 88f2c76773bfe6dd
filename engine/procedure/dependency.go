package procedure

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// DependencyCycle is a paper that a procedure wants of others, each of which wants the
// result of this one first, at whatever remove: who has none of their papers
// never gets one, whatever any office does.
type DependencyCycle struct {
	Document string
	Title    i18n.Text // of the document
	// Path is the shortest way round, with the paper that each wants:
	// "alley (land_plan) → land-use (alley_plan) → alley". Titles is the same for people.
	Path       string
	TitledPath i18n.Text
}

// Text says what is wrong and what to do, to people who do not know the files.
func (c DependencyCycle) Text() i18n.Text {
	of := func(way string) i18n.Text { return Fault{Code: "C42", Args: []string{way}}.Text() }
	return i18n.Text{VI: of(c.TitledPath.VI).VI, EN: of(c.TitledPath.EN).EN}
}

// DependencyCycles finds the papers that cannot be had for that reason, in order of
// rounds and names. A way to the result that needs none of them, or another who
// gives a paper, leaves no circle. others finds procedures by name; one that it
// does not know is taken to give its papers.
func (m *Machine) DependencyCycles(others func(name string) *Machine) []DependencyCycle {
	var found []DependencyCycle
	if !slices.ContainsFunc(m.Documents, func(d Document) bool { return len(d.ResultOf) > 0 }) {
		return nil
	}
	all := collectSuppliers(m, others)
	if !slices.ContainsFunc(all, func(s *supplier) bool { return s.needsResultOf(all[0]) }) {
		return nil
	}
	for _, s := range all {
		s.graph = newGraph(s.machine)
	}
	for again := true; again; {
		again = false
		all.markObtainable()
		knots := slices.DeleteFunc(slices.Clone(all), func(s *supplier) bool { return !all.inKnot(s) })
		if slices.Contains(knots, all[0]) {
			for _, paper := range all[0].blockers {
				way, titles := all[0].shortestCycle(paper)
				found = append(found, DependencyCycle{paper, m.Document(paper).Title, way, titles})
			}
		}
		// Taken as mended, each shows what else is in the way.
		for _, s := range knots {
			for _, paper := range s.blockers {
				delete(s.sources, paper)
				again = true
			}
		}
	}
	return found
}

// supplier is a procedure whose result others want, or which wants theirs.
type supplier struct {
	machine *Machine
	graph   *graph
	// sources are the documents that only other procedures give, with those.
	sources map[string][]*supplier
	// blockers are the papers that keep a case from its result, sorted; none once
	// there is a way to it.
	blockers     []string
	obtainable   bool
	index        int    // in suppliers
	dependencies []bool // by number: whom it waits for, at any remove
}

type suppliers []*supplier

// collectSuppliers finds the procedure, which comes first, and all on whose results it
// may depend.
func collectSuppliers(m *Machine, others func(string) *Machine) suppliers {
	all := suppliers{{machine: m}}
	known := map[string]*supplier{m.Name: all[0]}
	find := func(name string) *supplier {
		if s, seen := known[name]; seen {
			return s
		}
		known[name] = nil
		if o := others(name); o != nil {
			known[name] = &supplier{index: len(all), machine: o}
			all = append(all, known[name])
		}
		return known[name]
	}
	for i := 0; i < len(all); i++ {
		s := all[i]
		s.sources = map[string][]*supplier{}
		for _, d := range s.machine.Documents {
			for _, name := range d.ResultOf {
				s.sources[d.Name] = append(s.sources[d.Name], find(name))
			}
			if slices.Contains(s.sources[d.Name], nil) {
				delete(s.sources, d.Name)
			}
		}
	}
	return all
}

// needsResultOf reports whether some paper may come from another supplier.
func (s *supplier) needsResultOf(giver *supplier) bool {
	return slices.ContainsFunc(s.machine.Documents, func(d Document) bool { return slices.Contains(s.sources[d.Name], giver) })
}

// markObtainable finds out who can give a result to somebody who begins with nothing:
// first those who want nobody's, then those who want only theirs, and so on.
func (all suppliers) markObtainable() {
	for _, s := range all {
		s.obtainable, s.dependencies = false, nil
	}
	for again := true; again; {
		again = false
		for _, s := range slices.Backward(all) {
			if s.obtainable {
				continue
			}
			s.blockers = s.findBlockers()
			s.obtainable = len(s.blockers) == 0
			again = again || s.obtainable
		}
	}
}

// lacks reports whether nobody who gives the paper can be settled so far.
func (s *supplier) lacks(paper string) bool {
	givers, wanted := s.sources[paper]
	return wanted && !slices.ContainsFunc(givers, func(g *supplier) bool { return g.obtainable })
}

// findBlockers returns the missing papers where the ways on to a result leave the states
// that a case reaches without any. None: there is a way, or there never was.
func (s *supplier) findBlockers() []string {
	lacks := func(e edge) nameSet {
		return slices.DeleteFunc(requiredNames(e.move.Needs, e.branch.Needs), func(n string) bool { return !s.lacks(n) })
	}
	free := func(e edge) bool { return len(lacks(e)) == 0 }
	var first []int
	for _, e := range s.graph.openings {
		if free(e) {
			first = append(first, e.to)
		}
	}
	reached := s.graph.reach(first, free)
	results := make([]bool, len(reached))
	for i, state := range s.graph.states {
		results[i] = state.Outcome == Done
		if results[i] && reached[i] {
			return nil
		}
	}
	beyond := s.graph.reachBack(results, func(e edge) bool { return !reached[e.from] })
	brink := slices.Clone(s.graph.openings)
	for i, out := range s.graph.out {
		if reached[i] {
			brink = append(brink, out...)
		}
	}
	var barred []string
	for _, e := range brink {
		if beyond[e.to] {
			barred = append(barred, lacks(e)...)
		}
	}
	return sortedSet(barred)
}

// dependenciesOf marks for whom s waits, at any remove.
func (all suppliers) dependenciesOf(s *supplier) []bool {
	if s.dependencies != nil {
		return s.dependencies
	}
	s.dependencies = make([]bool, len(all))
	for queue := []*supplier{s}; len(queue) > 0; queue = queue[1:] {
		for _, paper := range queue[0].blockers {
			for _, g := range queue[0].sources[paper] {
				if !s.dependencies[g.index] {
					s.dependencies[g.index] = true
					queue = append(queue, g)
				}
			}
		}
	}
	return s.dependencies
}

// inKnot reports whether all for whom s waits wait for s: a knot, as deadlocks
// in which any one of several would do are known by. Who only waits for a knot
// is free once that is mended.
func (all suppliers) inKnot(s *supplier) bool {
	if len(s.blockers) == 0 {
		return false
	}
	for i, waited := range all.dependenciesOf(s) {
		if waited && !all.dependenciesOf(all[i])[s.index] {
			return false
		}
	}
	return true
}

// shortestCycle writes the shortest way from s over the paper back to s.
func (s *supplier) shortestCycle(paper string) (way string, titles i18n.Text) {
	type step struct {
		from  *step
		paper string
		to    *supplier
	}
	var queue []*step
	seen := map[*supplier]bool{}
	add := func(from *step, paper string, givers []*supplier) {
		for _, g := range givers {
			if !seen[g] {
				seen[g] = true
				queue = append(queue, &step{from, paper, g})
			}
		}
	}
	add(nil, paper, s.sources[paper])
	for ; queue[0].to != s; queue = queue[1:] {
		for _, paper := range queue[0].to.blockers {
			add(queue[0], paper, queue[0].to.sources[paper])
		}
	}
	round := func(called func(name string, title i18n.Text) string) string {
		said := []string{called(s.machine.Name, s.machine.Title)}
		for at := queue[0]; at != nil; at = at.from {
			m := s.machine
			if at.from != nil {
				m = at.from.to.machine
			}
			said = append(said, called(m.Name, m.Title)+" ("+called(at.paper, m.Document(at.paper).Title)+")")
		}
		slices.Reverse(said)
		return strings.Join(said, " → ")
	}
	in := func(l i18n.Lang) string {
		return round(func(_ string, title i18n.Text) string { return title.In(l) })
	}
	return round(func(name string, _ i18n.Text) string { return name }), i18n.Text{VI: in(i18n.VI), EN: in(i18n.EN)}
}

// checkDependencies looks at the papers that are results of other procedures. It
// warns of procedures that each want the other's result first (C42), and of one
// that is not in the catalogue, about which that cannot be known (C43). No
// office can mend either, and who has a paper from before is served, so cases
// may run.
func (c *compiler) checkDependencies() {
	others := func(name string) *Machine {
		d := c.children(name)
		if d == nil {
			return nil
		}
		plain := &compiler{def: d} // guards are ignored
		plain.build()
		return plain.m
	}
	for _, d := range c.def.Documents {
		for i, name := range d.ResultOf {
			if name != c.def.Name && c.children(name) == nil {
				c.warn("C43", itemPath("documents."+d.Name+".result_of", i, len(d.ResultOf)), name)
			}
		}
	}
	for _, x := range c.m.DependencyCycles(others) {
		c.warn("C42", "documents."+x.Document+".result_of", x.Path)
	}
}
