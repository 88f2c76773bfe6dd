package procedure

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// DependencyCycle is a document that a procedure needs from other procedures, all of which directly
// or indirectly need this one's result first. An applicant who has none of their results can never
// get one: the procedures are deadlocked.
type DependencyCycle struct {
	Document string
	Title    i18n.Text // of the document
	// Path is the shortest cycle, with the document that each procedure needs:
	// "alley (land_plan) → land-use (alley_plan) → alley".
	Path string
	// TitledPath is Path with titles instead of names.
	TitledPath i18n.Text
}

// Text describes the cycle and its remedy, using titles rather than names.
func (c DependencyCycle) Text() i18n.Text {
	return i18n.Compose(func(in func(i18n.Text) string) string {
		return in(Fault{Code: "C42", Args: []string{in(c.TitledPath)}}.Text())
	})
}

// DependencyCycles returns the documents of m that are unobtainable because of a cycle. There
// is no cycle if some path to the result avoids them, or if another procedure can supply them.
// lookup finds procedures by name; an unknown one is assumed to supply its result.
//
// The search runs in rounds, each assuming that the cycles found so far are fixed. The result
// is sorted by round, then by document.
func (m *Machine) DependencyCycles(lookup func(name string) *Machine) []DependencyCycle {
	var found []DependencyCycle
	if !slices.ContainsFunc(m.Documents, func(d Document) bool { return len(d.ResultOf) > 0 }) {
		return nil
	}
	all := collectSuppliers(m, lookup)
	if !slices.ContainsFunc(all, func(s *supplier) bool { return s.needsResultOf(all[0]) }) {
		return nil
	}
	for _, s := range all {
		s.graph = newGraph(s.machine)
	}
	for changed := true; changed; {
		changed = false
		all.markObtainable()
		knots := slices.DeleteFunc(slices.Clone(all), func(s *supplier) bool { return !all.inKnot(s) })
		if slices.Contains(knots, all[0]) {
			for _, doc := range all[0].blockers {
				path, titles := all[0].shortestCycle(doc)
				found = append(found, DependencyCycle{doc, m.Document(doc).Title, path, titles})
			}
		}
		// Assume that these knots are fixed, to find the ones behind them.
		for _, s := range knots {
			for _, doc := range s.blockers {
				delete(s.sources, doc)
				changed = true
			}
		}
	}
	return found
}

// supplier is a procedure in the graph of dependencies.
type supplier struct {
	machine *Machine
	graph   *graph
	index   int // in suppliers
	// sources maps each document that only other procedures produce to those procedures.
	sources map[string][]*supplier
	// blockers are the documents that keep a case from its result, sorted.
	blockers     []string
	obtainable   bool   // an applicant who starts with nothing can get the result
	dependencies []bool // cache of dependenciesOf
}

type suppliers []*supplier

// collectSuppliers returns m, followed by every procedure whose result it may depend on.
func collectSuppliers(m *Machine, lookup func(string) *Machine) suppliers {
	all := suppliers{{machine: m}}
	known := map[string]*supplier{m.Name: all[0]}
	supplierOf := func(name string) *supplier {
		if s, seen := known[name]; seen {
			return s
		}
		known[name] = nil
		if o := lookup(name); o != nil {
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
				s.sources[d.Name] = append(s.sources[d.Name], supplierOf(name))
			}
			if slices.Contains(s.sources[d.Name], nil) {
				delete(s.sources, d.Name)
			}
		}
	}
	return all
}

// needsResultOf reports whether other supplies one of the documents of s.
func (s *supplier) needsResultOf(other *supplier) bool {
	return slices.ContainsFunc(s.machine.Documents, func(d Document) bool { return slices.Contains(s.sources[d.Name], other) })
}

// markObtainable computes obtainable and blockers. It first marks the procedures that need no
// other result, then those that need only theirs, and so on.
func (all suppliers) markObtainable() {
	for _, s := range all {
		s.obtainable, s.dependencies = false, nil
	}
	for changed := true; changed; {
		changed = false
		for _, s := range slices.Backward(all) {
			if s.obtainable {
				continue
			}
			s.blockers = s.findBlockers()
			s.obtainable = len(s.blockers) == 0
			changed = changed || s.obtainable
		}
	}
}

// lacks reports whether doc has suppliers but none of them is obtainable so far.
func (s *supplier) lacks(doc string) bool {
	sources, ok := s.sources[doc]
	return ok && !slices.ContainsFunc(sources, func(g *supplier) bool { return g.obtainable })
}

// findBlockers returns the lacking documents at the points where paths to a result leave the
// states that are reachable without any. It returns nil if a result is reachable, or if no
// path leads to one at all.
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
	leadsToResult := s.graph.reachBack(results, func(e edge) bool { return !reached[e.from] })
	frontier := slices.Clone(s.graph.openings)
	for i, out := range s.graph.out {
		if reached[i] {
			frontier = append(frontier, out...)
		}
	}
	var blockers []string
	for _, e := range frontier {
		if leadsToResult[e.to] {
			blockers = append(blockers, lacks(e)...)
		}
	}
	return sortedSet(blockers)
}

// dependenciesOf marks, by index, the suppliers that block s directly or indirectly.
func (all suppliers) dependenciesOf(s *supplier) []bool {
	if s.dependencies != nil {
		return s.dependencies
	}
	s.dependencies = make([]bool, len(all))
	for queue := []*supplier{s}; len(queue) > 0; queue = queue[1:] {
		for _, doc := range queue[0].blockers {
			for _, g := range queue[0].sources[doc] {
				if !s.dependencies[g.index] {
					s.dependencies[g.index] = true
					queue = append(queue, g)
				}
			}
		}
	}
	return s.dependencies
}

// inKnot reports whether s is blocked and everything it depends on also depends on s. Such a
// knot is the condition for a deadlock when any one of several suppliers would do. A procedure
// that merely depends on a knot is free once the knot is fixed.
func (all suppliers) inKnot(s *supplier) bool {
	if len(s.blockers) == 0 {
		return false
	}
	for i, depends := range all.dependenciesOf(s) {
		if depends && !all.dependenciesOf(all[i])[s.index] {
			return false
		}
	}
	return true
}

// shortestCycle formats the shortest cycle from s through doc, once with names and once with
// titles.
func (s *supplier) shortestCycle(doc string) (path string, titles i18n.Text) {
	type step struct {
		from *step
		doc  string
		to   *supplier
	}
	var queue []*step
	seen := map[*supplier]bool{}
	add := func(from *step, doc string, sources []*supplier) {
		for _, g := range sources {
			if !seen[g] {
				seen[g] = true
				queue = append(queue, &step{from, doc, g})
			}
		}
	}
	add(nil, doc, s.sources[doc])
	for ; queue[0].to != s; queue = queue[1:] {
		for _, doc := range queue[0].to.blockers {
			add(queue[0], doc, queue[0].to.sources[doc])
		}
	}
	format := func(label func(name string, title i18n.Text) string) string {
		parts := []string{label(s.machine.Name, s.machine.Title)}
		for at := queue[0]; at != nil; at = at.from {
			m := s.machine
			if at.from != nil {
				m = at.from.to.machine
			}
			parts = append(parts, label(m.Name, m.Title)+" ("+label(at.doc, m.Document(at.doc).Title)+")")
		}
		slices.Reverse(parts)
		return strings.Join(parts, " → ")
	}
	titles = i18n.Compose(func(in func(i18n.Text) string) string {
		return format(func(_ string, title i18n.Text) string { return in(title) })
	})
	return format(func(name string, _ i18n.Text) string { return name }), titles
}

// checkDependencies warns about dependency cycles (C42), and about suppliers that are not in
// the catalogue and so cannot be checked (C43). Neither is an error: no office can fix them,
// and applicants who already have the document can still be served.
func (c *compiler) checkDependencies() {
	lookup := func(name string) *Machine {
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
	for _, x := range c.m.DependencyCycles(lookup) {
		c.warn("C42", "documents."+x.Document+".result_of", x.Path)
	}
}
