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
		return in(Diagnostic{Code: "C42", Args: []string{in(c.TitledPath)}}.Text())
	})
}

// DependencyCycles returns the documents of m that are unobtainable because of a cycle. There
// is no cycle if some path to the result avoids them, or if another procedure can supply them.
// lookup finds procedures by name; an unknown one is assumed to supply its result.
//
// The search runs in rounds, each assuming that the cycles found so far are fixed. The result
// is sorted by round, then by document.
func (m *Machine) DependencyCycles(lookup func(name string) *Machine) []DependencyCycle {
	// A procedure that needs no other's result is in no cycle, so nothing has to be looked up.
	if !slices.ContainsFunc(m.Documents, func(d Document) bool { return len(d.ResultOf) > 0 }) {
		return nil
	}

	// m can be in a cycle only if one of the procedures that it depends on needs its result.
	all := collectSuppliers(m, lookup)
	self := all[0]
	if !slices.ContainsFunc(all, func(s *supplier) bool { return s.needsResultOf(self) }) {
		return nil
	}
	for _, s := range all {
		s.graph = newGraph(s.machine)
	}

	var found []DependencyCycle
	for {
		all.markObtainable()
		deadlocked := slices.DeleteFunc(slices.Clone(all), func(s *supplier) bool { return !all.isDeadlocked(s) })
		if len(deadlocked) == 0 {
			return found
		}

		// A deadlock among other procedures is not a cycle of m, even if m waits behind it.
		if slices.Contains(deadlocked, self) {
			for _, doc := range self.blockers {
				path, titledPath := self.shortestCycle(doc)
				found = append(found, DependencyCycle{
					Document:   doc,
					Title:      m.Document(doc).Title,
					Path:       path,
					TitledPath: titledPath,
				})
			}
		}

		// Assume that these deadlocks are fixed, to find the ones behind them. Every round
		// removes a document, so the loop ends.
		for _, s := range deadlocked {
			for _, doc := range s.blockers {
				delete(s.sources, doc)
			}
		}
	}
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

// collectSuppliers returns m, followed by the procedures known to lookup whose results it may depend on, directly or
// indirectly.
func collectSuppliers(m *Machine, lookup func(string) *Machine) suppliers {
	all := suppliers{{machine: m}}
	byName := map[string]*supplier{m.Name: all[0]}

	// supplierOf adds a procedure to all when it is first named. It returns nil for an unknown one.
	supplierOf := func(name string) *supplier {
		if s, seen := byName[name]; seen {
			return s
		}

		var added *supplier
		if machine := lookup(name); machine != nil {
			added = &supplier{index: len(all), machine: machine}
			all = append(all, added)
		}
		byName[name] = added
		return added
	}

	for i := 0; i < len(all); i++ { // all grows during the loop
		s := all[i]
		s.sources = map[string][]*supplier{}
		for _, doc := range s.machine.Documents {
			for _, name := range doc.ResultOf {
				s.sources[doc.Name] = append(s.sources[doc.Name], supplierOf(name))
			}

			// Any one supplier will do, and an unknown one is assumed to supply its result. So this document blocks
			// nobody.
			if slices.Contains(s.sources[doc.Name], nil) {
				delete(s.sources, doc.Name)
			}
		}
	}
	return all
}

// needsResultOf reports whether other supplies one of the documents of s.
func (s *supplier) needsResultOf(other *supplier) bool {
	comesFromOther := func(doc Document) bool { return slices.Contains(s.sources[doc.Name], other) }
	return slices.ContainsFunc(s.machine.Documents, comesFromOther)
}

// markObtainable computes obtainable and blockers. It marks each procedure that nothing blocks, given the results
// of those marked so far, and repeats that until a pass marks none.
func (all suppliers) markObtainable() {
	// DependencyCycles removes sources between its rounds, which outdates what the last round computed.
	for _, s := range all {
		s.obtainable = false
		s.dependencies = nil
	}

	for changed := true; changed; {
		changed = false

		// A supplier is usually listed after the procedures that need it, so going backward saves passes.
		for _, s := range slices.Backward(all) {
			if s.obtainable {
				continue
			}
			s.blockers = s.findBlockers()
			if len(s.blockers) == 0 {
				s.obtainable = true
				changed = true
			}
		}
	}
}

// lacks reports whether doc has suppliers but none of them is obtainable so far.
func (s *supplier) lacks(doc string) bool {
	sources, ok := s.sources[doc]
	return ok && !slices.ContainsFunc(sources, func(source *supplier) bool { return source.obtainable })
}

// findBlockers returns the lacking documents that keep a case from its result: those of the moves that would take it
// beyond the states that it can reach, and on towards a result. It returns nil if a result is reachable without a
// lacking document, or if no path leads to one at all.
func (s *supplier) findBlockers() []string {
	lacking := func(e edge) nameSet {
		required := requiredNames(e.transition.Needs, e.branch.Needs)
		return slices.DeleteFunc(required, func(name string) bool { return !s.lacks(name) })
	}
	isPossible := func(e edge) bool { return len(lacking(e)) == 0 }

	// Find the states that a case can reach without any lacking document.
	var starts []int
	for _, e := range s.graph.openings {
		if isPossible(e) {
			starts = append(starts, e.to)
		}
	}
	reached := s.graph.reach(starts, isPossible)

	// A case that ends in any other way than done, such as by a refusal, gives the applicant no result.
	results := make([]bool, len(reached))
	for i, state := range s.graph.states {
		results[i] = state.Outcome == Done
		if results[i] && reached[i] {
			return nil
		}
	}

	// A move that only leads back into the reached states is a detour, and its documents block nothing.
	leadsToResult := s.graph.reachBack(results, func(e edge) bool { return !reached[e.from] })
	frontier := slices.Clone(s.graph.openings)
	for i, edges := range s.graph.out {
		if reached[i] {
			frontier = append(frontier, edges...)
		}
	}

	var blockers []string
	for _, e := range frontier {
		if leadsToResult[e.to] {
			blockers = append(blockers, lacking(e)...)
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
		blocked := queue[0]
		for _, doc := range blocked.blockers {
			for _, source := range blocked.sources[doc] {
				if !s.dependencies[source.index] {
					s.dependencies[source.index] = true
					queue = append(queue, source)
				}
			}
		}
	}
	return s.dependencies
}

// isDeadlocked reports whether s is blocked and everything it depends on also depends on s. Graph theory
// calls that a knot. A mere cycle is not enough, because any one of several suppliers would do. A procedure
// that only depends on a deadlock is free once the deadlock is fixed.
func (all suppliers) isDeadlocked(s *supplier) bool {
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
// titles. s must be deadlocked and doc one of its blockers, so that there is such a cycle.
func (s *supplier) shortestCycle(doc string) (path string, titles i18n.Text) {
	last := s.searchCycle(doc)

	// The steps are linked from the last to the first, so the parts are collected in reverse.
	format := func(label func(name string, title i18n.Text) string) string {
		parts := []string{label(s.machine.Name, s.machine.Title)}
		for step := last; step != nil; step = step.previous {
			procedure := step.needer.machine
			docLabel := label(step.doc, procedure.Document(step.doc).Title)
			parts = append(parts, label(procedure.Name, procedure.Title)+" ("+docLabel+")")
		}
		slices.Reverse(parts)
		return strings.Join(parts, " → ")
	}

	titles = i18n.Compose(func(in func(i18n.Text) string) string {
		return format(func(_ string, title i18n.Text) string { return in(title) })
	})
	path = format(func(name string, _ i18n.Text) string { return name })
	return path, titles
}

// dependencyStep is one link in a chain of dependencies: needer needs doc, which source produces.
type dependencyStep struct {
	previous *dependencyStep // nil for the first step
	needer   *supplier
	doc      string
	source   *supplier
}

// searchCycle searches breadth first for a chain that begins with doc and leads back to s, and returns its last step.
// There must be such a chain.
func (s *supplier) searchCycle(doc string) *dependencyStep {
	var queue []*dependencyStep
	seen := map[*supplier]bool{}
	enqueue := func(previous *dependencyStep, needer *supplier, doc string) {
		for _, source := range needer.sources[doc] {
			if !seen[source] {
				seen[source] = true
				queue = append(queue, &dependencyStep{previous: previous, needer: needer, doc: doc, source: source})
			}
		}
	}

	enqueue(nil, s, doc)
	for ; queue[0].source != s; queue = queue[1:] {
		step := queue[0]
		for _, blocker := range step.source.blockers {
			enqueue(step, step.source, blocker)
		}
	}
	return queue[0]
}

// checkDependencies warns about dependency cycles (C42), and about suppliers that are not in
// the catalogue and so cannot be checked (C43). Neither is an error, because applicants who
// already have the document can still be served.
func (c *compiler) checkDependencies() {
	for _, doc := range c.def.Documents {
		for i, name := range doc.ResultOf {
			// A procedure that names itself is known, even if it is not in the catalogue yet.
			if name != c.def.Name && c.children(name) == nil {
				c.warn("C43", itemPath("documents."+doc.Name+".result_of", i, len(doc.ResultOf)), name)
			}
		}
	}

	// The other procedures are only built, without their guards. Compiling one would
	// check its dependencies too, so a cycle would cause endless recursion.
	lookup := func(name string) *Machine {
		def := c.children(name)
		if def == nil {
			return nil
		}
		builder := &compiler{def: def}
		builder.build()
		return builder.m
	}

	for _, found := range c.m.DependencyCycles(lookup) {
		c.warn("C42", "documents."+found.Document+".result_of", found.Path)
	}
}
