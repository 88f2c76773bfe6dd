package procedure

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// DependencyCycle describes a deadlock between procedures that require each other's results. For example, procedure A
// requires a document that only B issues, and B requires a document that only A issues. An applicant who has neither
// document can never get either.
//
// Document is the name of the document that cannot be obtained.
type DependencyCycle struct {
	Document string
	Title    i18n.Text // the title of Document
	// Path shows the shortest cycle. Each procedure is followed by the document that it requires from the next, as in
	// "alley (land_plan) → land-use (alley_plan) → alley".
	Path string
	// TitledPath is Path with titles instead of names.
	TitledPath i18n.Text
}

// Text returns a warning for users that describes the cycle and how to break it. It refers to procedures and documents
// by their display titles.
func (c DependencyCycle) Text() i18n.Text {
	return i18n.Compose(func(in func(i18n.Text) string) string {
		return in(Diagnostic{Code: "C42", Args: []string{in(c.TitledPath)}}.Text())
	})
}

// DependencyCycles finds deadlocks between m and other procedures. For example, m requires a document that only
// procedure B issues, and B requires the result of m. An applicant can then complete neither. The result has one
// element for each of m's documents that is affected.
//
// A document is not reported if a case can succeed without it, or if a procedure outside the cycle also issues it.
//
// The lookup function finds a procedure by name. If lookup returns nil, that procedure's result is assumed to be
// obtainable.
//
// One cycle can hide another, so the search repeats as if the cycles found so far were fixed. The result is ordered by
// round of the search, and then by document.
func (m *Machine) DependencyCycles(lookup func(name string) *Machine) []DependencyCycle {
	// Skip the lookups if none of m's documents comes from a procedure, because m is then in no cycle.
	if !slices.ContainsFunc(m.Documents, func(d Document) bool { return len(d.ResultOf) > 0 }) {
		return nil
	}

	// m can be in a cycle only if one of the procedures that it depends on requires m's result.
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

		// Report a deadlock only if m is part of it. m may merely depend on a deadlock among other procedures.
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

		// Treat these deadlocks as fixed, so that the next round finds any that they hide. Every round removes a
		// document, so the loop ends.
		for _, s := range deadlocked {
			for _, doc := range s.blockers {
				delete(s.sources, doc)
			}
		}
	}
}

// supplier represents one procedure for [Machine.DependencyCycles], which finds procedures that require each other's
// results. A procedure "supplies" its result to the others as a document. The graph field holds the procedure's own
// states and transitions.
type supplier struct {
	machine *Machine
	graph   *graph
	index   int // position in the suppliers slice
	// sources maps the name of a document to the procedures that issue the document. It omits documents that an
	// applicant is assumed to be able to get elsewhere.
	sources map[string][]*supplier
	// blockers lists, sorted, the unobtainable documents that prevent a case from reaching its result.
	blockers     []string
	obtainable   bool   // whether an applicant who starts with no documents can get the result
	dependencies []bool // by supplier index, whether this one waits for that one's result; cached
}

type suppliers []*supplier

// collectSuppliers builds the dependency graph for [Machine.DependencyCycles]. The first element represents m. The
// others are the procedures that issue m's documents, then the procedures that issue their documents, and so on.
// Procedures that lookup cannot find are left out.
func collectSuppliers(m *Machine, lookup func(string) *Machine) suppliers {
	all := suppliers{{machine: m}}
	byName := map[string]*supplier{m.Name: all[0]}

	// supplierOf returns the node for the named procedure, and adds the node to the graph on first use. It returns nil
	// if lookup cannot find the procedure.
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

			// A nil source is a procedure that lookup cannot find. Assume that the applicant can get the document
			// there, so that it blocks nothing.
			if slices.Contains(s.sources[doc.Name], nil) {
				delete(s.sources, doc.Name)
			}
		}
	}
	return all
}

// needsResultOf reports whether the given procedure issues one of the documents that procedure s uses.
func (s *supplier) needsResultOf(other *supplier) bool {
	comesFromOther := func(doc Document) bool { return slices.Contains(s.sources[doc.Name], other) }
	return slices.ContainsFunc(s.machine.Documents, comesFromOther)
}

// markObtainable works out which procedures an applicant can complete when starting with no documents. Each supplier
// represents one procedure, and gets its obtainable and blockers fields set. Completing one procedure can unblock
// another, so markObtainable repeats until nothing changes.
func (all suppliers) markObtainable() {
	// Discard the previous results, because DependencyCycles changes the dependency graph between calls.
	for _, s := range all {
		s.obtainable = false
		s.dependencies = nil
	}

	for changed := true; changed; {
		changed = false

		// Iterate backwards to save passes: a procedure is usually listed after the procedures that require its result.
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

// lacks reports whether an applicant has no known way to get the named document. That is so if the document comes only
// from the procedures in s.sources, and markObtainable has not yet found that any of them can be completed.
func (s *supplier) lacks(doc string) bool {
	sources, ok := s.sources[doc]
	return ok && !slices.ContainsFunc(sources, func(source *supplier) bool { return source.obtainable })
}

// findBlockers returns the sorted names of the documents that prevent a case of this procedure from succeeding. A
// document is a blocker if the applicant cannot obtain it, and the case cannot get any closer to the outcome Done
// without it.
//
// The result is nil if the case can succeed without such documents, or if no path leads to Done at all.
func (s *supplier) findBlockers() []string {
	lacking := func(e edge) nameSet {
		required := requiredNames(e.transition.Needs, e.branch.Needs)
		return slices.DeleteFunc(required, func(name string) bool { return !s.lacks(name) })
	}
	isPossible := func(e edge) bool { return len(lacking(e)) == 0 }

	// Find the states that a case can reach without any unobtainable document.
	var starts []int
	for _, e := range s.graph.openings {
		if isPossible(e) {
			starts = append(starts, e.to)
		}
	}
	reached := s.graph.reach(starts, isPossible)

	// Only the outcome Done gives the applicant a result. A refusal, for example, does not.
	results := make([]bool, len(reached))
	for i, state := range s.graph.states {
		results[i] = state.Outcome == Done
		if results[i] && reached[i] {
			return nil
		}
	}

	// The case cannot succeed, so find where it gets stuck. Look at every transition that it can attempt, and keep
	// those that would take it into unreached states and on to Done. The documents that these transitions lack are the
	// blockers.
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

// dependenciesOf returns the procedures whose results s is waiting for, directly or indirectly. These are the
// procedures that issue the documents in s.blockers, then those that issue their blockers, and so on.
//
// Element i of the result is true if all[i] is such a procedure. The result is cached until the next call of
// markObtainable.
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

// isDeadlocked reports whether procedure s is part of a deadlock: s is waiting for documents that other procedures
// issue, and all of those procedures are in turn waiting for s, directly or indirectly. (Graph theory calls this a
// knot.)
//
// Being on a cycle is not enough, because a procedure outside the cycle may issue the same document.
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

// shortestCycle describes, for a warning, how procedure s depends on its own result. The cycle starts with the given
// document, which s requires. The caller must know that such a cycle exists; see isDeadlocked.
//
// The first result looks like "alley (land_plan) → land-use (alley_plan) → alley". Each procedure is followed by the
// document that it requires from the next. The second result is the same text with display titles instead of names.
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

// dependencyStep is one link in a chain of procedures that require each other's results. The procedure in the needer
// field requires a document, doc. The procedure in the source field issues that document.
type dependencyStep struct {
	previous *dependencyStep // nil for the first step
	needer   *supplier
	doc      string
	source   *supplier
}

// searchCycle finds the shortest cycle by which a procedure depends on its own result. It starts with doc, a document
// that the procedure requires. It visits the procedures that issue doc, then those that issue the documents which they
// in turn are missing, and so on.
//
// It returns the last step of the cycle, which links back to the earlier steps. It panics if there is no cycle.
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

// checkDependencies warns if this procedure and others require each other's results, so that an applicant could
// complete none of them (C42). It also warns if a document comes from a procedure that is not in the catalogue and so
// cannot be checked (C43).
//
// Neither is an error, because applicants who already have the document can still be served.
func (c *compiler) checkDependencies() {
	for _, doc := range c.def.Documents {
		for i, name := range doc.ResultOf {
			// The procedure may name itself, even if it is not in the catalogue yet.
			if name != c.def.Name && c.children(name) == nil {
				c.warn("C43", itemPath("documents."+doc.Name+".result_of", i, len(doc.ResultOf)), name)
			}
		}
	}

	// Build only the structure of the other procedures. A full compilation would check their dependencies too, and
	// would recurse forever on a cycle.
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
